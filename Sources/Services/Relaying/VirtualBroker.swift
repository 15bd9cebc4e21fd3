package import ClusterMetadata
package import Configuration

/// A broker that exists only in the answers to a client: it has the partitions of the target, and the relay's host.
///
/// Its id names both brokers, so it means the same for every broker and at all times (ZR5). In a lane of a broker that
/// needs no relay, both are the same.
package struct VirtualBroker: Sendable, Equatable {
    package let relay: Int32
    package let target: Int32
    package let lane: Int32

    private static let laneStep: Int32 = 1_000_000

    /// Returns nil if an id has too many digits.
    package init?(relay: Int32, target: Int32, lane: Int32 = 0) {
        guard RelayPorts.nodeIDs ~= relay, RelayPorts.nodeIDs ~= target,
            0..<ClientRoute.maxLanes ~= Int(lane)
        else { return nil }
        self.relay = relay
        self.target = target
        self.lane = lane
    }

    /// Returns nil if the id is not that of a virtual broker.
    package init?(id: Int32) {
        let base: Int32 = RelayPorts.nodeIDs.upperBound
        self.init(
            relay: id % Self.laneStep / base, target: id % base, lane: id / Self.laneStep - 1)
    }

    package var id: Int32 {
        (lane + 1) * Self.laneStep + relay * RelayPorts.nodeIDs.upperBound + target
    }
}

extension TopicImage {
    /// Whether its clients can be relayed; classic topics have followers in the other zones instead.
    package var isRelayable: Bool { partition(0)?.diskless != nil }
}

extension MetadataImage {
    /// Whether every broker understands virtual brokers, and there may be partitions for them.
    package var allowsVirtualBrokers: Bool { usesWals && !awaitsUpgrade }

    /// Returns what a client asks for in its id.
    package func route(of clientID: String) -> ClientRoute {
        ClientRoute(of: clientID) { brokers.values.compactMap(\.rack) }
    }

    /// Whether the operator has given relay ports to a broker.
    package var hasRelays: Bool { brokers.values.contains { !$0.relayPorts.ranges.isEmpty } }

    /// Returns the registered brokers that can relay the clients of a zone to `target`, the preferred one first.
    ///
    /// It is a rendezvous hash, so all brokers agree, and a relay that comes or goes changes only its own share.
    package func relays(to target: BrokerImage, from zone: String, on listener: String)
        -> [BrokerImage]
    {
        guard target.rack != zone, let security = target.endpoint(named: listener)?.securityProtocol
        else { return [] }
        func weight(_ relay: BrokerImage) -> UInt64 {
            var hash: UInt64 = UInt64(relay.id) << 32 | UInt64(target.id)
            for factor: UInt64 in [0xBF58_476D_1CE4_E5B9, 0x94D0_49BB_1331_11EB] {
                hash = (hash ^ hash >> 30) &* factor
            }
            return hash ^ hash >> 31
        }
        return brokers.values.filter {
            $0.rack == zone && RelayPorts.nodeIDs ~= $0.id
                && $0.relayPorts.port(for: target.id, on: listener) != nil
                && $0.endpoint(named: listener)?.securityProtocol == security
        }.sorted { weight($0) > weight($1) }
    }
}
