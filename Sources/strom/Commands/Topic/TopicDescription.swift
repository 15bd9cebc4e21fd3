import Bytes
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// What `strom topic describe` shows of a topic.
struct TopicDescription {
    typealias Partition = MetadataResponse.Topics.Partitions

    let name: String
    private let topic: MetadataResponse.Topics
    /// Those that are shown, by their numbers.
    let partitions: [Partition]
    /// The topic's own settings.
    let configs: [DescribeConfigsResponse.Results.Configs]
    private let ranges: [Int32: Range<Int64>]

    /// The source of settings that the topic has of its own.
    private static let sourceTopic: Int8 = 1

    init(
        of name: String, by client: KafkaClient,
        showing isShown: (Partition, _ minimum: Int) -> Bool
    ) throws(ClientError) {
        self.name = name
        topic = try client.topic(name, fresh: true)
        let settings = try client.configs(of: .topic(name))
        configs = settings.filter { $0.configSource == Self.sourceTopic }
        let minimum = settings.first { $0.name == "min.insync.replicas" }?.value.flatMap { Int($0) }
        partitions = topic.partitions.sorted { $0.partitionIndex < $1.partitionIndex }
            .filter { isShown($0, minimum ?? 1) }
        let places = partitions.map { PartitionName(name, $0.partitionIndex) }
        let first = try client.offsets(.beginning, of: places)
        let end = try client.offsets(.end, of: places)
        var ranges: [Int32: Range<Int64>] = [:]
        for place in places {
            guard let first = first[place]?.offset, let end = end[place]?.offset else { continue }
            ranges[place.index] = first.rawValue..<max(first.rawValue, end.rawValue)
        }
        self.ranges = ranges
    }

    /// For people.
    var lines: [String] {
        var lines = ["topic       \(name)"]
        if !topic.topicId.isZero { lines.append("id          \(topic.topicId)") }
        lines.append("partitions  \(topic.partitions.count)")
        for config in configs {
            lines.append("config      \(config.name)=\(config.value ?? "")")
        }
        var table = Table("PARTITION", "LEADER", "REPLICAS", "IN SYNC", "FIRST", "END")
        for partition in partitions {
            let range = ranges[partition.partitionIndex]
            table.add(
                "\(partition.partitionIndex)", leader(of: partition),
                list(partition.replicaNodes), list(partition.isrNodes),
                range.map { "\($0.lowerBound)" } ?? "-", range.map { "\($0.upperBound)" } ?? "-")
        }
        return lines + table.lines
    }

    /// The row of kafka-topics for the topic.
    var kafkaHeading: [String] {
        let settings = configs.map { "\($0.name)=\($0.value ?? "null")" }
        return ["Topic: " + name] + (topic.topicId.isZero ? [] : ["TopicId: \(topic.topicId)"]) + [
            "PartitionCount: \(topic.partitions.count)",
            "ReplicationFactor: \(topic.partitions.first?.replicaNodes.count ?? 0)",
            "Configs: " + settings.joined(separator: ","),
        ]
    }

    /// Its rows for the partitions; Metadata does not name the eligible replicas.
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

    var json: JSON {
        .object([
            ("topic", .string(name)), ("id", .string("\(topic.topicId)")),
            ("internal", .bool(topic.isInternal)),
            ("configs", .object(configs.map { ($0.name, JSON($0.value)) })),
            ("partitions", .array(partitions.map(json(of:)))),
        ])
    }

    private func json(of partition: Partition) -> JSON {
        let range = ranges[partition.partitionIndex]
        return .object([
            ("partition", JSON(partition.partitionIndex)),
            ("leader", partition.leaderId < 0 ? .null : JSON(partition.leaderId)),
            ("leaderEpoch", JSON(partition.leaderEpoch)),
            ("replicas", .array(partition.replicaNodes.map { JSON($0) })),
            ("inSync", .array(partition.isrNodes.map { JSON($0) })),
            ("first", range.map { JSON($0.lowerBound) } ?? .null),
            ("end", range.map { JSON($0.upperBound) } ?? .null),
        ])
    }

    private func leader(of partition: Partition) -> String {
        partition.leaderId < 0 ? "none" : "\(partition.leaderId)"
    }

    private func list(_ nodes: [Int32]) -> String {
        nodes.map(String.init).joined(separator: ",")
    }
}
