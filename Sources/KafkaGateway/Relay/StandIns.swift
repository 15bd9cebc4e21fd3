import Bytes
import ClusterMetadata
import Configuration
import Relaying

/// The brokers that one client is told of in the place of the leaders of diskless partitions.
struct StandIns {
    private struct Leader {
        /// The target itself if the client has no relay to it.
        let relay: Int32
        let address: NodeAddress
    }

    /// By the real ids.
    private var leaders: [Int32: Leader] = [:]
    private let lanes: Int
    private let brokerCount: Int

    /// Finds the ways to the brokers at these addresses; nil if the client has asked for neither a zone nor lanes.
    init?(for addresses: @autoclosure () -> [NodeAddress], in context: RequestContext) {
        let (connection, image) = (context.connection, context.image)
        guard let route = connection.route, route.zone != nil || route.lanes > 1,
            image.allowsStandIns, !image.brokers.keys.contains(where: { StandIn(id: $0) != nil })
        else { return nil }
        lanes = connection.knowsLanes ? route.lanes : 1
        brokerCount = max(image.brokers.count, 1)
        for address in addresses() {
            guard let target = image.brokers[address.id] else { continue }
            guard let zone = route.zone,
                let relay = image.relay(to: target, from: zone, on: connection.listener),
                let host = context.address(of: relay)?.host,
                let port = relay.relayPorts.port(for: target.id, on: connection.listener)
            else {
                leaders[target.id] = Leader(relay: target.id, address: address)
                continue
            }
            // The rack stays the target's, so that producers with KIP-1123 still prefer the leaders that are near.
            leaders[target.id] = Leader(
                relay: relay.id, address: NodeAddress(target, host: host, port: Int32(port)))
        }
    }

    /// The addresses of all stand-ins, by ascending id; librdkafka forgets a broker that an answer lacks.
    var addresses: [NodeAddress] {
        leaders.keys.flatMap { leader in (0..<lanes).compactMap { address(of: leader, lane: $0) } }
            .sorted { $0.id < $1.id }
    }

    /// Returns the stand-in for the leader of a diskless partition; nil if the client goes to the leader itself.
    func address(of leader: Int32, for partition: Int32, of topic: Uuid) -> NodeAddress? {
        // The partitions of a topic go to the brokers in turn, so this gives those of one leader to its lanes in turn.
        let turn: Int = Int(partition) / brokerCount + Int(topic.low % 1024)
        return address(of: leader, lane: turn % lanes)
    }

    private func address(of id: Int32, lane: Int) -> NodeAddress? {
        guard let leader = leaders[id], leader.relay != id || lane > 0,
            let standIn = StandIn(relay: leader.relay, target: id, lane: Int32(lane))
        else { return nil }
        var address: NodeAddress = leader.address
        address.id = standIn.id
        return address
    }
}

extension ConnectionInfo {
    /// Whether the client is librdkafka 2.10 or later; earlier versions confuse brokers that have the same address.
    fileprivate var knowsLanes: Bool {
        guard isFromLibrdkafka else { return false }
        // A binding names its own version first, as in `1.3.0-librdkafka-2.10.0`.
        let words: [Substring] = clientSoftwareVersion.split(separator: "-")
        let own: Int = words.firstIndex { $0.hasSuffix("rdkafka") }.map { $0 + 1 } ?? 0
        let numbers: [Int] = (words.dropFirst(own).first ?? "").split(separator: ".").map {
            Int($0.drop { $0 == "v" }) ?? 0
        }
        return !numbers.lexicographicallyPrecedes([2, 10])
    }
}
