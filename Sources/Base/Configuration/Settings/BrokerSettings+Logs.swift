extension BrokerSettings {
    /// The logs, where their topics say nothing.
    static let logs: [Setting] = [
        Setting(
            "num.partitions", .int, "1", in: .atLeast(1),
            "Number of partitions of a new topic if the request does not set it. The controller's value counts, except for a topic that a broker with its own value creates on first use."
        ),
        Setting(
            "log.dir", .list, "strom-data", in: .nonEmptyList,
            "Data directories, as in log.dirs. It has an effect only if log.dirs is not set."),
        Setting(
            "log.dirs", .list, nil, in: .nonEmptyList,
            "Data directories, separated by commas. A new partition goes to the one with the fewest partitions."
        ),
        Setting(
            CordonedPaths.setting, .list, "", update: .perBroker,
            "Data directories that get no new partitions, or * for all. The partitions in them stay."
        ),
        Setting(
            "log.segment.bytes", .int, "1073741824", in: .atLeast(1048576), update: .clusterWide,
            "Maximum size in bytes of a segment."),
        Setting(
            "log.roll.ms", .long, nil, in: .atLeast(1), update: .clusterWide,
            "Time in milliseconds after which the broker starts a new segment, even if the old one is not full. Without this setting, log.roll.hours is used."
        ),
        Setting(
            "log.roll.hours", .int, "168", in: .atLeast(1),
            "Time in hours after which the broker starts a new segment, even if the old one is not full."
        ),
        Setting(
            "log.roll.jitter.ms", .long, nil, update: .clusterWide,
            "Maximum random time in milliseconds by which a segment ends earlier than log.roll.ms says. Without this setting, log.roll.jitter.hours is used."
        ),
        Setting(
            "log.roll.jitter.hours", .int, "0", in: .atLeast(0),
            "Maximum random time in hours by which a segment ends earlier than log.roll.hours says."
        ),
        Setting(
            "log.retention.ms", .long, nil, in: .either(-1, or: 1...(.max)), update: .clusterWide,
            "Time in milliseconds after which records are deleted. -1 means never. Without this setting, log.retention.minutes is used."
        ),
        Setting(
            "log.retention.minutes", .int, nil, in: .either(-1, or: 1...(.max)),
            "Time in minutes after which records are deleted. -1 means never. Without this setting, log.retention.hours is used."
        ),
        Setting(
            "log.retention.hours", .int, "168", in: .either(-1, or: 1...(.max)),
            "Time in hours after which records are deleted. -1 means never."),
        Setting(
            "log.retention.bytes", .long, "-1", update: .clusterWide,
            "Size in bytes of a partition above which its oldest segments are deleted. -1 means no limit."
        ),
        Setting(
            "log.retention.check.interval.ms", .long, "300000", in: .atLeast(1),
            "Interval in milliseconds at which the broker looks for segments to delete."),
        Setting(
            "log.cleanup.policy", .list, "delete", in: .listOf(["compact", "delete"]),
            update: .clusterWide,
            "How old segments are removed: delete, compact (keep the last record of each key) or both. An empty list keeps all records."
        ),
        Setting(
            "log.index.size.max.bytes", .int, "10485760", in: .atLeast(4), update: .clusterWide,
            "Maximum size in bytes of an index of a segment. The broker starts a new segment when an index is full."
        ),
        Setting(
            "log.index.interval.bytes", .int, "4096", in: .atLeast(0), update: .clusterWide,
            "Size in bytes of records between two entries of the offset index."),
        Setting(
            "log.flush.interval.messages", .long, "9223372036854775807", in: .atLeast(1),
            update: .clusterWide,
            "Number of records after which the broker syncs a log to the disk, also with strom.durability=async."
        ),
        Setting(
            "log.segment.delete.delay.ms", .long, "60000", in: .atLeast(0), update: .clusterWide,
            "Time in milliseconds between the removal of a segment from the log and the deletion of its files."
        ),
        Setting(
            "log.flush.scheduler.interval.ms", .long, "9223372036854775807",
            "Time in milliseconds after which the broker syncs a log to the disk. It has an effect only if log.flush.interval.ms is not set."
        ),
        Setting(
            "log.flush.interval.ms", .long, nil, update: .clusterWide,
            "Time in milliseconds after which the broker syncs a log to the disk, also with strom.durability=async."
        ),
        Setting(
            "log.flush.offset.checkpoint.interval.ms", .int, "60000", in: .atLeast(0),
            "No effect. replica.high.watermark.checkpoint.interval.ms sets the interval of all checkpoints."
        ),
        Setting(
            "log.flush.start.offset.checkpoint.interval.ms", .int, "60000", in: .atLeast(0),
            "No effect. replica.high.watermark.checkpoint.interval.ms sets the interval of all checkpoints."
        ),
        Setting(
            "log.preallocate", .boolean, "false", update: .clusterWide,
            "If true, the broker reserves disk space for a whole segment when it creates the segment."
        ),
        Setting(
            "num.recovery.threads.per.data.dir", .int, "2", in: .atLeast(1),
            "Number of threads that open the logs when the broker starts and close them when it stops. After a crash, many logs get up to eight times as many, unless it is 1."
        ),
        Setting(
            "auto.create.topics.enable", .boolean, "true",
            "If true, the broker creates a topic when a client asks for one that does not exist."),
        Setting(
            "min.insync.replicas", .int, "1", in: .atLeast(1), update: .clusterWide,
            "Minimum number of in-sync replicas for writes with acks=all."),
        Setting(
            "log.message.timestamp.type", .string, "CreateTime",
            in: .oneOf(["CreateTime", "LogAppendTime"]), update: .clusterWide,
            "Time in the timestamps of records: CreateTime is set by the producer, LogAppendTime by the broker."
        ),
        Setting(
            "log.message.timestamp.before.max.ms", .long, "9223372036854775807", in: .atLeast(0),
            update: .clusterWide,
            "Maximum time in milliseconds by which the timestamp of a record may be earlier than the broker's time."
        ),
        Setting(
            "log.message.timestamp.after.max.ms", .long, "3600000", in: .atLeast(0),
            update: .clusterWide,
            "Maximum time in milliseconds by which the timestamp of a record may be later than the broker's time."
        ),
        Setting(
            "create.topic.policy.class.name", .class, nil,
            "Not supported. Java class that checks new topics. The broker does not start if it is set. Use strom.topic.name.pattern and the bounds beside it instead."
        ),
        Setting(
            "alter.config.policy.class.name", .class, nil,
            "Not supported. Java class that checks changes of settings. The broker does not start if it is set."
        ),
        Setting(
            "log.dir.failure.timeout.ms", .long, "30000", in: .atLeast(1),
            "Time in milliseconds after which a broker stops if it cannot report a failed data directory to the controller."
        ),
        Setting(
            "log.initial.task.delay.ms", .long, "30000", in: .atLeast(0),
            "Time in milliseconds between the start of the broker and the first look for segments to delete."
        ),
        Setting(
            "log.cleaner.threads", .int, "1", in: .atLeast(0), update: .clusterWide,
            "Number of threads that compact logs. The broker starts at most 64."),
        Setting(
            "log.cleaner.io.max.bytes.per.second", .double, "1.7976931348623157E308",
            update: .clusterWide,
            "Maximum rate in bytes per second at which compaction reads and writes."),
        Setting(
            "log.cleaner.dedupe.buffer.size", .long, "134217728", update: .clusterWide,
            "Memory in bytes for the keys of logs that are being compacted. 1 MiB is the lower limit, and an eighth of strom.memory.bytes the upper limit."
        ),
        Setting(
            "log.cleaner.io.buffer.size", .int, "524288", in: .atLeast(0), update: .clusterWide,
            "No effect. Size in bytes of the buffers of Kafka's compaction."),
        Setting(
            "log.cleaner.io.buffer.load.factor", .double, "0.9", update: .clusterWide,
            "Maximum share of log.cleaner.dedupe.buffer.size that compaction fills."),
        Setting(
            "log.cleaner.backoff.ms", .long, "15000", in: .atLeast(0), update: .clusterWide,
            "Time in milliseconds that a compaction thread waits if there is no log to compact. A value below 100 counts as 100."
        ),
        Setting(
            "log.cleaner.min.cleanable.ratio", .double, "0.5", in: .fraction(0...1),
            update: .clusterWide,
            "Minimum share of records that are not compacted yet, before the broker compacts a log."
        ),
        Setting(
            "log.cleaner.enable", .boolean, "true", "If false, the broker does not compact logs."),
        Setting(
            "log.cleaner.delete.retention.ms", .long, "86400000", in: .atLeast(0),
            update: .clusterWide,
            "Time in milliseconds for which a compacted log keeps records that delete a key."),
        Setting(
            "log.cleaner.min.compaction.lag.ms", .long, "0", in: .atLeast(0), update: .clusterWide,
            "Minimum age in milliseconds of a record before compaction can remove it."),
        Setting(
            "log.cleaner.max.compaction.lag.ms", .long, "9223372036854775807", in: .atLeast(1),
            update: .clusterWide,
            "Maximum age in milliseconds of a record before the broker compacts its log."),
    ]
}
