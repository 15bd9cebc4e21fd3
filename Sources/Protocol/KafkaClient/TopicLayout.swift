package import Bytes
import KafkaMessages
import KafkaProtocol

/// What a client must know of a topic to reach its partitions.
///
/// Inside a broker it is a view of that broker's metadata, so one partition costs the same however many others there are.
package struct TopicLayout {
    package let id: Uuid
    /// The topic to which its producers write: the input of a merged table, or else itself.
    let writtenName: String
    let isRescaled: Bool
    let declaredHash: KeyPartitioner?
    /// The leader's broker id for each partition; negative if there is no leader.
    var leaders: PartitionValues<Int32>
    let versions: PartitionValues<LogVersion>

    /// `partitioner` is the topic's `strom.keys.partitioner`.
    package init(
        id: Uuid, writtenName: String, isRescaled: Bool, partitioner: String,
        leaders: PartitionValues<Int32>, versions: PartitionValues<LogVersion>
    ) {
        self.id = id
        self.writtenName = writtenName
        self.isRescaled = isRescaled
        self.leaders = leaders
        self.versions = versions
        declaredHash = KeyPartitioner(rawValue: partitioner)
    }

    /// Reads an answer to Metadata, whose partitions may have any order.
    init(_ topic: MetadataResponse.Topics) {
        let count: Int = topic.partitions.count
        var leaders: [Int32] = Array(repeating: -1, count: count)
        var versions: [LogVersion] = Array(repeating: .unknown, count: count)
        for partition in topic.partitions where 0..<count ~= Int(partition.partitionIndex) {
            leaders[Int(partition.partitionIndex)] = partition.leaderId
            versions[Int(partition.partitionIndex)] = LogVersion(
                epoch: LeaderEpoch(rawValue: partition.leaderEpoch), lossCount: partition.lossCount)
        }
        self.init(
            id: topic.topicId, writtenName: topic.writtenName, isRescaled: topic.isRescaled,
            partitioner: topic.partitioner,
            leaders: PartitionValues(count: count) { [leaders] in leaders[$0] },
            versions: PartitionValues(count: count) { [versions] in versions[$0] })
    }
}

/// A value for each partition of a topic, which is looked up only when it is asked for.
package struct PartitionValues<Element>: RandomAccessCollection {
    package let endIndex: Int
    private let value: (Int) -> Element

    package init(count: Int, _ value: @escaping (Int) -> Element) {
        endIndex = count
        self.value = value
    }

    package var startIndex: Int { 0 }

    package subscript(partition: Int) -> Element { value(partition) }
}
