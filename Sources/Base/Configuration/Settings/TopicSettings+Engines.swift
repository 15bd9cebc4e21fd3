/// The settings of topics that Flink and Spark use as tables.
extension TopicSettings {
    /// The names of those settings.
    package static let changesName: String = "strom.changes"
    package static let deletesName: String = "strom.deletes"
    package static let schemaName: String = "strom.table.schema"
    package static let definitionName: String = "strom.table.definition"
    package static let createdName: String = "strom.table.created"
    package static let keyFormName: String = "strom.table.key.form"
    package static let replacementName: String = "strom.table.replacement"
    package static let partitionerName: String = "strom.keys.partitioner"
    package static let mergeName: String = "strom.merge"
    package static let mergeValidationName: String = "strom.merge.validation"
    package static let mergeErrorsName: String = "strom.merge.errors"
    package static let staleReadsName: String = "strom.merge.stale.reads"
    package static let rememberDeletesName: String = "strom.merge.remember.deletes"
    package static let expiryName: String = "strom.merge.expiry.ms"

    /// What follows a table's name in the name of the topic that has `strom.table.replacement`.
    package static let replacementInfix: String = "__new_"

    static let engines: [Setting] = [
        Setting(
            changesName, .boolean, "false", update: .clusterWide, from: 4,
            "If true, readers of rows can also get the old row of each update. It needs cleanup.policy=compact, keeps an index of keys, and makes one day the default of min.compaction.lag.ms."
        ),
        Setting(
            deletesName, .string, "allow",
            in: .oneOf(TopicDefinition.Deletes.allCases.map(\.rawValue)),
            update: .clusterWide, from: 4,
            "Whether producers may write records without a value, which delete their keys. With ignore, a merged table accepts deletes and keeps its rows."
        ),
        Setting(
            mergeName, .string, "", update: .clusterWide, from: 4,
            "Makes a new topic a merged table, whose rows the brokers build from the changes in the topic TOPIC__in: \(MergeEngine.forms)."
        ),
        Setting(
            mergeValidationName, .boolean, "true", update: .clusterWide, from: 4,
            "If true, a merged table refuses changes and schemas that it could never merge, instead of failing at such a change after it was acknowledged."
        ),
        Setting(
            mergeErrorsName, .string, "stop", in: .oneOf(["skip", "stop"]), update: .clusterWide,
            from: 4,
            "What a merged table does with an acknowledged change that it cannot merge: stop that partition before it, or skip it with an alert. Below feature level 5 the default is skip."
        ),
        Setting(
            rememberDeletesName, .boolean, "false", update: .clusterWide, from: 4,
            "If true, a table with strom.merge=versioned keeps the last version of a deleted row for delete.retention.ms, and ignores changes with a lower one. A new merged table gets true."
        ),
        Setting(
            staleReadsName, .boolean, "false", update: .clusterWide, from: 5,
            "If true, reads and lookups of a merged table give the rows that it has, and do not wait until it has merged all acknowledged changes."
        ),
        Setting(
            expiryName, .long, "-1", in: .atLeast(-1), update: .clusterWide, from: 5,
            "Time in milliseconds after its last change at which a merged table deletes a row, by the brokers' clocks. It is at least 1000, or -1 to keep rows."
        ),
        Setting(
            partitionerName, .string, "auto",
            in: .oneOf(TopicDefinition.Partitioning.allCases.map(\.rawValue)),
            update: .clusterWide, from: 4,
            "How producers choose the partition of a key. With murmur2 (Java), crc32 (librdkafka) or fnv1a (Sarama), a record in another partition is refused, unless it is a tombstone for a row that is there. A created table with a primary key implies murmur2. With custom, a key may be in several partitions without an alert."
        ),
        Setting(
            schemaName, .string, "", update: .clusterWide, from: 5,
            "Names the version of the value subject that the table's last CREATE or ALTER has registered. It holds a revision and that version's GUID."
        ),
        Setting(
            definitionName, .string, "", update: .clusterWide, from: 4,
            "The definition of the topic's SQL table, as Flink's catalog has stored it. Brokers read only which columns its expressions use."
        ),
        Setting(
            createdName, .string, "", update: .clusterWide, from: 5,
            "Marks a table that a load, Python, the console, HTTP or an engine has created. It holds the first version numbers of the table's key subject and value subject, such as 1,1."
        ),
        Setting(
            keyFormName, .string, "", update: .clusterWide, from: 5,
            "The one encoding of keys that a created or a merged table takes; the brokers note it at the table's first key. If you delete it, they take it from the keys that the table has."
        ),
        Setting(
            replacementName, .string, "", update: .clusterWide, from: 5,
            "Marks the temporary topic that has the new rows of a table which is being replaced. It holds that table's name, key and settings."
        ),
    ]

    /// The value of ``keyFormName`` for a table that has had no key.
    package static let openKeyForm: String = "new"

    /// What a new merged table gets unless it is given something else.
    package static let defaultsOfMerged: [String: String] = [
        "cleanup.policy": "compact", IndexedField.setting: "key", partitionerName: "murmur2",
        rememberDeletesName: "true",
    ]

}
