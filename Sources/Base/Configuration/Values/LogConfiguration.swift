/// How the broker looks after its logs.
package struct LogConfiguration: Sendable, Equatable {
    package var retentionCheckIntervalMs: Int64
    /// How often retention and compaction also look at the topics with short limits; nil except with `--testing`.
    package var quickCheckIntervalMs: Int64?
    /// After so long without a controller that knows of a failed data directory, the broker stops.
    package var directoryFailureTimeoutMs: Int64
    package var initialTaskDelayMs: Int64
    package var checkpointIntervalMs: Int64
    /// For each data directory, as are ``syncThreads``.
    package var recoveryThreads: Int
    package var syncThreads: Int
    /// The size of each data directory's journal; 0 for none.
    package var journalBytes: Int

    init(_ values: SettingValues) {
        directoryFailureTimeoutMs = values.number("log.dir.failure.timeout.ms")
        retentionCheckIntervalMs = values.number("log.retention.check.interval.ms")
        initialTaskDelayMs = values.number("log.initial.task.delay.ms")
        checkpointIntervalMs = values.number("replica.high.watermark.checkpoint.interval.ms")
        recoveryThreads = values.number("num.recovery.threads.per.data.dir")
        syncThreads = values.number("strom.sync.threads")
        journalBytes = values.number("strom.journal.bytes")
    }
}
