import Administration
import ClusterMetadata
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// The schema validation of the old topics, which a copy has while it is closed, so that it holds after any failover.
///
/// An instance is the last comparison, before the copies are opened.
struct MirroredValidation {
    typealias Changes = [(key: String, value: String?)]

    /// The settings that each topic is to get.
    private(set) var settings: [String: Changes] = [:]
    /// A sentence for each topic that will not validate as the old one does.
    private(set) var gaps: [String] = []

    private static let switches: [String] = ["key", "value"].map {
        "confluent.\($0).schema.validation"
    }
    static let keys: [String] =
        switches + ["key", "value"].map { "confluent.\($0).subject.name.strategy" } + [
            "strom.payload.validation"
        ]

    /// Returns the changes that let a copy validate as its original does; none if the old cluster has no such settings.
    static func changes(
        from copy: [MirroredSettings.Config], to original: [MirroredSettings.Config]
    )
        -> Changes
    {
        guard isOn(original) else {
            return original.contains { switches.contains($0.name) } ? removal(from: copy) : []
        }
        return original.filter { config in
            keys.contains(config.name)
                && !copy.contains { $0.name == config.name && $0.value == config.value }
        }.map { ($0.name, $0.value) }
    }

    private static func isOn(_ configs: [MirroredSettings.Config]) -> Bool {
        configs.contains { switches.contains($0.name) && $0.value == "true" }
    }

    private static func removal(from copy: [MirroredSettings.Config]) -> Changes {
        isOn(copy) ? keys.map { ($0, nil) } : []
    }

    /// Compares the topics in both clusters; this changes nothing, and `source` is nil if that one does not answer.
    ///
    /// Without schemas a topic would refuse every record. A finish switches its validation off then, unless it `isForced`.
    init(
        of topics: [String], source: KafkaClient?, target: KafkaClient, _ standby: StandbyState,
        isForced: Bool
    ) {
        var originals: ConfigBatch?
        gaps = MirrorSide.gaps(or: "schema validation is not compared") { () throws(ClientError) in
            if let source { originals = try ConfigBatch(Self.keys, of: topics, in: source, .old) }
            return []
        }
        for topic in topics {
            do throws(ClientError) {
                let copy: [MirroredSettings.Config] = try standby.configs.of(topic)
                let original: [MirroredSettings.Config] = try originals?.of(topic) ?? copy
                var changes: Changes = Self.changes(from: copy, to: original)
                if Self.isOn(original), standby.topics[SchemasTopic.name] == nil {
                    gaps.append(Self.withoutSchemas(topic, original, isForced: isForced))
                    if !isForced { changes = Self.removal(from: copy) }
                }
                guard !changes.isEmpty else { continue }
                try target.change(.topic(topic), changes, onlyValidating: true)
                settings[topic] = changes
            } catch .noSuchTopic {
                // With --force, the original may be gone.
            } catch {
                gaps.append(
                    "the schema validation of topic \(topic) is not copied: \(error.message)")
            }
        }
    }

    private static func withoutSchemas(
        _ topic: String, _ original: [MirroredSettings.Config], isForced: Bool
    ) -> String {
        guard !isForced else {
            return
                "topic \(topic) validates schemas, and refuses records until you register theirs, because the "
                + "new cluster has no \(SchemasTopic.name)"
        }
        let words: String = original.filter { keys.contains($0.name) && $0.isOfTopic }
            .map { "\($0.name)=\($0.value ?? "")" }.joined(separator: " ")
        return
            "topic \(topic) does not validate schemas as the old one does, because the new cluster has no "
            + "\(SchemasTopic.name); copy that, and run `strom config set --topic \(topic) \(words)`"
    }
}
