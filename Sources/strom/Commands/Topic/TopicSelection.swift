internal import ArgumentParser
import KafkaClient
import KafkaMessages
import Server

/// Partitions of a topic, written as `orders` or `orders:0,3`.
struct TopicSelection: ExpressibleByArgument, Equatable {
    let topic: String
    /// Nil for all of them.
    let partitions: [Int32]?

    init(topic: String, partitions: [Int32]? = nil) {
        self.topic = topic
        self.partitions = partitions
    }

    init?(argument: String) {
        guard let colon = argument.firstIndex(of: ":") else {
            guard !argument.isEmpty else { return nil }
            self.init(topic: argument)
            return
        }
        let numbers = argument[argument.index(after: colon)...]
            .split(separator: ",", omittingEmptySubsequences: false).map { Int32($0) }
        let partitions = numbers.compactMap { $0 }.filter { $0 >= 0 }
        guard colon > argument.startIndex, partitions.count == numbers.count else { return nil }
        self.init(topic: String(argument[..<colon]), partitions: partitions)
    }

    /// Whether the partition is one of them.
    func contains(_ topic: String, _ partition: Int32) -> Bool {
        self.topic == topic && (partitions?.contains(partition) ?? true)
    }

    /// The partitions that were chosen; without a choice those of all topics of users.
    static func places(
        of selections: [TopicSelection], by client: KafkaClient
    ) throws -> [PartitionName] {
        guard selections.isEmpty else {
            return try selections.flatMap { try $0.places(by: client) }
        }
        return try client.metadata(of: nil).topics.filter { !$0.isInternal }.flatMap { topic in
            topic.partitions.map { PartitionName(topic.name ?? "", $0.partitionIndex) }
        }
    }

    /// The partitions, which the topic must have; the topic can be a regular expression.
    func places(by client: KafkaClient) throws -> [PartitionName] {
        try TopicPattern.names(of: [topic], by: client).flatMap { name in
            let known = try client.topic(name, fresh: true).partitions.map(\.partitionIndex)
                .sorted()
            for wanted in partitions ?? [] where !known.contains(wanted) {
                throw Failure.noPartition(wanted, of: name, count: known.count)
            }
            return (partitions ?? known).map { PartitionName(name, $0) }
        }
    }
}
