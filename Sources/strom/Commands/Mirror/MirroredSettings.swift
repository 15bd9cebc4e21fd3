import Configuration
import KafkaClient
import KafkaMessages

/// The settings of a topic in the other cluster.
struct MirroredSettings {
    typealias Config = DescribeConfigsResponse.Results.Configs

    private let configs: [Config]

    /// Reads the topic's settings, and reports each override that will not be copied.
    init(of topic: String, in source: KafkaClient, _ notify: (String) -> Void) throws(ClientError) {
        let all = try MirrorSide.old.needing("DESCRIBE_CONFIGS on topic \(topic)") {
            () throws(ClientError) in try source.configs(of: .topic(topic))
        }
        let isMerged: Bool = all.contains { $0.name == TopicSettings.mergeName && $0.value != "" }
        let known: Set<String> = Self.known.union(isMerged ? Self.merging : [])
        let copied = known.union(MirroredValidation.keys)
        for config in all where config.isOfTopic && !copied.contains(config.name) {
            notify("the setting \(config.name) of topic \(topic) is not copied")
        }
        configs = all.filter { known.contains($0.name) }
    }

    /// The topic's own overrides, without inherited defaults.
    var own: [(key: String, value: String)] {
        configs.filter(\.isOfTopic).compactMap { config in config.value.map { (config.name, $0) } }
    }

    /// Returns the changes that give the copy the original's settings; a nil value removes an override.
    func changes(from copy: [Config]) -> [(key: String, value: String?)] {
        configs.compactMap { config in
            guard let present = copy.first(where: { $0.name == config.name }),
                present.value != config.value
            else { return nil }
            if config.isOfTopic || Self.deleting.contains(config.name) {
                return (config.name, config.value)
            }
            return present.isOfTopic ? (config.name, nil) : nil
        }
    }

    /// These are copied also where the topic inherits them: with this cluster's defaults, the copy could delete
    /// records that the original keeps.
    private static let deleting = [
        "cleanup.policy", "retention.ms", "retention.bytes", "delete.retention.ms",
        "min.compaction.lag.ms",
    ]

    /// What a merged table needs to go on as it did.
    private static let merging: [String] =
        [TopicSettings.mergeName, TopicSettings.deletesName, "strom.lake.unwrap"]
        + TopicSettings.defaultsOfMerged.keys

    /// The settings that mean the same in another cluster: none that names its brokers, its object store or its registry.
    private static let known = Set(
        TopicSettings.all.map(\.name).filter { name in
            !name.hasPrefix("remote.") && !name.hasPrefix("local.") && !name.hasPrefix("strom.")
                && !name.hasPrefix("confluent.") && !name.hasSuffix(".replicas")
                && name != TopicSettings.disklessName
                || name == "min.insync.replicas"
        })
}

extension MirroredSettings.Config {
    /// Whether the topic has the setting of its own (KIP-226).
    fileprivate var isOfTopic: Bool { configSource == ConfigSource.topic.rawValue }
}
