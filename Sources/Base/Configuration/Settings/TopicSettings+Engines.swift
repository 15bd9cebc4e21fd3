/// The settings of topics that Flink and Spark use as tables.
extension TopicSettings {
    /// The names of those settings.
    package static let changesName: String = "strom.changes"
    package static let deletesName: String = "strom.deletes"
    package static let definitionName: String = "strom.table.definition"
    package static let partitionerName: String = "strom.keys.partitioner"

    static let engines: [Setting] = [
        Setting(
            changesName, .boolean, "false", update: .clusterWide,
            "If true, readers of rows can also get the old row of each update. It needs cleanup.policy=compact, keeps an index of keys, and makes one day the default of min.compaction.lag.ms."
        ),
        Setting(
            deletesName, .string, "allow", in: .oneOf(["allow", "refuse"]), update: .clusterWide,
            "Whether producers may write records without a value, which delete their keys."),
        Setting(
            partitionerName, .string, "auto",
            in: .oneOf(TopicConfiguration.KeyPartitioning.allCases.map(\.rawValue)),
            update: .clusterWide,
            "How producers choose the partition of a key. With murmur2 (Java), crc32 (librdkafka) or fnv1a (Sarama), a record in another partition is refused, unless it is a tombstone. With custom, a key may be in several partitions without an alert."
        ),
        Setting(
            definitionName, .string, "", update: .clusterWide,
            "The definition of the topic's table, as Flink's catalog has stored it. Brokers do not interpret it."
        ),
    ]

    /// Whether a topic with these overrides keeps the old rows of its updates.
    package static func keepsChanges(_ overrides: [String: String]) -> Bool {
        overrides[changesName].flatMap(boolean) == true
    }

    /// The default that a topic's other settings give to a setting; it wins over the broker's.
    static func implied(_ name: String, by overrides: [String: String]) -> String? {
        switch name {
        case "min.compaction.lag.ms" where keepsChanges(overrides): "86400000"
        case "remote.storage.enable" where isDiskless(overrides): "true"
        default: nil
        }
    }

    /// Retention would remove rows without a change that says so.
    static func checkChanges(_ overrides: [String: String], _ topic: TopicConfiguration)
        throws(SettingError)
    {
        guard keepsChanges(overrides),
            overrides["cleanup.policy"] == nil || topic.cleanupPolicy != .compact
        else { return }
        throw .conflict(
            [changesName, "cleanup.policy"],
            "\(changesName)=true needs cleanup.policy=compact on the topic, without delete")
    }
}
