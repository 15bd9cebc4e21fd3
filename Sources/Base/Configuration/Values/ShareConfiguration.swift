/// Share groups, and the topic that holds their state.
package struct ShareConfiguration: Sendable, Equatable {
    package var sessionTimeoutMs: Int64
    package var heartbeatIntervalMs: Int32
    package var maxSize: Int
    package var recordLockDurationMs: Int64
    package var deliveryCountLimit: Int16
    package var partitionMaxRecordLocks: Int
    package var maxShareSessions: Int
    package var deadLetterPrefix: String
    package var createsDeadLetterTopics: Bool
    package var partitionCount: Int
    package var replicationFactor: Int
    package var minInsyncReplicas: Int
    package var segmentBytes: Int
    package var updatesPerSnapshot: Int
    package var writeTimeoutMs: Int64
    package var pruneIntervalMs: Int64
    package var coldSnapshotIntervalMs: Int64

    init(_ values: SettingValues) {
        sessionTimeoutMs = values.number("group.share.session.timeout.ms")
        heartbeatIntervalMs = values.number("group.share.heartbeat.interval.ms")
        maxSize = values.number("group.share.max.size")
        recordLockDurationMs = values.number("group.share.record.lock.duration.ms")
        deliveryCountLimit = values.number("group.share.delivery.count.limit")
        partitionMaxRecordLocks = values.number("group.share.partition.max.record.locks")
        maxShareSessions = values.number("group.share.max.share.sessions")
        deadLetterPrefix = values.text("errors.deadletterqueue.topic.name.prefix") ?? ""
        createsDeadLetterTopics = values.flag("errors.deadletterqueue.auto.create.topics.enable")
        partitionCount = values.number("share.coordinator.state.topic.num.partitions")
        replicationFactor = values.number("share.coordinator.state.topic.replication.factor")
        minInsyncReplicas = values.number("share.coordinator.state.topic.min.isr")
        segmentBytes = values.number("share.coordinator.state.topic.segment.bytes")
        updatesPerSnapshot = values.number("share.coordinator.snapshot.update.records.per.snapshot")
        writeTimeoutMs = values.number("share.coordinator.write.timeout.ms")
        pruneIntervalMs = values.number("share.coordinator.state.topic.prune.interval.ms")
        coldSnapshotIntervalMs = values.number(
            "share.coordinator.cold.partition.snapshot.interval.ms")
    }
}
