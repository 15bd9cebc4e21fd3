package import Configuration

/// What a broker was told about groups and their offsets.
package struct GroupConfiguration: Sendable {
    package var classic = ClassicGroup.Settings()
    package var consumer = ConsumerGroup.Settings()
    /// How long a new coordinator waits for the first heartbeat of a member of a share group.
    var shareSessionTimeoutMs: Int64 = 45_000
    var streams: StreamsConfiguration = StreamsConfiguration()
    package var offsetMetadataMaxBytes = 4096
    package var offsetsRetentionMs: Int64 = 604_800_000
    package var allowsUpgrade = true

    package init() {}

    /// With `group.initial.rebalance.delay.ms=0` the first rebalance still ends only when nobody has joined
    /// for so long, so that consumers that start together share the first generation.
    ///
    /// A consumer that comes later has to wait for the next heartbeat of the others, usually 3 s. Kafka
    /// gathers those whose requests are in its queue.
    private static let gatheringMs: Int64 = 50
    /// The first rebalance waits for more members at most this long, even if they keep joining.
    private static let maxGatheringMs: Int64 = 1000

    /// The settings that a broker was given.
    package init(_ configuration: BrokerConfiguration) {
        classic.minSessionTimeoutMs = configuration.groups.minSessionTimeoutMs
        classic.maxSessionTimeoutMs = configuration.groups.maxSessionTimeoutMs
        classic.initialRebalanceDelayMs = max(configuration.groups.initialRebalanceDelayMs, 0)
        if configuration.groups.initialRebalanceDelayMs == 0 {
            classic.initialRebalanceDelayMs = Self.gatheringMs
            classic.initialRebalanceLimitMs = Self.maxGatheringMs
        }
        classic.maxSize = configuration.groups.maxSize
        let policy = configuration.groups.consumerMigrationPolicy
        allowsUpgrade = policy == "upgrade" || policy == "bidirectional"
        consumer.allowsDowngrade = policy == "downgrade" || policy == "bidirectional"
        consumer.sessionTimeoutMs = configuration.groups.consumerSessionTimeoutMs
        consumer.heartbeatIntervalMs = Int32(
            clamping: configuration.groups.consumerHeartbeatIntervalMs)
        consumer.maxSize = configuration.groups.consumerMaxSize
        consumer.assignors = configuration.groups.consumerAssignors.compactMap {
            PartitionAssignor(rawValue: $0)
        }
        shareSessionTimeoutMs = configuration.shares.sessionTimeoutMs
        streams = configuration.groups.streams
        offsetMetadataMaxBytes = configuration.offsets.maxMetadataLength
        offsetsRetentionMs = configuration.offsets.retentionMinutes * 60_000
    }
}
