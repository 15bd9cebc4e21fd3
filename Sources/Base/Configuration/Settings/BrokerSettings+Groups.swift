extension BrokerSettings {
    /// The pauses between two assignments of a group, and their bounds (KIP-1263).
    static let assignmentIntervals: [Setting] = ["consumer", "share", "streams"].flatMap { kind in
        let summary: String = "No effect. The broker computes each assignment at once."
        return [
            Setting(
                "group.\(kind).assignment.interval.ms", .int, "1000", in: .atLeast(0),
                update: .clusterWide, summary),
            Setting(
                "group.\(kind).min.assignment.interval.ms", .int, "0", in: .atLeast(0), summary),
            Setting(
                "group.\(kind).max.assignment.interval.ms", .int, "15000", in: .atLeast(0), summary),
        ]
    }

    /// Groups and committed offsets.
    static let groups: [Setting] = [
        Setting(
            "group.coordinator.rebalance.protocols", .list, "classic,consumer,streams",
            in: .listOf(["classic", "consumer", "streams", "share"]),
            "Group protocols that the broker supports. The list must contain classic."
        ),
        Setting(
            "group.coordinator.threads", .int, "4", in: .atLeast(1),
            "No effect. The event loops serve groups."),
        Setting(
            "group.coordinator.background.threads", .int, "2", in: .atLeast(1),
            "No effect. The event loops serve groups."),
        Setting(
            "group.coordinator.cached.buffer.max.bytes", .int, "1048588", in: .atLeast(524_288),
            update: .clusterWide, "No effect. The coordinator keeps no buffer for its records."),
        Setting(
            "group.coordinator.append.linger.ms", .int, "-1", in: .atLeast(-1),
            "No effect. The broker writes records of several groups together without a delay."),
        Setting(
            "offsets.commit.timeout.ms", .int, "5000", in: .atLeast(1),
            "Maximum time in milliseconds that a commit of offsets waits until it is on the disk."),
        Setting(
            "offsets.load.buffer.size", .int, "5242880", in: .atLeast(1),
            "No effect. The broker reads committed offsets in pieces of 1 MiB."),
        Setting(
            "offsets.topic.replication.factor", .short, "3", in: .atLeast(1),
            "Number of replicas of the topic for committed offsets. The broker creates fewer if there are fewer brokers."
        ),
        Setting(
            "offsets.topic.num.partitions", .int, "50", in: .between(1, maxPartitionsAtOnce),
            "Number of partitions of the topic for committed offsets."),
        Setting(
            "offsets.topic.segment.bytes", .int, "104857600", in: .atLeast(1048576),
            "Maximum size in bytes of a segment of the topic for committed offsets."),
        Setting(
            "offsets.topic.compression.codec", .int, "0",
            "No effect. The broker does not compress committed offsets."),
        Setting(
            "offset.metadata.max.bytes", .int, "4096",
            "Maximum length of the text that a client can commit with an offset. Like Kafka, Strom counts UTF-16 units and not bytes."
        ),
        Setting(
            "offsets.retention.minutes", .int, "10080", in: .atLeast(1),
            "Time in minutes after which the offsets of an empty group are deleted."),
        Setting(
            "offsets.retention.check.interval.ms", .long, "600000", in: .atLeast(1),
            "Interval in milliseconds at which the broker looks for offsets to delete."),
        Setting(
            "group.min.session.timeout.ms", .int, "6000",
            "Minimum session timeout in milliseconds of members of classic groups."),
        Setting(
            "group.max.session.timeout.ms", .int, "1800000",
            "Maximum session timeout in milliseconds of members of classic groups."),
        Setting(
            "group.initial.rebalance.delay.ms", .int, "3000",
            "Time in milliseconds that the first rebalance of an empty group waits for more members."
        ),
        Setting(
            "group.max.size", .int, "2147483647", in: .atLeast(1),
            "Maximum number of members of a classic group."),
        Setting(
            "group.consumer.session.timeout.ms", .int, "45000", in: .atLeast(1),
            "Time in milliseconds without a heartbeat after which the broker removes a member from a consumer group."
        ),
        Setting(
            "group.consumer.min.session.timeout.ms", .int, "45000", in: .atLeast(1),
            "Minimum value of consumer.session.timeout.ms of a group."),
        Setting(
            "group.consumer.max.session.timeout.ms", .int, "60000", in: .atLeast(1),
            "Maximum value of consumer.session.timeout.ms of a group."),
        Setting(
            "group.consumer.heartbeat.interval.ms", .int, "5000", in: .atLeast(1),
            "Interval in milliseconds between heartbeats of members of consumer groups."),
        Setting(
            "group.consumer.min.heartbeat.interval.ms", .int, "5000", in: .atLeast(1),
            "Minimum value of consumer.heartbeat.interval.ms of a group."),
        Setting(
            "group.consumer.max.heartbeat.interval.ms", .int, "15000", in: .atLeast(1),
            "Maximum value of consumer.heartbeat.interval.ms of a group."),
        Setting(
            "group.consumer.max.size", .int, "2147483647", in: .atLeast(1),
            "Maximum number of members of a consumer group."),
        Setting(
            "group.consumer.assignors", .list, "uniform,range", in: .nonEmptyList,
            "Assignors of consumer groups: uniform, range. The first one is the default."),
        Setting(
            "group.consumer.migration.policy", .string, "bidirectional",
            in: .oneOfAnyCase(["disabled", "downgrade", "upgrade", "bidirectional"]),
            "Direction in which groups can change between the classic and the consumer protocol."
        ),
        Setting(
            "group.consumer.regex.refresh.interval.ms", .int, "600000", in: .atLeast(10000),
            "No effect. The broker evaluates subscriptions by pattern at each heartbeat."),
        Setting(
            "group.share.session.timeout.ms", .int, "45000", in: .atLeast(1),
            "Time in milliseconds without a heartbeat after which the broker removes a member from a share group."
        ),
        Setting(
            "group.share.min.session.timeout.ms", .int, "45000", in: .atLeast(1),
            "Minimum session timeout in milliseconds of a share group."),
        Setting(
            "group.share.max.session.timeout.ms", .int, "60000", in: .atLeast(1),
            "Maximum session timeout in milliseconds of a share group."),
        Setting(
            "group.share.heartbeat.interval.ms", .int, "5000", in: .atLeast(1),
            "Interval in milliseconds between heartbeats of members of share groups."
        ),
        Setting(
            "group.share.min.heartbeat.interval.ms", .int, "5000", in: .atLeast(1),
            "Minimum heartbeat interval in milliseconds of a share group."),
        Setting(
            "group.share.max.heartbeat.interval.ms", .int, "15000", in: .atLeast(1),
            "Maximum heartbeat interval in milliseconds of a share group."),
        Setting(
            "group.share.max.size", .int, "200", in: .between(1, 1000),
            "Maximum number of members of a share group."),
        Setting(
            "group.share.assignors", .list, "simple", in: .nonEmptyList,
            "No effect. Share groups have one assignor, simple."),
        Setting(
            "group.share.initialize.retry.interval.ms", .int, "30000", in: .atLeast(1),
            "No effect. The next heartbeat repeats a failed initialization."
        ),
        Setting(
            "group.streams.session.timeout.ms", .int, "45000", in: .atLeast(1),
            "Time in milliseconds without a heartbeat after which the broker removes a member from a streams group."
        ),
        Setting(
            "group.streams.min.session.timeout.ms", .int, "45000", in: .atLeast(1),
            "Minimum session timeout in milliseconds of a streams group."),
        Setting(
            "group.streams.max.session.timeout.ms", .int, "60000", in: .atLeast(1),
            "Maximum session timeout in milliseconds of a streams group."),
        Setting(
            "group.streams.heartbeat.interval.ms", .int, "5000", in: .atLeast(1),
            "Interval in milliseconds between heartbeats of members of streams groups."
        ),
        Setting(
            "group.streams.min.heartbeat.interval.ms", .int, "5000", in: .atLeast(1),
            "Minimum heartbeat interval in milliseconds of a streams group."),
        Setting(
            "group.streams.max.heartbeat.interval.ms", .int, "15000", in: .atLeast(1),
            "Maximum heartbeat interval in milliseconds of a streams group."),
        Setting(
            "group.streams.max.size", .int, "2147483647", in: .atLeast(1),
            "Maximum number of members of a streams group."),
        Setting(
            "group.streams.num.standby.replicas", .int, "0", in: .atLeast(0),
            "Number of standby replicas of each task of a streams group."),
        Setting(
            "group.streams.max.standby.replicas", .int, "2", in: .atLeast(0),
            "Maximum number of standby replicas that a streams group can set."),
        Setting(
            "group.streams.assignors", .list, StreamsConfiguration.assignor, in: .nonEmptyList,
            "No effect. Streams groups have one assignor, sticky."),
        Setting(
            "group.streams.rack.aware.assignment.tags", .list, "", in: .distinct,
            "Client tags that members of streams groups should have. A member that lacks one is warned."
        ),
        Setting(
            "group.streams.topology.description.plugin.class", .class, nil,
            "No effect. Java class that stores the descriptions of topologies."),
        Setting(
            "group.streams.initial.rebalance.delay.ms", .int, "3000", in: .atLeast(0),
            "Time in milliseconds that the first rebalance of a streams group waits for more members."
        ),
    ]
}
