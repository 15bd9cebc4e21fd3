extension BrokerSettings {
    /// Segments in an object store.
    static let tiering: [Setting] = [
        Setting(
            "remote.log.storage.system.enable", .boolean, "false",
            "If true, topics can have remote.storage.enable=true, also without strom.tier. Their segments then stay on the disk."
        ),
        Setting(
            "remote.log.storage.manager.impl.prefix", .string, "rsm.config.", in: .nonEmpty,
            "No effect. Prefix of the settings of Kafka's storage plugin."),
        Setting(
            "remote.log.metadata.manager.impl.prefix", .string, "rlmm.config.", in: .nonEmpty,
            "No effect. Prefix of the settings of Kafka's metadata plugin."),
        Setting(
            "remote.log.storage.manager.class.name", .string, nil, in: .nonEmpty,
            "No effect. Java class of the storage plugin."),
        Setting(
            "remote.log.storage.manager.class.path", .string, nil,
            "No effect. Path of the storage plugin."),
        Setting(
            "remote.log.metadata.manager.class.name", .string,
            "org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager",
            in: .nonEmpty,
            "No effect. Java class of the metadata plugin."),
        Setting(
            "remote.log.metadata.manager.class.path", .string, nil,
            "No effect. Path of the metadata plugin."),
        Setting(
            "remote.log.metadata.manager.listener.name", .string, nil, in: .nonEmpty,
            "No effect. Listener for the metadata plugin."),
        Setting(
            "follower.fetch.last.tiered.offset.enable", .boolean, "false", update: .clusterWide,
            "No effect. Whether a new follower in Kafka skips all records that the object store has."
        ),
        Setting(
            "remote.log.metadata.custom.metadata.max.bytes", .int, "128", in: .atLeast(0),
            "No effect. Maximum size in bytes of an object store's metadata about a segment."),
        Setting(
            "remote.log.index.file.cache.total.size.bytes", .long, "1073741824", in: .atLeast(1),
            update: .clusterWide,
            "Disk space in bytes for parts of segments that were read from the object store."),
        Setting(
            "remote.log.manager.thread.pool.size", .int, "2", in: .atLeast(1),
            "No effect. Number of threads for tiered storage."),
        Setting(
            "remote.log.manager.copier.thread.pool.size", .int, "10", in: .atLeast(1),
            update: .clusterWide,
            "Number of threads that copy segments to the object store."),
        Setting(
            "remote.log.manager.expiration.thread.pool.size", .int, "10", in: .atLeast(1),
            update: .clusterWide,
            "No effect. Number of threads that delete segments from the object store."),
        Setting(
            "remote.log.manager.follower.thread.pool.size", .int, "2", in: .atLeast(1),
            update: .clusterWide,
            "No effect. Number of threads that read a leader's progress in followers."),
        Setting(
            "remote.log.manager.task.interval.ms", .long, "30000", in: .atLeast(1),
            "Interval in milliseconds at which the broker looks for segments to copy or to delete."
        ),
        Setting(
            "remote.log.manager.task.retry.backoff.ms", .long, "500", in: .atLeast(1),
            "Time in milliseconds before the first retry of a task for the object store."
        ),
        Setting(
            "remote.log.manager.task.retry.backoff.max.ms", .long, "30000", in: .atLeast(1),
            "Maximum time in milliseconds between retries of a task for the object store."
        ),
        Setting(
            "remote.log.manager.task.retry.jitter", .double, "0.2", in: .fraction(0...0.5),
            "No effect. Random share of the time between retries."),
        Setting(
            "remote.log.reader.threads", .int, "10", in: .atLeast(1), update: .clusterWide,
            "Number of threads that read from the object store."),
        Setting(
            "remote.log.reader.max.pending.tasks", .int, "100", in: .atLeast(1),
            "No effect. Maximum number of reads that wait for the object store."),
        Setting(
            "log.local.retention.ms", .long, "-2", in: .atLeast(-2), update: .clusterWide,
            "Time in milliseconds after which segments in the object store are deleted from the disk. -2 means log.retention.ms."
        ),
        Setting(
            "log.local.retention.bytes", .long, "-2", in: .atLeast(-2), update: .clusterWide,
            "Size in bytes of a partition above which segments in the object store are deleted from the disk. -2 means log.retention.bytes."
        ),
        Setting(
            "log.remote.copy.lag.ms", .long, "0", in: .atLeast(-1), update: .clusterWide,
            "No effect. The broker copies a segment as soon as it is closed."),
        Setting(
            "log.remote.copy.lag.bytes", .long, "-1", in: .atLeast(-1), update: .clusterWide,
            "No effect. The broker copies a segment as soon as it is closed."),
        Setting(
            "remote.log.manager.copy.max.bytes.per.second", .long, "9223372036854775807",
            in: .atLeast(1), update: .clusterWide,
            "Maximum rate in bytes per second at which the broker copies segments to the object store."
        ),
        Setting(
            "remote.log.manager.copy.quota.window.num", .int, "11", in: .atLeast(1),
            "No effect. Number of windows over which the broker measures copies to the object store."
        ),
        Setting(
            "remote.log.manager.copy.quota.window.size.seconds", .int, "1", in: .atLeast(1),
            "No effect. Length in seconds of a window for copies to the object store."),
        Setting(
            "remote.log.manager.fetch.max.bytes.per.second", .long, "9223372036854775807",
            in: .atLeast(1), update: .clusterWide,
            "Maximum rate in bytes per second at which the broker reads from the object store."
        ),
        Setting(
            "remote.log.manager.fetch.quota.window.num", .int, "11", in: .atLeast(1),
            "No effect. Number of windows over which the broker measures reads from the object store."
        ),
        Setting(
            "remote.log.manager.fetch.quota.window.size.seconds", .int, "1", in: .atLeast(1),
            "No effect. Length in seconds of a window for reads from the object store."),
        Setting(
            "remote.fetch.max.wait.ms", .int, "500", in: .atLeast(1), update: .clusterWide,
            "Maximum time in milliseconds that a fetch waits for the object store."),
        Setting(
            "remote.list.offsets.request.timeout.ms", .long, "30000", in: .atLeast(1),
            update: .clusterWide,
            "Timeout in milliseconds of searches for offsets in the object store."),
    ]
}
