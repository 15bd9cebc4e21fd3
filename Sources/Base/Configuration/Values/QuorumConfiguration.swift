/// The settings of the metadata quorum: its voters and its timeouts.
package struct QuorumConfiguration: Sendable, Equatable {
    /// The address of a node's listener for other nodes.
    package struct Address: Sendable, Hashable, CustomStringConvertible {
        package let host: String
        package let port: UInt16

        package init(host: String, port: UInt16) {
            self.host = host
            self.port = port
        }

        /// The address as the settings write it.
        package var description: String {
            host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
        }
    }

    /// `controller.quorum.voters`: the addresses of the voters, by node id.
    package var voters: [Int32: Address] = [:]
    /// `controller.quorum.bootstrap.servers`: nodes that know the quorum.
    package var bootstrapServers: [Address] = []
    package var electionTimeoutMs: Int64
    package var fetchTimeoutMs: Int64
    /// Whether the operator has chosen ``fetchTimeoutMs``.
    package var isFetchTimeoutGiven: Bool
    package var electionBackoffMaxMs: Int64
    package var requestTimeoutMs: Int64
    package var retryBackoffMs: Int64
    package var autoJoin: Bool
    /// Whether nodes become voters by themselves until there are three.
    package var growsAutomatically: Bool
    /// How often a broker tells the controller that it is alive.
    package var heartbeatIntervalMs: Int64

    /// Whether the settings name other nodes.
    package func hasOthers(than node: Int32) -> Bool {
        !bootstrapServers.isEmpty || voters.keys.contains { $0 != node }
    }

    /// The name of the setting ``growsAutomatically``.
    package static let growth = "strom.quorum.growth.enable"

    /// The numbers alone; the addresses are read by ``readAddresses(_:)``.
    init(_ values: SettingValues) {
        electionTimeoutMs = values.number("controller.quorum.election.timeout.ms")
        let fetchTimeout: String = "controller.quorum.fetch.timeout.ms"
        fetchTimeoutMs = values.number(fetchTimeout)
        isFetchTimeoutGiven = values.given(fetchTimeout) as Int64? != nil
        electionBackoffMaxMs = values.number("controller.quorum.election.backoff.max.ms")
        requestTimeoutMs = values.number("controller.quorum.request.timeout.ms")
        retryBackoffMs = values.number("controller.quorum.retry.backoff.ms")
        autoJoin = values.flag("controller.quorum.auto.join.enable")
        growsAutomatically = values.flag(Self.growth)
        heartbeatIntervalMs = values.number("broker.heartbeat.interval.ms")
    }

    /// Reads the addresses of the voters and of the bootstrap servers.
    mutating func readAddresses(_ values: SettingValues) throws(SettingError) {
        let key = "controller.quorum.voters"
        for text in listItems(values.text(key) ?? "") {
            let parts = text.split(separator: "@", maxSplits: 1)
            guard parts.count == 2, let id = Int32(parts[0]), id >= 0,
                let address = Address(String(parts[1])), voters[id] == nil
            else { throw .badValue(key, value: text, allowed: "a list of id@host:port") }
            voters[id] = address
        }
        let servers = "controller.quorum.bootstrap.servers"
        for text in listItems(values.text(servers) ?? "") {
            guard let address = Address(text) else {
                throw .badValue(servers, value: text, allowed: "a list of host:port")
            }
            if !bootstrapServers.contains(address) { bootstrapServers.append(address) }
        }
    }
}

extension QuorumConfiguration.Address {
    /// Reads `host:port`; an IPv6 address stands in brackets.
    package init?(_ text: String) {
        guard let colon = text.lastIndex(of: ":"),
            let port = UInt16(text[text.index(after: colon)...]), port > 0
        else { return nil }
        var host = text[..<colon]
        if host.hasPrefix("["), host.hasSuffix("]") {
            host = host.dropFirst().dropLast()
        } else if host.contains(":") {
            return nil
        }
        guard !host.isEmpty else { return nil }
        self.init(host: String(host), port: port)
    }
}
