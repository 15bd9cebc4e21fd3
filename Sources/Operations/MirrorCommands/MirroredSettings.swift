import Administration
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// The settings of a topic in the other cluster.
struct MirroredSettings {
    typealias Config = DescribeConfigsResponse.Results.Configs

    private let configs: [Config]
    private let isMerged: Bool
    /// The level of `strom.cluster.version` in the new cluster.
    private let level: Int16

    /// Takes `all` settings of the topic, and reports each override that will not be copied.
    init(_ all: [Config], of topic: String, level: Int16, _ notify: (String) -> Void) {
        self.level = level
        isMerged = all.contains { $0.name == TopicSettings.mergeName && $0.value != "" }
        let known: Set<String> = Self.known.union(
            isMerged ? Self.merging + [TopicSettings.expiryName] : [])
        let copied = known.union(MirroredValidation.keys + Self.ofTable)
        for config in all where config.isOwn && !copied.contains(config.name) {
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
        .flatMap(overrides).compactMap { key, value in value.map { (key, $0) } }
    }

    /// Returns the overrides that give a copy the original's value; it implies what no user has set on the original.
    private func overrides(of config: Config) -> [(key: String, value: String?)] {
        let implied: String = ImpliedValues.name(for: config.name, at: level)
        guard config.isOwn else { return [(implied, config.value)] }
        guard implied != config.name, let value = config.impliedValue else {
            return [(config.name, config.value)]
        }
        return [(config.name, config.value), (implied, value)]
    }

    /// Returns the changes that give the copy the original's settings; a nil value removes an override.
    func changes(from copy: [Config]) -> [(key: String, value: String?)] {
        configs.flatMap { config -> [(key: String, value: String?)] in
            guard let present = copy.first(where: { $0.name == config.name }),
                present.value != config.value
            else { return [] }
            guard config.isOfTopic || !Self.yields(config, to: present) else {
                return present.isOfTopic ? [(config.name, nil)] : []
            }
            let new: [(key: String, value: String?)] = overrides(of: config)
            return present.isOwn && new[0].key != config.name ? new + [(config.name, nil)] : new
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
        // The default keeps rows, so a copy loses its expiry when the original does.
        case TopicSettings.expiryName: true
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
            TopicSettings.partitionerName, TopicSettings.protectionName,
            TopicSettings.definitionName, TopicSettings.createdName, TopicSettings.keyFormName,
            TopicSettings.mergeValidationName, TopicSettings.mergeErrorsName,
            TopicSettings.rememberDeletesName, TopicSettings.rowValidationName,
            TopicSettings.staleReadsName, TopicSettings.schemaName, TopicSettings.expiryName,
        ]

    /// The settings that mean the same in another cluster: none that names its brokers, its object store or its registry.
    private static let known: Set<String> = TopicSettings.portable.union(["strom.durability"])
}

extension MirroredSettings.Config {
    /// Whether a user has set it on the topic (KIP-226).
    var isOwn: Bool { configSource == ConfigSource.topic.rawValue }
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
