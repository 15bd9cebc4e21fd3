/// The ports at which a broker relays the clients of its zone to other brokers: a range for each listener.
///
/// The port tells the relay where a connection leads. It is the first one of the range plus the other broker's id.
package struct RelayPorts: Sendable, Equatable, CustomStringConvertible {
    package static let setting: String = "strom.relay.ports"
    /// The id of a virtual broker has three digits for each of its two brokers.
    package static let nodeIDs: Range<Int32> = 0..<1000

    /// By the names of the listeners.
    package private(set) var ranges: [String: ClosedRange<UInt16>] = [:]

    package init() {}

    /// Parses `NAME:FIRST-LAST,…`, in which a range without a name belongs to `listener`; nil if it is malformed.
    package init?(_ text: String, listener: String = "") {
        for item in listItems(text) {
            let parts: [Substring] = item.filter { $0 != " " }.split(separator: ":")
            let ends: [UInt16?] = (parts.last ?? "")
                .split(separator: "-", omittingEmptySubsequences: false).map { UInt16($0) }
            let name: String = parts.count == 2 ? parts[0].uppercased() : listener
            guard parts.count <= 2, ends.count == 2, let first = ends[0], let last = ends[1],
                0 < first, first <= last, last - first < Self.nodeIDs.count,
                ranges.updateValue(first...last, forKey: name) == nil
            else { return nil }
        }
    }

    package var description: String {
        ranges.map { "\($0):\($1.lowerBound)-\($1.upperBound)" }.sorted().joined(separator: ",")
    }

    /// Returns the port that leads to a broker; nil if the listener has no range, or that is too small.
    package func port(for target: Int32, on listener: String) -> UInt16? {
        guard let range = ranges[listener], 0..<range.count ~= Int(target) else { return nil }
        return range.lowerBound + UInt16(target)
    }
}

extension BrokerConfiguration {
    /// Reads `strom.relay.ports`, after the listeners; a node that is only a controller ignores it.
    mutating func readRelayPorts(_ values: SettingValues) throws(SettingError) {
        let name: String = RelayPorts.setting
        let text: String = values.text(name) ?? ""
        guard roles.isBroker, !text.isEmpty, !listeners.isEmpty else { return }
        let forClients: ListenerEndpoint =
            listeners.first { $0.name != interBrokerListenerName } ?? listeners[0]
        guard let ports = RelayPorts(text, listener: forClients.name) else {
            throw .badValue(
                name, value: text,
                allowed: "a range of at most 1000 ports, such as 9100-9131, or one for each "
                    + "listener, such as PLAINTEXT:9100-9131,SSL:9200-9231")
        }
        for (listener, range) in ports.ranges.sorted(by: { $0.key < $1.key }) {
            guard listeners.contains(where: { $0.name == listener }) else {
                throw .conflict([name], "\(name) names \(listener), which is not in listeners")
            }
            let other: String? =
                (listeners + controllerListeners).first { range.contains($0.port) }?.name
                ?? ports.ranges.first { $0.key != listener && $0.value.overlaps(range) }?.key
            guard let other else { continue }
            throw .conflict(
                [name], "the range of \(listener) in \(name) has a port that \(other) uses")
        }
        guard rack?.isEmpty == false else {
            throw .conflict([name], "\(name) needs broker.rack, which is this broker's zone")
        }
        diskless.relayPorts = ports
    }
}
