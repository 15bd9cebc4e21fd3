import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol

/// A partition that this broker leads, or why it does not answer for it.
enum Route {
    case here(Replica)
    case refused(ErrorCode)
}

extension LoopContext {
    /// The topic that a request names, or why there is none.
    ///
    /// Another loop may have told the client of a new topic before this one has its image. A refusal would
    /// have the client send again, and the requests behind it come first.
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

    /// The replica of a partition, where this broker leads it: the image routes, the replica
    /// decides.
    ///
    /// With `allowsFollower` any replica will do (KIP-392).
    func route(
        _ topic: TopicImage?, _ partition: Int32, allowsFollower: Bool = false
    ) -> Route {
        guard let topic, let leader = topic.partitions.leader(of: partition) else {
            return .refused(.unknownTopicOrPartition)
        }
        guard !isStale, leader == broker.nodeID || allowsFollower,
            let replica = broker.replica(of: topic.id, partition)
        else { return .refused(.notLeaderOrFollower) }
        return .here(replica)
    }
}

extension LoopContext {
    /// The broker in the consumer's rack from which it reads a partition that this broker leads; nil for this one.
    ///
    /// It is one of the in-sync set, which has all that is committed.
    func preferredReplica(of topic: TopicImage, _ partition: Int32, in rack: String) -> Int32? {
        guard !rack.isEmpty, configuration.replication.prefersSameRack,
            let partition = topic.partition(partition), partition.leader == broker.nodeID,
            image.brokers[broker.nodeID]?.rack != rack
        else { return nil }
        return partition.isr.first { id in
            guard let member = image.brokers[id] else { return false }
            return member.rack == rack && member.isUsable
        }
    }
}

/// There is no such topic, and the code that says so: by name or by identifier.
struct UnknownTopic: Error {
    let code: ErrorCode
}

extension RequestContext {
    /// Who leads a partition, for a client that was told with `error` that it knows it wrongly
    /// (KIP-951); nil for any other error.
    func leader(
        after error: ErrorCode, _ topic: RequestedTopic, _ partition: Int32
    ) -> (id: Int32, epoch: LeaderEpoch)? {
        guard error == .notLeaderOrFollower || error == .fencedLeaderEpoch,
            case .success(let topic) = loop.find(topic), let image = topic.partition(partition)
        else { return nil }
        // A replica learns of a new leader before the loops get the image.
        let successor = broker.replica(of: topic.id, partition)?.successor
        if let successor, successor.epoch > image.leaderEpoch { return successor }
        return (image.leader, image.leaderEpoch)
    }
}
