import Administration
import ClusterMetadata
import Configuration
import KafkaClient
import KafkaMessages

/// A topic as the cluster has it, for the comparison with a ``DeclaredTopic``.
struct PresentTopic {
    let name: String
    let partitions: Int32
    /// The smallest number among its partitions, since one that moves has more.
    private let replicas: Int16
    private let settings: [SettingReport]

    /// The settings that every comparison needs.
    static let basicKeys: [String] =
        ImpliedValues.lasting + [TopicSettings.createdName, TopicSettings.replacementName]

    init(_ topic: MetadataResponse.Topics, _ settings: [SettingReport]) {
        name = topic.name ?? ""
        partitions = Int32(topic.partitions.count)
        replicas = Int16(clamping: topic.partitions.map { $0.replicaNodes.count }.min() ?? 0)
        self.settings = settings
    }

    /// Asks for the settings in `keys`, or all for nil.
    ///
    /// It leaves out a topic that is deleted meanwhile, and the temporary one that has the new rows of a replaced table.
    static func all(_ topics: [MetadataResponse.Topics], keys: [String]?, by client: KafkaClient)
        throws(ClientError) -> [PresentTopic]
    {
        let names: [String] = topics.compactMap(\.name)
        let settings: [String: [SettingReport]] = try client.configs(
            keys, ofTopics: names, requiringAll: true)
        return topics.compactMap { topic in
            settings[topic.name ?? ""].map { PresentTopic(topic, $0) }
        }.filter { topic in
            !topic.settings.contains {
                $0.name == TopicSettings.replacementName && $0.value?.isEmpty == false
            }
        }
    }

    /// Whether users have made a topic, and not the brokers.
    static func isOfUsers(_ topic: MetadataResponse.Topics) -> Bool {
        topic.isListed && topic.name != SchemasTopic.name
    }

    /// The values that apply to it, from whatever source.
    var values: [String: String] {
        var values: [String: String] = [:]
        for setting in settings { values[setting.name] = setting.value }
        return values
    }

    /// The settings that a user has set.
    var own: [String: String] {
        var values: [String: String] = [:]
        for setting in settings
        where setting.configSource == ConfigSource.topic.rawValue && !setting.isSensitive
            && DeclaredTopic.isDeclarable(setting.name)
        {
            values[setting.name] = setting.value
        }
        return values
    }

    /// Whether a value of its own is a retention that deletes nothing, also after these changes.
    func isIdle(_ key: String, under changes: [String: String] = [:]) -> Bool {
        guard key.contains("retention.") else { return false }
        var others: [String: String] = values.merging(changes) { $1 }
        let value: String? = others.removeValue(forKey: key)
        return SettingChanges.idleRetention(in: [(key, value)], beside: others) != nil
    }

    var definition: TopicDefinition {
        var values: [String: String] = [:]
        for setting in settings where Self.kindKeys.contains(setting.name) {
            values[setting.name] = setting.value
        }
        return TopicDefinition(values)
    }

    private static let kindKeys: Set<String> = Set(basicKeys + [TopicSettings.mirrorName])

    /// The topic as a file has it, also with the implied values that make a new topic merged, diskless or protected.
    var declaration: DeclaredTopic {
        let definition: TopicDefinition = definition
        var configs: [String: String] = own
        for setting in settings
        where ImpliedValues.lasting.contains(setting.name) && setting.impliedValue != nil
            && setting.value != TopicSettings.row(setting.name)?.fallback
            && (setting.name != TopicSettings.partitionerName || setting.value != "murmur2")
        {
            configs[setting.name] = setting.value
        }
        // A new table implies an endless retention if, and only if, nothing but its log keeps its rows.
        var inherited: [String] = []
        if definition.isCreatedTable {
            let wouldImply: Bool = TopicConfiguration(overrides: values).keepsRowsOnlyInLog
            for setting in settings where ImpliedValues.retention.contains(setting.name) {
                if wouldImply, !setting.isOfTopic { inherited.append(setting.name) }
                if !wouldImply, setting.isOfTopic { configs[setting.name] = setting.value }
            }
        }
        return DeclaredTopic(
            name: name, partitions: partitions, replicas: definition.isDiskless ? nil : replicas,
            configs: configs, idle: Set(configs.keys.filter { isIdle($0) }),
            inherited: inherited.sorted(),
            kind: definition.isMirror ? .mirror : definition.isCreatedTable ? .table : nil)
    }

    /// The topic as Apache Kafka needs it to keep the same records.
    ///
    /// Kafka implies nothing, and its brokers have other settings, so the values from those sources become its own.
    var declarationForKafka: DeclaredTopic {
        var configs: [String: String] = [:]
        for setting in settings
        where TopicSettings.portable.contains(setting.name)
            && (setting.isOfTopic || !setting.hasDefaultValue && !isIdle(setting.name))
        {
            configs[setting.name] = setting.value
        }
        return DeclaredTopic(
            name: name, partitions: partitions, replicas: definition.isDiskless ? nil : replicas,
            configs: configs, idle: Set(configs.keys.filter { isIdle($0) }))
    }

    /// The declared settings that it does not have, by name.
    ///
    /// A value that it only inherits does not count, since a change of the brokers' default would take it away.
    func lacking(_ wanted: DeclaredTopic) -> [(key: String, value: String)] {
        wanted.configs.filter { key, value in
            guard let setting = settings.first(where: { $0.name == key }),
                setting.configSource == ConfigSource.topic.rawValue
                    || ImpliedValues.lasting.contains(key)
                    || ImpliedValues.retention.contains(key) && setting.isOfTopic
            else { return true }
            return !setting.means(value)
        }.sorted { $0.key < $1.key }
    }

    /// The settings that it should inherit, and sets or implies.
    func overriding(_ wanted: DeclaredTopic) -> [String] {
        settings.filter { $0.isOfTopic && wanted.inherited.contains($0.name) }.map(\.name)
    }

    /// The declared number of replicas if it has another; a diskless topic has one replica whatever is asked for.
    func otherReplicas(_ wanted: DeclaredTopic) -> (present: Int16, wanted: Int16)? {
        wanted.replicas.flatMap { $0 == replicas || definition.isDiskless ? nil : (replicas, $0) }
    }

    /// A sentence for each way in which it is not as declared.
    func mismatches(with wanted: DeclaredTopic) -> [String] {
        let (own, values): ([String: String], [String: String]) = (own, values)
        let counts: [String?] = [
            wanted.partitions.flatMap {
                $0 == partitions
                    ? nil : "it has \(Count.of(Int(partitions), "partition")), not \($0)"
            },
            otherReplicas(wanted).map { "it has \(Count.of(Int($0), "replica")), not \($1)" },
        ]
        return counts.compactMap { $0 }
            + lacking(wanted).map { key, value in
                own[key].map { "\(key) is \($0), not \(value)" }
                    ?? "\(key) is not set" + (values[key].map { " (default: \($0))" } ?? "")
            }
    }
}

extension SettingReport {
    /// Whether a text is its value; brokers may give a value back in another spelling.
    func means(_ text: String) -> Bool {
        guard let value, value != text else { return value != nil }
        func items(_ list: String) -> [[Substring]] {
            list.split(separator: ",").map { $0.split(separator: " ") }
        }
        return switch Setting.Kind(rawValue: configType) {
        case .double?: Double(value) != nil && Double(value) == Double(text)
        case .int?, .short?, .long?: Int64(value) != nil && Int64(value) == Int64(text)
        case .boolean?: items(value.lowercased()) == items(text.lowercased())
        case .list?: items(value) == items(text)
        default: false
        }
    }
}
