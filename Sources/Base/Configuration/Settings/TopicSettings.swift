/// The settings that a topic may override: the one table of them.
///
/// Names, types, defaults and ranges are Kafka 4.4's; what begins with `strom.` is only ours, and `confluent.` is Confluent's.
package enum TopicSettings {
    /// All rows, in Kafka's order.
    package static let all: [Setting] =
        [
            segments, retention, messages, validation, replication, tiering, lake, queues, lookups,
            engines, diskless, protection,
        ]
        .flatMap { $0 }

    /// The setting that protects a topic against deletion.
    package static let protectionName: String = "strom.deletion.protection"

    /// The setting that makes a topic a copy of one in another cluster.
    package static let mirrorName: String = "strom.mirror"
    /// The setting with the id of a copy's original.
    package static let originalName: String = "strom.mirror.topic.id"

    static let protection: [Setting] = [
        Setting(
            protectionName, .boolean, "false", update: .clusterWide, from: 4,
            "If true, nobody can delete the topic, nor drop or replace its SQL table. Its records can still expire or be deleted."
        )
    ]

    static let lookups: [Setting] = [
        Setting(
            IndexedField.setting, .list, "", in: .indexedFields, update: .clusterWide, from: 4,
            "key makes brokers keep an index for lookups by key. Each further item allows lookups by that field. An empty list means no index."
        ),
        Setting(
            KeyFormat.setting, .string, "auto",
            in: .oneOf(["auto"] + KeyFormat.allCases.map(\.rawValue)), update: .clusterWide,
            from: 4,
            "How the command line, the HTTP API and the console read and write keys without a schema."
        ),
    ]

    static let queues: [Setting] = [
        Setting(
            "errors.deadletterqueue.group.enable", .boolean, "false", update: .clusterWide,
            "If true, share groups may use the topic for their dead letters.")
    ]

    static let segments: [Setting] = [
        Setting(
            "segment.bytes", .int, "1073741824", in: .atLeast(1_048_576), update: .clusterWide,
            synonyms: ["log.segment.bytes"],
            "Maximum size in bytes of a segment."),
        Setting(
            "segment.ms", .long, "604800000", in: .atLeast(1), update: .clusterWide,
            synonyms: ["log.roll.ms", .init("log.roll.hours", factor: 3_600_000)],
            "Time in milliseconds after which the broker starts a new segment, even if the old one is not full."
        ),
        Setting(
            "segment.jitter.ms", .long, "0", in: .atLeast(0), update: .clusterWide,
            synonyms: ["log.roll.jitter.ms", .init("log.roll.jitter.hours", factor: 3_600_000)],
            "Maximum random time in milliseconds by which a segment ends earlier than segment.ms says. It spreads the work of many partitions."
        ),
        Setting(
            "segment.index.bytes", .int, "10485760", in: .atLeast(4), update: .clusterWide,
            synonyms: ["log.index.size.max.bytes"],
            "Maximum size in bytes of an index of a segment. The broker starts a new segment when an index is full."
        ),
        Setting(
            "flush.messages", .long, "9223372036854775807", in: .atLeast(1), update: .clusterWide,
            synonyms: ["log.flush.interval.messages"],
            "Number of records after which the broker syncs the log to the disk, also with strom.durability=async."
        ),
        Setting(
            "flush.ms", .long, "9223372036854775807", in: .atLeast(0), update: .clusterWide,
            synonyms: ["log.flush.interval.ms", "log.flush.scheduler.interval.ms"],
            "Time in milliseconds after which the broker syncs the log to the disk, also with strom.durability=async."
        ),
        Setting(
            "preallocate", .boolean, "false", update: .clusterWide,
            synonyms: ["log.preallocate"],
            "If true, the broker reserves disk space for a whole segment when it creates the segment."
        ),
        Setting(
            "index.interval.bytes", .int, "4096", in: .atLeast(0), update: .clusterWide,
            synonyms: ["log.index.interval.bytes"],
            "Size in bytes of records between two entries of the offset index."),
    ]

    static let retention: [Setting] = [
        Setting(
            "retention.bytes", .long, "-1", update: .clusterWide,
            synonyms: ["log.retention.bytes"],
            "Size in bytes of a partition above which its oldest segments are deleted. -1 means no limit."
        ),
        Setting(
            "retention.ms", .long, "604800000", in: .atLeast(-1), update: .clusterWide,
            synonyms: [
                "log.retention.ms", .init("log.retention.minutes", factor: 60_000),
                .init("log.retention.hours", factor: 3_600_000),
            ],
            "Time in milliseconds after which records are deleted. -1 means never."),
        Setting(
            "cleanup.policy", .list, "delete", in: .listOf(["compact", "delete"]),
            update: .clusterWide, synonyms: ["log.cleanup.policy"],
            "How old segments are removed: delete, compact (keep the last record of each key) or both. An empty list keeps all records."
        ),
        Setting(
            "delete.retention.ms", .long, "86400000", in: .atLeast(0), update: .clusterWide,
            synonyms: ["log.cleaner.delete.retention.ms"],
            "Time in milliseconds for which a compacted log keeps records that delete a key."),
        Setting(
            "min.compaction.lag.ms", .long, "0", in: .atLeast(0), update: .clusterWide,
            synonyms: ["log.cleaner.min.compaction.lag.ms"],
            "Minimum age in milliseconds of a record before compaction can remove it."),
        Setting(
            "max.compaction.lag.ms", .long, "9223372036854775807", in: .atLeast(1),
            update: .clusterWide, synonyms: ["log.cleaner.max.compaction.lag.ms"],
            "Maximum age in milliseconds of a record before the broker compacts the log."),
        Setting(
            "min.cleanable.dirty.ratio", .double, "0.5", in: .fraction(0...1), update: .clusterWide,
            synonyms: ["log.cleaner.min.cleanable.ratio"],
            "Minimum share of records that are not compacted yet, before the broker compacts the log."
        ),
        Setting(
            "file.delete.delay.ms", .long, "60000", in: .atLeast(0), update: .clusterWide,
            synonyms: ["log.segment.delete.delay.ms"],
            "Time in milliseconds between the removal of a segment from the log and the deletion of its files."
        ),
    ]

    static let messages: [Setting] = [
        Setting(
            "max.message.bytes", .int, "1048588", in: .atLeast(0), update: .clusterWide,
            synonyms: ["message.max.bytes"],
            "Maximum size in bytes of a record batch, as the producer sends it."),
        Setting(
            "compression.type", .string, "producer",
            in: .oneOf(["uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"]),
            update: .clusterWide, synonyms: ["compression.type"],
            "Codec in which the broker stores record batches. producer keeps the codec of the producer."
        ),
        Setting(
            "compression.gzip.level", .int, "-1", in: .either(-1, or: 1...9), update: .clusterWide,
            synonyms: ["compression.gzip.level"],
            "Compression level for compression.type=gzip. -1 means the default of the library."),
        Setting(
            "compression.lz4.level", .int, "9", in: .between(1, 17), update: .clusterWide,
            synonyms: ["compression.lz4.level"],
            "Compression level for compression.type=lz4."),
        Setting(
            "compression.zstd.level", .int, "3", in: .between(-131_072, 22), update: .clusterWide,
            synonyms: ["compression.zstd.level"],
            "Compression level for compression.type=zstd."),
        Setting(
            "message.timestamp.type", .string, "CreateTime",
            in: .oneOf(["CreateTime", "LogAppendTime"]), update: .clusterWide,
            synonyms: ["log.message.timestamp.type"],
            "Time in the timestamps of records: CreateTime is set by the producer, LogAppendTime by the broker."
        ),
        Setting(
            "message.timestamp.before.max.ms", .long, "9223372036854775807", in: .atLeast(0),
            update: .clusterWide, synonyms: ["log.message.timestamp.before.max.ms"],
            "Maximum time in milliseconds by which the timestamp of a record may be earlier than the broker's time."
        ),
        Setting(
            "message.timestamp.after.max.ms", .long, "3600000", in: .atLeast(0),
            update: .clusterWide, synonyms: ["log.message.timestamp.after.max.ms"],
            "Maximum time in milliseconds by which the timestamp of a record may be later than the broker's time."
        ),
    ]

    static let replication: [Setting] = [
        Setting(
            "min.insync.replicas", .int, "1", in: .atLeast(1), update: .clusterWide,
            synonyms: ["min.insync.replicas"],
            "Minimum number of in-sync replicas for writes with acks=all."),
        Setting(
            "strom.durability", .string, "sync", in: .oneOf(["sync", "async"]),
            update: .clusterWide, synonyms: ["strom.durability"],
            "When the broker confirms a write with acks=all: after the records are on the disk (sync) or in the page cache (async)."
        ),
        Setting(
            BalanceConfiguration.pinSetting, .boolean, "false", update: .clusterWide, from: 4,
            "If true, only a reassignment that names the topic moves its replicas. The balancer and strom cluster rebalance leave it alone, also when a broker is dead."
        ),
        Setting(
            mirrorName, .boolean, "false", update: .clusterWide,
            "If true, the topic is a copy of one in another cluster. Only strom mirror writes to it. A topic that exists becomes a copy only by strom mirror switch or strom mirror reuse. Setting it to false opens the topic as after a failover."
        ),
        Setting(
            originalName, .string, "", update: .clusterWide,
            "ID that the topic has in the cluster from which it is copied. strom mirror sets it, and notices by it when that topic is created again."
        ),
        Setting(
            "unclean.leader.election.enable", .boolean, "false", update: .clusterWide,
            synonyms: ["unclean.leader.election.enable"],
            "If true, a replica that is not in sync can become leader, and records can be lost."
        ),
        Setting(
            "leader.replication.throttled.replicas", .list, "", in: .replicas, update: .clusterWide,
            "Replicas whose replication the leader throttles, as a list of partition:broker, or * for all."
        ),
        Setting(
            "follower.replication.throttled.replicas", .list, "", in: .replicas,
            update: .clusterWide,
            "Replicas whose replication the follower throttles, as a list of partition:broker, or * for all."
        ),
    ]

    static let tiering: [Setting] = [
        Setting(
            "remote.storage.enable", .boolean, "false", update: .clusterWide,
            "If true, the broker copies closed segments to the object store."),
        Setting(
            "local.retention.ms", .long, "-2", in: .atLeast(-2), update: .clusterWide,
            synonyms: ["log.local.retention.ms"],
            "Time in milliseconds after which segments in the object store are deleted from the disk. -2 means retention.ms."
        ),
        Setting(
            "local.retention.bytes", .long, "-2", in: .atLeast(-2), update: .clusterWide,
            synonyms: ["log.local.retention.bytes"],
            "Size in bytes of the partition above which segments in the object store are deleted from the disk. -2 means retention.bytes."
        ),
        Setting(
            "remote.log.copy.disable", .boolean, "false", update: .clusterWide,
            "If true, the broker copies no more segments to the object store."),
        Setting(
            "remote.copy.lag.ms", .long, "0", in: .atLeast(-1), update: .clusterWide,
            synonyms: ["log.remote.copy.lag.ms"],
            "No effect. The broker copies a segment as soon as it is closed."),
        Setting(
            "remote.copy.lag.bytes", .long, "-1", in: .atLeast(-1), update: .clusterWide,
            synonyms: ["log.remote.copy.lag.bytes"],
            "No effect. The broker copies a segment as soon as it is closed."),
        Setting(
            "remote.log.delete.on.disable", .boolean, "false", update: .clusterWide,
            "If true, remote.storage.enable=false deletes the segments in the object store."
        ),
    ]

    /// The row of that name.
    package static func row(_ name: String) -> Setting? {
        index[name].map { all[$0] }
    }

    private static let index = Dictionary(
        uniqueKeysWithValues: all.enumerated().map { ($1.name, $0) })
}
