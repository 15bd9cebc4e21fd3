package import KafkaClient
import KafkaMessages
package import Syscalls

/// Partitions of a topic.
package struct TopicSelection: Equatable, Sendable {
    package let topic: String
    /// Nil for all of them.
    package let partitions: [Int32]?

    package init(topic: String, partitions: [Int32]? = nil) {
        self.topic = topic
        self.partitions = partitions
    }

    /// Whether the partition is one of them.
    package func contains(_ topic: String, _ partition: Int32) -> Bool {
        self.topic == topic && (partitions?.contains(partition) ?? true)
    }

    /// The partitions, which the topic must have.
    package func existing(by client: KafkaClient) throws -> [PartitionName] {
        let known = Set(try client.topic(topic, fresh: true).partitions.map(\.partitionIndex))
        for wanted in partitions ?? [] where !known.contains(wanted) {
            throw Failure.noPartition(wanted, of: topic, count: known.count)
        }
        return (partitions ?? known.sorted()).map { PartitionName(topic, $0) }
    }
}

extension KafkaClient {
    /// Throws if one of the partitions had no leader when the client last asked, so that lookups have left it out.
    package func requireLeaders(of partitions: [PartitionName]) throws {
        let wanted: Set<PartitionName> = Set(partitions)
        let offline: [PartitionName] = try Set(partitions.map(\.topic)).sorted().flatMap { name in
            try topic(name).partitions.filter { $0.leaderId < 0 }
                .map { PartitionName(name, $0.partitionIndex) }.filter(wanted.contains)
        }
        guard let first = offline.min() else { return }
        throw Failure(
            "the answer lacks \(Count.of(offline.count, "partition")) without a leader, such as \(first)",
            advice: "`strom cluster status` shows which node to start.")
    }
}

extension Failure {
    /// A partition that the topic does not have.
    package static func noPartition(_ index: Int32, of topic: String, count: Int) -> Failure {
        Failure(
            "topic \(topic) has no partition \(index)",
            advice: "Its partitions are numbered from 0 to \(count - 1).")
    }
}
