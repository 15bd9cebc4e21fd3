import Bytes
import ClusterCoordination
package import ClusterMetadata
package import KafkaProtocol

/// What a share coordinator is asked about one share partition, by its own broker or another.
package struct ShareStateCall: Sendable {
    /// One for each of the coordinator's APIs.
    package enum Kind: Sendable {
        case initialize, read, write, delete, summarize
    }

    package let kind: Kind
    package let key: SharePartitionKey
    package var leaderEpoch: Int32
    /// The leader epoch of the group's partition of `__consumer_offsets` in which its coordinator has made the call.
    ///
    /// It is -1 in the calls of others, and in those of Apache Kafka, whose protocol lacks the field.
    package let coordinatorEpoch: Int32
    package var state: ShareState
    /// The epoch of the partition's leader, if it makes an initialization because its log has lost its end; otherwise -1.
    package var rewindEpoch: Int32 = -1
    /// It grows with each call of a process, and stays the same in a repetition; -1 if the caller does not number them.
    package var sequence: Int64 = -1

    package init(
        _ kind: Kind, _ key: SharePartitionKey, leaderEpoch: Int32 = -1,
        coordinatorEpoch: Int32 = -1, state: ShareState = ShareState()
    ) {
        self.kind = kind
        self.key = key
        self.leaderEpoch = leaderEpoch
        self.coordinatorEpoch = coordinatorEpoch
        self.state = state
    }
}

/// What a share coordinator answers to a ``ShareStateCall``.
package struct ShareStateAnswer: Sendable, Equatable {
    package let code: ErrorCode
    package let message: String?
    /// What a read has found; a summary has no batches.
    package var state: ShareState = ShareState(startOffset: 0)
    package var leaderEpoch: Int32 = 0

    package static let unknownPartition: ShareStateAnswer = .init(
        .unknownTopicOrPartition, "This server does not host this topic-partition.")

    package init(_ code: ErrorCode, _ message: String? = nil) {
        self.code = code
        self.message = message
    }
}

extension SharePartitionKey: LosslessStringConvertible {
    /// The key of FindCoordinator: `group:topicId:partition`.
    package var description: String { "\(groupID):\(topicID):\(partition)" }

    package init?(_ description: String) {
        var parts = description.utf8.split(
            separator: UInt8(ascii: ":"), omittingEmptySubsequences: false
        )
        .map { String(decoding: $0, as: UTF8.self) }
        guard let partition = parts.popLast().flatMap({ Int32($0) }),
            let topicID = parts.popLast().flatMap({ Uuid($0) })
        else { return nil }
        self.init(groupID: parts.joined(separator: ":"), topicID: topicID, partition: partition)
        if groupID.allSatisfy(\.isWhitespace) { return nil }
    }

    /// Its partition of `__share_group_state` and the leader of that, or -1; nil if there is no such topic yet.
    package func coordinator(in image: MetadataImage) -> (index: Int32, leader: Int32)? {
        guard let topic = image.topics[TopicName.shareGroupState] else { return nil }
        let index = JavaHash.partition(of: description, count: Int32(topic.partitions.count))
        return (index, topic.partition(index)?.leader ?? -1)
    }

    /// Returns the leader epoch of the group's partition of `__consumer_offsets`, or nil if the image lacks that topic.
    func groupCoordinatorEpoch(in image: MetadataImage) -> Int32? {
        guard let topic = image.topics[TopicName.consumerOffsets] else { return nil }
        let index = JavaHash.partition(of: groupID, count: Int32(topic.partitions.count))
        return topic.partition(index)?.leaderEpoch.rawValue
    }

    /// Whether the image has the partition.
    package func exists(in image: MetadataImage) -> Bool {
        image.topics[topicID]?.anyPartition(partition) != nil
    }
}
