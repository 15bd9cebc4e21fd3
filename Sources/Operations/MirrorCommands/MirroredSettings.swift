import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// The settings of a topic in the other cluster.
struct MirroredSettings {
    typealias Config = DescribeConfigsResponse.Results.Configs

    private let configs: [Config]
    private let isMerged: Bool

    /// Reads the topic's settings, and reports each override that will not be copied.
    init(of topic: String, in source: KafkaClient, _ notify: (String) -> Void) throws(ClientError) {
        let all = try MirrorSide.old.needing("DESCRIBE_CONFIGS on topic \(topic)") {
            () throws(ClientError) in try source.configs(of: .topic(topic))
        }
        isMerged = all.contains { $0.name == TopicSettings.mergeName && $0.value != "" }
        let known: Set<String> = Self.known.union(isMerged ? Self.merging : [])
        let copied = known.union(MirroredValidation.keys + Self.ofTable)
        for config in all where config.isOfTopic && !copied.contains(config.name) {
            notify("the setting \(config.name) of topic \(topic) is not copied")
        }
        configs = all.filter {
            known.contains($0.name) || $0.isOfTopic && Self.ofTable.contains($0.name)
        }
    }

    /// The overrides with which a copy is created.
    ///
    /// Those of ``ofTable`` follow one by one, so that a cluster at a lower feature level still gets the records.
    var initial: [(key: String, value: String)] {
        configs.filter {
            $0.isOfTopic
                && (!Self.ofTable.contains($0.name) || isMerged && Self.merging.contains($0.name))
        }
        .compactMap { config in config.value.map { (config.name, $0) } }
    }

    /// Returns the changes that give the copy the original's settings; a nil value removes an override.
    func changes(from copy: [Config]) -> [(key: String, value: String?)] {
        configs.compactMap { config in
            guard let present = copy.first(where: { $0.name == config.name }),
                present.value != config.value
            else { return nil }
            guard !config.isOfTopic, Self.yields(config, to: present) else {
                return (config.name, config.value)
            }
            return present.isOfTopic ? (config.name, nil) : nil
        }
    }

    /// Whether a value that the original inherits gives way to the new cluster's default.
    ///
    /// It does if it only tunes the brokers' files, or if the new cluster is stricter about what it acknowledges.
    private static func yields(_ inherited: Config, to present: Config) -> Bool {
        switch inherited.name {
        case "segment.index.bytes", "segment.jitter.ms", "index.interval.bytes", "preallocate",
            "file.delete.delay.ms":
            true
        case minInSync:
            !present.isOfTopic && Int(inherited.value ?? "") ?? 1 < Int(present.value ?? "") ?? 1
        case "strom.durability": !present.isOfTopic && present.value == "sync"
        default: false
        }
    }

    /// How many replicas the original needs for a write.
    var minInSyncReplicas: Int {
        configs.first { $0.name == Self.minInSync }?.value.flatMap { Int($0) } ?? 1
    }

    private static let minInSync: String = "min.insync.replicas"

    /// What a merged table needs to go on as it did.
    private static let merging: [String] =
        [TopicSettings.mergeName, TopicSettings.deletesName, "strom.lake.unwrap"]
        + TopicSettings.defaultsOfMerged.keys

    /// The settings that say how records become rows, and what may be written or deleted.
    ///
    /// They are copied only if the original sets them, so a copy can have an index or a lake table of its own.
    private static let ofTable: [String] =
        [
            "key", "value", "mode", "unwrap", "unwrap.placeholder", "numeric.scale", "vectors",
            "mapping",
        ]
        .map { "\(TopicSettings.lakeName).\($0)" } + [
            IndexedField.setting, TopicSettings.changesName, TopicSettings.deletesName,
            TopicSettings.partitionerName, TopicSettings.protectionName, "strom.table.definition",
            TopicSettings.mergeValidationName, TopicSettings.mergeErrorsName,
            TopicSettings.rememberDeletesName,
        ]

    /// The settings that mean the same in another cluster: none that names its brokers, its object store or its registry.
    private static let known = Set(
        TopicSettings.all.map(\.name).filter { name in
            !name.hasPrefix("remote.") && !name.hasPrefix("local.") && !name.hasPrefix("strom.")
                && !name.hasPrefix("confluent.") && !name.hasSuffix(".replicas")
                && name != TopicSettings.disklessName
                || name == minInSync || name == "strom.durability"
        })
}

extension MirroredSettings.Config {
    /// Whether the topic has the setting of its own (KIP-226).
    fileprivate var isOfTopic: Bool { configSource == ConfigSource.topic.rawValue }
}

extension KafkaClient {
    /// Changes settings, and returns a sentence for each that the cluster refuses as invalid; the others are changed.
    func changeWhereValid(
        _ resource: ConfigResource, _ changes: [(key: String, value: String?)]
    ) throws(ClientError) -> [String] {
        guard !changes.isEmpty else { return [] }
        do throws(ClientError) {
            try change(resource, changes)
            return []
        } catch {
            guard case .refused(.invalidConfig, _, _) = error else { throw error }
            guard changes.count > 1 else { return ["a setting is not copied: \(error.message)"] }
        }
        var losses: [String] = []
        for change in changes { losses += try changeWhereValid(resource, [change]) }
        return losses
    }
}
