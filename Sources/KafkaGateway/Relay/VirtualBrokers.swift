import Bytes
import ClusterMetadata
import Configuration
import Relaying

/// The brokers that one client is told of in the place of the leaders of diskless partitions.
struct VirtualBrokers {
    /// A way to a leader.
    private struct Way {
        /// The leader itself if the client has no relay to it.
        let relay: Int32
        let address: NodeAddress
    }

    /// The way that the client is to take, by the real ids.
    private var leaders: [Int32: Way] = [:]
    /// The ways that it may have been told of before.
    private var former: [Way] = []
    private let lanes: Int
    private let brokerCount: Int

    /// Finds the ways to the brokers at these addresses; nil if the client has asked for neither a zone nor lanes.
    init?(for addresses: @autoclosure () -> [NodeAddress], in context: RequestContext) {
        let (connection, image) = (context.connection, context.image)
        guard let route = connection.route, route.asksForVirtualBrokers,
            image.allowsVirtualBrokers,
            !image.brokers.keys.contains(where: { VirtualBroker(id: $0) != nil })
        else { return nil }
        lanes = connection.knowsLanes ? route.lanes : 1
        brokerCount = max(image.brokers.count, 1)
        for address in addresses() {
            guard let target = image.brokers[address.id] else { continue }
            let relays: [BrokerImage] =
                route.zone.map { image.relays(to: target, from: $0, on: connection.listener) } ?? []
            let direct: Way = Way(relay: target.id, address: address)
            let chosen: Way? = relays.first {
                $0.isUsable && context.loop.relays?.links.works(from: $0.id, to: target.id) != false
            }.flatMap {
                Self.way(to: target, through: $0, context)
            }
            leaders[target.id] = chosen ?? direct
            guard connection.isFromLibrdkafka else { continue }
            let recent: [BrokerImage] = relays.filter {
                !$0.isFenced || context.loop.recentlyFenced.contains($0.id, at: context.loop.now)
            }
            let others: [Way] = recent.prefix(2).compactMap {
                Self.way(to: target, through: $0, context)
            }
            former += (others + [direct]).filter { $0.relay != (chosen ?? direct).relay }
        }
    }

    private static func way(
        to target: BrokerImage, through relay: BrokerImage, _ context: RequestContext
    ) -> Way? {
        guard let host = context.address(of: relay)?.host,
            let port = relay.relayPorts.port(for: target.id, on: context.connection.listener)
        else { return nil }
        // The rack stays the target's, so that producers with KIP-1123 still prefer the leaders that are near.
        return Way(relay: relay.id, address: NodeAddress(target, host: host, port: Int32(port)))
    }

    /// The addresses of all virtual brokers, by ascending id.
    ///
    /// librdkafka drops a broker that an answer lacks, and sends the requests again that were under way to it. So it is
    /// also told of the relay that a new one has displaced, and of one that is leaving.
    var addresses: [NodeAddress] {
        (leaders.values + former).flatMap { way in
            (0..<lanes).compactMap { address(of: way, lane: $0) }
        }
        .sorted { $0.id < $1.id }
    }

    /// Returns the virtual broker for the leader of a diskless partition; nil if the client goes to the leader itself.
    func address(of leader: Int32, for partition: Int32, of topic: Uuid) -> NodeAddress? {
        // The partitions of a topic go to the brokers in turn, so this gives those of one leader to its lanes in turn.
        let turn: Int = Int(partition) / brokerCount + Int(topic.low % 1024)
        return leaders[leader].flatMap { address(of: $0, lane: turn % lanes) }
    }

    private func address(of way: Way, lane: Int) -> NodeAddress? {
        guard way.relay != way.address.id || lane > 0,
            let virtualBroker = VirtualBroker(
                relay: way.relay, target: way.address.id, lane: Int32(lane))
        else { return nil }
        var address: NodeAddress = way.address
        address.id = virtualBroker.id
        return address
    }
}

extension ConnectionInfo {
    /// Whether the client is librdkafka 2.10 or later; earlier versions confuse brokers that have the same address.
    fileprivate var knowsLanes: Bool { isFromLibrdkafka && hasLibraryVersion(atLeast: [2, 10]) }
}

extension ClientRoute {
    var asksForVirtualBrokers: Bool { zone != nil || lanes > 1 }
}
