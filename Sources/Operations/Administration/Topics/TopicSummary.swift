import Bytes
package import Encoding
package import KafkaClient
package import KafkaMessages

/// A row in a list of topics, made from the topic's metadata alone.
package struct TopicSummary {
    package let name: String
    private let id: Uuid
    package let isInternal: Bool
    /// Whether lists show it unasked; they do not show the input of a merged table beside it.
    package let isListed: Bool
    package let partitionCount: Int
    /// The smallest number of replicas among its partitions.
    package let replicas: Int
    /// Partitions without a leader.
    package let offline: Int
    /// Partitions with a replica that is not in sync.
    package let underReplicated: Int
    private let metadata: [MetadataResponse.Topics.Partitions]

    /// Summarizes a topic; `down` corrects the metadata, which keeps naming dead nodes while the quorum has no leader.
    package init(_ topic: MetadataResponse.Topics, down: [Int32] = []) {
        name = topic.name ?? ""
        id = topic.topicId
        isInternal = topic.isInternal
        isListed = topic.isListed
        metadata = topic.partitions
        partitionCount = topic.partitions.count
        replicas = topic.partitions.map { $0.replicaNodes.count }.min() ?? 0
        offline = topic.partitions.count { $0.leaderId < 0 || down.contains($0.leaderId) }
        underReplicated = topic.partitions.count {
            $0.isrNodes.count < $0.replicaNodes.count || $0.isrNodes.contains(where: down.contains)
        }
    }

    package var partitions: [PartitionName] {
        (0..<partitionCount).map { PartitionName(name, Int32($0)) }
    }

    /// The number of offsets between start and end, summed over all partitions; nil if a partition has no range.
    package func records(in ranges: [PartitionName: Range<Int64>]) -> Int64? {
        metadata.map { ranges[PartitionName(name, $0.partitionIndex)].map($0.ownCount) }.total
    }

    /// The size of one copy; nil if that of a partition is not known.
    package func byteCount(in sizes: [PartitionName: Int64]) -> Int64? {
        partitions.map { sizes[$0] }.total
    }

    package var json: JSON {
        .object([
            ("topic", .string(name)), ("id", .string("\(id)")),
            ("partitions", JSON(partitionCount)), ("internal", .bool(isInternal)),
        ])
    }
}

extension MetadataResponse.Topics {
    /// See ``TopicSummary/isListed``.
    package var isListed: Bool { !isInternal && !isMergeInput }
}

extension MetadataResponse.Topics.Partitions {
    /// Counts the offsets of a range, except those of a rescaling's copies, which the parent has too.
    func ownCount(in range: Range<Int64>) -> Int64 {
        max(0, range.upperBound - max(range.lowerBound, copiedEnd))
    }
}
