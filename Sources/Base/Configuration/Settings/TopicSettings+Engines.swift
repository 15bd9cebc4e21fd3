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
            changesName, .boolean, "false", update: .clusterWide,
            "If true, readers of rows can also get the old row of each update. It needs cleanup.policy=compact, keeps an index of keys, and makes one day the default of min.compaction.lag.ms."
        ),
        Setting(
            deletesName, .string, "allow", in: .oneOf(TopicDefinition.Deletes.allCases.map(\.rawValue)),
            update: .clusterWide,
            "Whether producers may write records without a value, which delete their keys. With ignore, a table with strom.merge accepts deletes and keeps its rows."
        ),
        Setting(
            mergeName, .string, "", update: .clusterWide,
            "Makes a new topic a merged table, whose rows the brokers build from the changes in the topic TOPIC__in: \(MergeEngine.forms)."
        ),
        Setting(
            partitionerName, .string, "auto",
            in: .oneOf(TopicDefinition.Partitioning.allCases.map(\.rawValue)),
            update: .clusterWide,
            "How producers choose the partition of a key. With murmur2 (Java), crc32 (librdkafka) or fnv1a (Sarama), a record in another partition is refused, unless it is a tombstone. With custom, a key may be in several partitions without an alert."
        ),
        Setting(
            definitionName, .string, "", update: .clusterWide,
            "The definition of the topic's table, as Flink's catalog has stored it. Brokers do not interpret it."
        ),
    ]





    /// What a new merged table gets unless it is given something else.
    package static let defaultsOfMerged: [String: String] = [
        "cleanup.policy": "compact", IndexedField.setting: "key", partitionerName: "murmur2",
    ]

    /// A merged table finds its old rows by the bytes of their keys, in the index of their partition.
    static func checkMerge(
        _ overrides: [String: String], replacing previous: [String: String]?,
        _ topic: TopicConfiguration
    ) throws(SettingError) {
        guard previous.map(isMerged) ?? topic.isMerged == topic.isMerged else {
            throw .conflict(
                [mergeName], "\(mergeName) can be given only to a new topic, and never be removed")
        }
        guard topic.isMerged else {
            guard topic.ignoresDeletes else { return }
            throw .conflict(
                [deletesName, mergeName],
                "\(deletesName)=ignore needs a topic that was created with \(mergeName), such as \(mergeName)=last"
            )
        }
        guard overrides[mergeName].flatMap(MergeEngine.init) != nil else {
            throw .badValue(mergeName, value: overrides[mergeName], allowed: MergeEngine.forms)
        }
        let lack: String? =
            if overrides["cleanup.policy"] == nil || topic.cleanupPolicy != .compact {
                "cleanup.policy=compact on the topic, without delete"
            } else if overrides[IndexedField.setting, default: ""].isEmpty {
                "an index, such as \(IndexedField.setting)=key"
            } else if [.auto, .custom].contains(topic.keyPartitioning) {
                "\(partitionerName)=murmur2, crc32 or fnv1a, or two producers could each build half a row"
            } else {
                nil
            }
        if let lack { throw .conflict([mergeName], "\(mergeName) needs \(lack)") }
    }

    /// The keys of a merged or rescaled topic are where its partitioner has put them.
    static func checkPartitioner(
        _ overrides: [String: String], replacing previous: [String: String]
    )
        throws(SettingError)
    {
        let scaling: TopicScaling? = TopicScaling(overrides: previous)
        guard
            overrides[partitionerName] == previous[partitionerName]
                || !isMerged(previous) && scaling?.shownCount == nil
        else {
            throw .conflict(
                [partitionerName],
                "\(partitionerName) cannot change once a topic is merged or rescaled")
        }
        guard scaling?.attempt != nil,
            let name = ["cleanup.policy", "strom.mirror"].first(where: {
                overrides[$0] != previous[$0]
            })
        else { return }
        throw .conflict([name], "\(name) cannot change while the topic is being rescaled")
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
