internal import Bytes
internal import ClusterPeers
internal import KafkaMessages
internal import KafkaProtocol

/// Who leads a partition, as a client knows it.
struct PartitionRoute: Sendable, Equatable {
    let address: PeerAddress
    let epoch: LeaderEpoch

    /// Asks for the leaders of a topic's partitions; the answer leaves out those without one.
    static func request(
        for topicID: Uuid, from zone: String? = nil,
        check: @escaping @Sendable ([MetadataResponse.Brokers]) -> Void = { _ in }
    ) -> EncodedRequest<[Int32: PartitionRoute]> {
        var topic = MetadataRequest.Topics()
        topic.name = nil
        topic.topicId = topicID
        var request = MetadataRequest()
        request.topics = [topic]
        request.allowAutoTopicCreation = false
        let client = zone.map { "simulation,diskless_az=\($0)" } ?? "simulation"
        return EncodedRequest(request, from: client) { reply in
            check(reply.response.brokers)
            var routes: [Int32: PartitionRoute] = [:]
            for partition in reply.response.topics.first?.partitions ?? [] {
                let leader = reply.response.brokers.first { $0.nodeId == partition.leaderId }
                routes[partition.partitionIndex] = leader.map {
                    PartitionRoute(
                        address: PeerAddress(host: $0.host, port: UInt16($0.port)),
                        epoch: LeaderEpoch(rawValue: partition.leaderEpoch))
                }
            }
            return routes
        }
    }
}

extension PartitionRoute? {
    /// Takes what a broker has said, unless it tells of an older leader.
    mutating func update(to found: PartitionRoute?) {
        if let found, found.epoch >= self?.epoch ?? .none { self = found }
    }
}
