import ClusterBroker
import ClusterMetadata
import KafkaMessages
import KafkaProtocol

/// How a producer gets the hint that ``ClientNudges`` has for it.
extension Produce.Pending {
    /// Whether the client is librdkafka 2.5 or later; earlier releases send older versions of the request.
    private var readsHints: Bool { context.version >= 10 && context.connection.isFromLibrdkafka }

    /// The partition beside which a hint can stand, if the answer tells of a success.
    ///
    /// librdkafka writes to one partition in a request, and reads addresses only beside that partition's leader.
    private var hintedPartition: PartitionImage? {
        guard let named = response.responses.first, let entry = named.partitionResponses.first,
            entry.errorCode == 0,
            case .success(let topic) = context.loop.find(
                RequestedTopic(named.name, or: named.topicId)),
            let partition = topic.anyPartition(entry.index),
            partition.leader == context.broker.nodeID
        else { return nil }
        return partition
    }

    /// Whether the finished answer may get a hint in a moment; only a partition with a replica on the silent broker waits.
    func expectsHint() -> Bool {
        guard readsHints else { return false }
        let loop: LoopContext = context.loop
        let suspects: [BrokerImage] = loop.nudges.forecast.suspects(in: loop)
        guard !suspects.isEmpty, context.mayBeNudged, let partition = hintedPartition else {
            return false
        }
        return loop.nudges.forecast.expectsRound(
            about: suspects.filter { partition.replicas.contains($0.id) }, in: loop)
    }

    /// Adds a hint to the answer, if there is one for its connection.
    mutating func addHint() {
        guard readsHints, let partition = hintedPartition else { return }
        let lost: [BrokerImage] = context.loop.nudges.takeHint(in: context)
        guard !lost.isEmpty else { return }
        response.responses[0].partitionResponses[0].currentLeader.leaderId = partition.leader
        response.responses[0].partitionResponses[0].currentLeader.leaderEpoch =
            partition.leaderEpoch.rawValue
        for broker in lost {
            guard let host = context.address(of: broker)?.host else { continue }
            response.nodeEndpoints.append(.init(NodeAddress(broker, host: host, port: 0)))
        }
    }
}
