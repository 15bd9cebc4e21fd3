import ClusterMetadata
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// The schema validation of the old topics, which their copies get when they are opened for producers.
struct MirroredValidation {
    /// The settings that each topic is to get.
    private(set) var settings: [String: [(key: String, value: String?)]] = [:]
    /// A sentence for each topic that will not validate as the old one does.
    private(set) var gaps: [String] = []

    private static let switches: [String] = ["key", "value"].map {
        "confluent.\($0).schema.validation"
    }
    static let keys: [String] =
        switches + ["key", "value"].map { "confluent.\($0).subject.name.strategy" } + [
            "strom.payload.validation"
        ]

    /// Compares the topics in both clusters; this changes nothing.
    init(of topics: [String], source: KafkaClient, target: KafkaClient) {
        for topic in topics {
            do throws(ClientError) {
                try compare(topic, source, target)
            } catch {
                // With --force, the original may be gone.
                if case .refused(.unknownTopicOrPartition, _, _) = error { continue }
                gaps.append(
                    "the schema validation of topic \(topic) is not copied: \(error.message)")
            }
        }
    }

    private mutating func compare(_ topic: String, _ source: KafkaClient, _ target: KafkaClient)
        throws(ClientError)
    {
        let old = try MirrorSide.old.needing("DESCRIBE_CONFIGS on topic \(topic)") {
            () throws(ClientError) in
            try source.configs(of: .topic(topic), keys: Self.keys)
        }
        guard old.contains(where: { Self.switches.contains($0.name) && $0.value == "true" }) else {
            return
        }
        let new = try target.configs(of: .topic(topic), keys: Self.keys)
        let missing: [(key: String, value: String?)] =
            old.filter { config in
                !new.contains { $0.name == config.name && $0.value == config.value }
            }
            .map { ($0.name, $0.value) }
        guard !missing.isEmpty else { return }
        // Without schemas the topic would refuse every record.
        guard try target.topicsByName()[SchemasTopic.name] != nil else {
            let words = missing.map { "\($0.key)=\($0.value ?? "")" }.joined(separator: " ")
            gaps.append(
                "topic \(topic) does not validate schemas as the old one does, because the new cluster has no "
                    + "\(SchemasTopic.name); copy that, and run `strom config set --topic \(topic) \(words)`"
            )
            return
        }
        try target.change(.topic(topic), missing, onlyValidating: true)
        settings[topic] = missing
    }
}
