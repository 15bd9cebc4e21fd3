/// The settings of topics that Flink and Spark use as tables.
extension TopicSettings {
    /// The names of those settings.
    package static let changesName: String = "strom.changes"
    package static let deletesName: String = "strom.deletes"
    package static let definitionName: String = "strom.table.definition"
    package static let partitionerName: String = "strom.keys.partitioner"
    package static let mergeName: String = "strom.merge"

    static let engines: [Setting] = [
        Setting(
            changesName, .boolean, "false", update: .clusterWide, from: 2,
            "If true, readers of rows can also get the old row of each update. It needs cleanup.policy=compact, keeps an index of keys, and makes one day the default of min.compaction.lag.ms."
        ),
        Setting(
            deletesName, .string, "allow",
            in: .oneOf(TopicDefinition.Deletes.allCases.map(\.rawValue)),
            update: .clusterWide, from: 2,
            "Whether producers may write records without a value, which delete their keys. With ignore, a merged table accepts deletes and keeps its rows."
        ),
        Setting(
            mergeName, .string, "", update: .clusterWide, from: 3,
            "Makes a new topic a merged table, whose rows the brokers build from the changes in the topic TOPIC__in: \(MergeEngine.forms)."
        ),
        Setting(
            partitionerName, .string, "auto",
            in: .oneOf(TopicDefinition.Partitioning.allCases.map(\.rawValue)),
            update: .clusterWide, from: 3,
            "How producers choose the partition of a key. With murmur2 (Java), crc32 (librdkafka) or fnv1a (Sarama), a record in another partition is refused, unless it is a tombstone. With custom, a key may be in several partitions without an alert."
        ),
        Setting(
            definitionName, .string, "", update: .clusterWide, from: 2,
            "The definition of the topic's SQL table, as Flink's catalog has stored it. Brokers do not interpret it."
        ),
    ]

    /// What a new merged table gets unless it is given something else.
    package static let defaultsOfMerged: [String: String] = [
        "cleanup.policy": "compact", IndexedField.setting: "key", partitionerName: "murmur2",
    ]

}
