package import Encoding
package import KafkaClient
import KafkaMessages
import ServiceMessages

/// How far a merged table is behind its input.
package struct MergeProgress {
    package let input: String
    /// The offsets that it lacks; nil if the end of a partition is not known.
    package let lag: Int64?
    /// The partitions that do not advance, with the reasons, and the number of skipped changes.
    package let problems: [String]

    /// Nil unless the topic is a merged table.
    package init?(of table: TopicDescription, by client: KafkaClient) throws(ClientError) {
        guard table.topic.isMerged else { return nil }
        let input: String = table.topic.writtenName
        self.input = input
        let ends = try? BrokerPoll(client, topics: [input]).ranges(
            of: table.partitions.map { PartitionName(input, $0.partitionIndex) })
        lag =
            table.partitions.map { partition -> Int64? in
                guard let own = table.range(of: partition),
                    let end = ends?[PartitionName(input, partition.partitionIndex)]?.upperBound
                else { return nil }
                return max(0, end - own.upperBound)
            }.total
        let known: ControlTableResponse? = try? client.control(.describe, topic: table.name)
        var stopped: [String] = (known?.partitions ?? []).map {
            "partition \($0.index) has stopped: \($0.problem ?? "its input has lost records")"
        }
        if let count = known?.skippedCount, count > 0 {
            stopped.append(
                "\(count) change(s) could not be merged; `strom cluster status` says why")
        }
        let inputs = (try? client.topic(input, fresh: true))?.partitions ?? []
        problems =
            stopped
            + inputs.compactMap { partition in
                let own = table.partitions.first { $0.partitionIndex == partition.partitionIndex }
                let name: String = "partition \(partition.partitionIndex) of \(input)"
                guard partition.leaderId >= 0 else { return "\(name) is offline" }
                return partition.isrNodes.count < own?.isrNodes.count ?? 0
                    ? "\(name) has fewer replicas in sync than the table" : nil
            }
    }

    package var json: JSON {
        .object([
            ("input", .string(input)), ("lag", JSON(known: lag)),
            ("problems", .array(problems.map(JSON.string))),
        ])
    }
}
