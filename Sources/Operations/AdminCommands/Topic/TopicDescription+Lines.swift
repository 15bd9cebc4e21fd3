import Administration
import Bytes
import Commands
import KafkaMessages

extension TopicDescription {
    /// For people.
    var lines: [String] {
        var lines = ["topic       \(name)"]
        if !topic.topicId.isZero { lines.append("id          \(topic.topicId)") }
        lines.append("partitions  \(topic.partitions.count)")
        if isDiskless {
            lines.append("storage     diskless; the object store has every acknowledged record")
        }
        if let merging {
            let lag: String =
                merging.lag.map { "\(Count.of(Int($0), "offset")) behind" } ?? "lag unknown"
            lines += (["from \(merging.input), \(lag)"] + merging.problems).map {
                "merging     \($0)"
            }
        }
        if let rescaling { lines.append("rescaling   \(rescaling)") }
        for config in configs ?? [] {
            lines.append("config      \(config.name)=\(config.value ?? "")")
        }
        let losses = partitions.filter { $0.lossCount > 0 }.map {
            "\($0.lossCount) in partition \($0.partitionIndex)"
        }
        if !losses.isEmpty { lines.append("losses      \(losses.joined(separator: ", "))") }
        var table = Table("PARTITION", "LEADER", "REPLICAS", "IN SYNC", "FIRST", "END")
        for partition in partitions {
            let range = range(of: partition)
            table.add(
                "\(partition.partitionIndex)", leader(of: partition),
                list(partition.replicaNodes), list(partition.isrNodes),
                range.map { "\($0.lowerBound)" } ?? "-", range.map { "\($0.upperBound)" } ?? "-")
        }
        return lines + table.lines
    }

    /// The row of kafka-topics for the topic.
    var kafkaHeading: [String] {
        let settings = (configs ?? []).map { "\($0.name)=\($0.value ?? "null")" }
        return ["Topic: " + name] + (topic.topicId.isZero ? [] : ["TopicId: \(topic.topicId)"]) + [
            "PartitionCount: \(topic.partitions.count)",
            "ReplicationFactor: \(topic.partitions.first?.replicaNodes.count ?? 0)",
            "Configs: " + settings.joined(separator: ","),
        ]
    }

    /// The rows of kafka-topics for the partitions; the Metadata response has no eligible leader replicas (ELR).
    var kafkaRows: [[String]] {
        partitions.map { partition in
            [
                "", "Topic: " + name, "Partition: \(partition.partitionIndex)",
                "Leader: " + leader(of: partition),
                "Replicas: " + list(partition.replicaNodes), "Isr: " + list(partition.isrNodes),
                "Elr: N/A", "LastKnownElr: N/A",
            ]
        }
    }

    private func leader(of partition: Partition) -> String {
        partition.leaderId < 0 ? "none" : "\(partition.leaderId)"
    }

    private func list(_ nodes: [Int32]) -> String {
        nodes.map(String.init).joined(separator: ",")
    }
}
