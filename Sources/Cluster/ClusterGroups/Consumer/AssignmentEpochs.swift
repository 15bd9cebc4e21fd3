import Bytes
import KafkaMessages

/// The member epoch in which a member has got each of its partitions (KIP-1251).
///
/// A member's epoch can rise while its commit is on the way. The commit is still valid if the member has had the
/// partitions without a break since the epoch that it names, because no other member can have committed them.
package struct AssignmentEpochs: Sendable, Equatable {
    private var topics: [Uuid: [Int32: Int32]] = [:]

    init() {}

    /// The partitions count from `epoch` on, except those in `kept`, which keep their epochs of `before`.
    init(
        of partitions: PartitionSet, since epoch: Int32,
        keeping before: AssignmentEpochs = AssignmentEpochs(),
        of kept: PartitionSet = PartitionSet()
    ) {
        for (topic, indexes) in partitions.topics {
            for index in indexes {
                let old: Int32? = kept.contains(index, of: topic) ? before[topic, index] : nil
                topics[topic, default: [:]][index] = old ?? epoch
            }
        }
    }

    /// Reads the entries of a record.
    ///
    /// Kafka before 4.3 and Strom before 0.4.0 write no epochs, and skip their tag. Then the member's epoch counts, which
    /// refuses every older commit.
    init(_ entries: [ConsumerPartitionEpochs], memberEpoch: Int32) {
        for entry in entries {
            let epochs: [Int32]? =
                entry.assignmentEpochs?.count == entry.partitions.count
                ? entry.assignmentEpochs : nil
            for (place, index) in entry.partitions.enumerated() {
                topics[entry.topicId, default: [:]][index] = epochs?[place] ?? max(memberEpoch, 0)
            }
        }
    }

    /// Nil for a partition that the member does not have.
    subscript(topic: Uuid, partition: Int32) -> Int32? { topics[topic]?[partition] }

    /// The estimated size in memory, in bytes.
    var byteCount: Int { topics.values.reduce(0) { $0 + 96 + 16 * $1.count } }

    /// The entries of a record for some of the member's partitions.
    func entries(for partitions: PartitionSet) -> [ConsumerPartitionEpochs] {
        partitions.sorted.map { topic, indexes in
            ConsumerPartitionEpochs(
                topicId: topic, partitions: indexes,
                assignmentEpochs: indexes.compactMap { self[topic, $0] })
        }
    }
}
