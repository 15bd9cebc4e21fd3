/// How followers fetch, when they are out of sync, and when leaders change.
package struct ReplicationConfiguration: Sendable, Equatable {
    /// A follower that was behind for longer leaves the in-sync set.
    package var maxLagMs: Int64
    /// A follower is late when a record waits so long for it; 0 if no follower leaves for that.
    package var slowMs: Int64
    /// The timeout of a fetch, in addition to ``fetchWaitMs``.
    package var socketTimeoutMs: Int64
    package var fetchMaxBytes: Int32
    /// So long a leader waits for records before it answers.
    package var fetchWaitMs: Int32
    /// The longest pause after a failed fetch.
    package var fetchBackoffMs: Int64
    package var fetchResponseMaxBytes: Int32
    /// `strom.replica.catch.up.bytes`.
    package var catchUpBytes: Int
    /// The number of connections to each leader.
    package var fetchers: Int
    /// Whether leadership returns to the preferred replicas by itself.
    package var returnsLeaders: Bool
    package var leaderCheckIntervalMs: Int64
    package var uncleanElectionIntervalMs: Int64
    /// The most bytes a second that go to throttled replicas, and come to them.
    package var leaderThrottledRate: Int64
    package var followerThrottledRate: Int64
    /// The most bytes a second that move between the data directories of a broker.
    package var moveBytesPerSecond: Int64
    /// Whether consumers read from a replica in their own rack (KIP-392).
    package var prefersSameRack: Bool

    init(_ values: SettingValues) {
        maxLagMs = values.number("replica.lag.time.max.ms")
        slowMs = values.number("strom.replica.slow.ms")
        socketTimeoutMs = values.number("replica.socket.timeout.ms")
        fetchMaxBytes = values.number("replica.fetch.max.bytes")
        fetchWaitMs = values.number("replica.fetch.wait.max.ms")
        fetchBackoffMs = values.number("replica.fetch.backoff.ms")
        fetchResponseMaxBytes = values.number("replica.fetch.response.max.bytes")
        catchUpBytes = values.number("strom.replica.catch.up.bytes")
        fetchers = values.number("num.replica.fetchers")
        returnsLeaders = values.flag("auto.leader.rebalance.enable")
        let seconds: Int64 = values.number("leader.imbalance.check.interval.seconds")
        leaderCheckIntervalMs = min(seconds, .max / 1000) * 1000
        uncleanElectionIntervalMs = values.number("unclean.leader.election.interval.ms")
        leaderThrottledRate = values.number("leader.replication.throttled.rate")
        moveBytesPerSecond = values.number("replica.alter.log.dirs.io.max.bytes.per.second")
        followerThrottledRate = values.number("follower.replication.throttled.rate")
        prefersSameRack =
            values.text("replica.selector.class")?.hasSuffix("RackAwareReplicaSelector") ?? false
    }
}
