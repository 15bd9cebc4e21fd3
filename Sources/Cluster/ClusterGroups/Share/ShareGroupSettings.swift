package import ClusterMetadata
package import Configuration

/// What holds for a share group: the broker's settings, and the group's own where it has any.
package struct ShareGroupSettings: Sendable, Equatable {
    package var sessionTimeoutMs: Int64
    package var heartbeatIntervalMs: Int32
    package var maxSize: Int
    package var recordLockDurationMs: Int64
    package var deliveryCountLimit: Int16
    package var partitionMaxRecordLocks: Int
    package var allowsRenewal: Bool
    package var offsetReset: ShareOffsetReset
    package var readsCommitted: Bool
    /// Nil if the group has none.
    package var deadLetterTopic: String?
    package var copiesDeadLetters: Bool
    package var retryBackoffMs: Int64
    package var retryBackoffMaxMs: Int64

    package init(of groupID: String, in image: MetadataImage, _ broker: BrokerConfiguration) {
        self.init(broker.shares, own: image.overrides(ofGroup: groupID, within: broker))
    }

    package init(_ broker: ShareConfiguration, own: [String: String] = [:]) {
        func number(_ name: String) -> Int64? { own[name].flatMap { Int64($0) } }
        sessionTimeoutMs = number("share.session.timeout.ms") ?? broker.sessionTimeoutMs
        heartbeatIntervalMs =
            number("share.heartbeat.interval.ms").map { Int32(clamping: $0) }
            ?? broker.heartbeatIntervalMs
        maxSize = broker.maxSize
        recordLockDurationMs =
            number("share.record.lock.duration.ms") ?? broker.recordLockDurationMs
        deliveryCountLimit =
            number("share.delivery.count.limit").map { Int16(clamping: $0) }
            ?? broker.deliveryCountLimit
        partitionMaxRecordLocks =
            number("share.partition.max.record.locks").map { Int($0) }
            ?? broker.partitionMaxRecordLocks
        allowsRenewal = own[GroupSettings.allowsRenewal]?.lowercased() != "false"
        offsetReset = own["share.auto.offset.reset"].flatMap { ShareOffsetReset($0) } ?? .latest
        readsCommitted = own["share.isolation.level"] == "read_committed"
        deadLetterTopic = own[GroupSettings.deadLetterTopic].flatMap { $0.isEmpty ? nil : $0 }
        copiesDeadLetters = own["errors.deadletterqueue.copy.record.enable"]?.lowercased() == "true"
        retryBackoffMs = number("strom.share.retry.backoff.ms") ?? 0
        retryBackoffMaxMs = number("strom.share.retry.backoff.max.ms") ?? 60_000
    }
}

extension MetadataImage {
    /// The settings that a group of any kind has of its own, within the bounds of a broker.
    package func overrides(ofGroup id: String, within broker: BrokerConfiguration) -> [String:
        String]
    {
        GroupSettings.clamp(overrides(of: ConfigResource(.group, id)), broker: broker.layers)
    }

    /// Whether the cluster has finalized share groups; nothing of them is written before.
    package var hasShareGroups: Bool { features[SupportedFeature.shareVersion, default: 0] >= 1 }
}
