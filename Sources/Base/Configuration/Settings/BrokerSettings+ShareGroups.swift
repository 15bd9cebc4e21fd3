extension BrokerSettings {
    /// Share groups.
    static let shareGroups: [Setting] = [
        Setting(
            "group.share.enable", .boolean, "false",
            "No effect. The feature share.version turns share groups on."),
        Setting(
            "group.share.delivery.count.limit", .int, "5", in: .between(2, 10),
            "Maximum number of times that the broker delivers a record to a share group."
        ),
        Setting(
            "group.share.min.delivery.count.limit", .int, "2", in: .between(2, 5),
            "Minimum limit of deliveries that a share group can set."),
        Setting(
            "group.share.max.delivery.count.limit", .int, "10", in: .between(5, 25),
            "Maximum limit of deliveries that a share group can set."),
        Setting(
            "group.share.record.lock.duration.ms", .int, "30000", in: .between(1000, 3600000),
            "Time in milliseconds for which a record is locked for a member of a share group."
        ),
        Setting(
            "group.share.min.record.lock.duration.ms", .int, "15000", in: .between(1000, 30000),
            "Minimum lock duration in milliseconds that a share group can set."),
        Setting(
            "group.share.max.record.lock.duration.ms", .int, "60000", in: .between(30000, 3600000),
            "Maximum lock duration in milliseconds that a share group can set."),
        Setting(
            "group.share.partition.max.record.locks", .int, "2000", in: .between(100, 10000),
            "Maximum number of locked records of a partition."),
        Setting(
            "group.share.min.partition.max.record.locks", .int, "100", in: .between(100, 2000),
            "Minimum limit of locked records that a share group can set."),
        Setting(
            "group.share.max.partition.max.record.locks", .int, "4000", in: .between(2000, 10000),
            "Maximum limit of locked records that a share group can set."),
        Setting(
            "share.fetch.purgatory.purge.interval.requests", .int, "1000",
            "No effect. Strom has no purgatory."),
        Setting(
            "group.share.max.share.sessions", .int, "2000", in: .atLeast(1),
            "Maximum number of share sessions."),
        Setting(
            "errors.deadletterqueue.topic.name.prefix", .string, "dlq.",
            "Prefix that the dead-letter topic of a share group must have. Empty allows any name."),
        Setting(
            "errors.deadletterqueue.auto.create.topics.enable", .boolean, "false",
            "If true, the broker creates a missing dead-letter topic when it has the first record for it."
        ),
        Setting(
            "group.share.persister.class.name", .string,
            "org.apache.kafka.server.share.persister.DefaultStatePersister",
            "No effect. Java class that stores the state of share groups."),
        Setting(
            "share.coordinator.state.topic.num.partitions", .int, "50", in: .atLeast(1),
            "Number of partitions of the topic for the state of share groups."),
        Setting(
            "share.coordinator.state.topic.replication.factor", .short, "3", in: .atLeast(1),
            "Number of replicas of the topic for the state of share groups."),
        Setting(
            "share.coordinator.state.topic.min.isr", .short, "2", in: .atLeast(1),
            "min.insync.replicas of the topic for the state of share groups."),
        Setting(
            "share.coordinator.state.topic.segment.bytes", .int, "104857600", in: .atLeast(1),
            "Maximum size in bytes of a segment of the topic for the state of share groups."
        ),
        Setting(
            "share.coordinator.threads", .int, "1", in: .atLeast(1),
            "No effect. The event loops serve share groups."),
        Setting(
            "share.coordinator.cached.buffer.max.bytes", .int, "1048588", in: .atLeast(524_288),
            update: .clusterWide, "No effect. The coordinator keeps no buffer for its records."),
        Setting(
            "share.coordinator.snapshot.update.records.per.snapshot", .int, "500", in: .atLeast(0),
            "Number of updates of a share group's state between two snapshots."),
        Setting(
            "share.coordinator.load.buffer.size", .int, "5242880", in: .atLeast(1),
            "No effect. The broker reads the state of share groups in pieces of 1 MiB."
        ),
        Setting(
            "share.coordinator.state.topic.compression.codec", .int, "0",
            "No effect. The broker does not compress the state of share groups."
        ),
        Setting(
            "share.coordinator.append.linger.ms", .int, "-1", in: .atLeast(-1),
            "No effect. The broker writes records of several groups together without a delay."),
        Setting(
            "share.coordinator.write.timeout.ms", .int, "5000", in: .atLeast(1),
            "Maximum time in milliseconds that a write of a share group's state waits for its replicas."
        ),
        Setting(
            "share.coordinator.state.topic.prune.interval.ms", .int, "300000", in: .atLeast(1),
            "Interval in milliseconds at which the broker deletes old records of share groups' state."
        ),
        Setting(
            "share.coordinator.cold.partition.snapshot.interval.ms", .int, "300000",
            in: .atLeast(1),
            "Time in milliseconds after which the broker writes a snapshot of a share group's state that has not changed."
        ),
    ]
}
