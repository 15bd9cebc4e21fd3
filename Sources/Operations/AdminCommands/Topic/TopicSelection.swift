import Administration
internal import ArgumentParser
import Commands
import KafkaClient
import KafkaMessages

extension TopicSelection: ExpressibleByArgument {
    /// Reads `orders` or `orders:0,3`.
    package init?(argument: String) {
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

    /// Returns the selected partitions, or those of all non-internal topics if nothing is selected.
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
            try TopicSelection(topic: name, partitions: partitions).existing(by: client)
        }
    }
}
