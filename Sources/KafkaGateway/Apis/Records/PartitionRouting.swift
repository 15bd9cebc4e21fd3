import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol

/// The local replica that serves a request for a partition, or the error code if there is none.
enum Route {
    case here(Replica)
    case refused(ErrorCode)
}

extension LoopContext {
    /// The topic that a request names, or why there is none.
    ///
    /// Each event loop has its own metadata image, which can lag. Another loop may already have told the client of a
    /// new topic, so the broker's latest image is consulted too. Otherwise the client would retry this request, and its
    /// later requests would overtake it.
    func find(_ topic: RequestedTopic) -> Result<TopicImage, UnknownTopic> {
        switch topic {
        case .name(let name):
            (image.topics[name] ?? broker.image.topics[name]).map { .success($0) }
                ?? .failure(UnknownTopic(code: .unknownTopicOrPartition))
        case .id(let id):
            (image.topics[id] ?? broker.image.topics[id]).map { .success($0) }
                ?? .failure(UnknownTopic(code: .unknownTopicId))
        }
    }

    /// Returns the local replica of a partition, if the metadata image names this broker as the leader.
    ///
    /// The image may be outdated, so the replica checks its leadership again when it is used. With `allowsFollower` any
    /// local replica will do (KIP-392). A follower tells a client that names another `epoch` so, as the leader does (F-9).
    func route(
        _ topic: TopicImage?, _ partition: Int32, allowsFollower: Bool = false,
        epoch: LeaderEpoch = .none
    ) -> Route {
        guard let topic, let leader = topic.allPartitions.leader(of: partition) else {
            return .refused(.unknownTopicOrPartition)
        }
        guard stance != .isWithdrawn, let replica = broker.replica(of: topic.id, partition) else {
            return .refused(.notLeaderOrFollower)
        }
        guard leader != broker.nodeID, !allowsFollower else { return .here(replica) }
        guard epoch != .none, let known = topic.anyPartition(partition)?.leaderEpoch, epoch != known
        else { return .refused(.notLeaderOrFollower) }
        return .refused(epoch < known ? .fencedLeaderEpoch : .unknownLeaderEpoch)
    }
}

extension LoopContext {
    /// The follower in the consumer's rack to which this leader redirects it; nil if the leader serves the fetch.
    ///
    /// Only ISR members are chosen, because they have all committed records. During a rescaling, only the leader serves consumers.
    func preferredReplica(of topic: TopicImage, _ partition: Int32, in rack: String) -> Int32? {
        guard !rack.isEmpty, configuration.replication.prefersSameRack,
            let partition = topic.anyPartition(partition), partition.leader == broker.nodeID,
            image.brokers[broker.nodeID]?.rack != rack, topic.scaling?.attempt == nil
        else { return nil }
        return partition.isr.first { id in
            guard let member = image.brokers[id] else { return false }
            return member.rack == rack && member.isUsable
        }
    }
}

/// The error for a missing topic; the code depends on whether the request gave a name or an id.
struct UnknownTopic: Error {
    let code: ErrorCode
}
