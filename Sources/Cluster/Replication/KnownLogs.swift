package import KafkaProtocol
package import LogEngine
package import Syscalls

/// What the checkpoints of a data directory say of its logs when a broker starts.
package struct KnownLogs: Sendable {
    /// Whether the broker was stopped in order.
    package let isClean: Bool
    /// Whether the checkpoint of starts has rows, be they of logs that were deleted.
    package let hasStarts: Bool
    private var recoveryPoints: OffsetCheckpoint
    private var highWatermarks: OffsetCheckpoint
    private var logStarts: OffsetCheckpoint
    private var cleaned: OffsetCheckpoint

    /// Reads the checkpoints; one with bad content counts as absent.
    ///
    /// Where there is no log at all, somebody has emptied the directory while a broker ran, which has written
    /// checkpoints after that. They are removed, so that they say nothing about the logs that come now.
    package init(isClean: Bool, from disk: any Disk) throws(Errno) {
        self.isClean = isClean
        let names = try disk.list("").map(\.name)
        if !names.contains(where: { TopicPartition(directoryName: $0) != nil }) {
            try Self.removeCheckpoints(among: names, from: disk)
        }
        recoveryPoints = try .load(.recoveryPoint, from: disk) ?? OffsetCheckpoint()
        highWatermarks = try .load(.highWatermark, from: disk) ?? OffsetCheckpoint()
        logStarts = try .load(.logStart, from: disk) ?? OffsetCheckpoint()
        cleaned = try .load(.cleaner, from: disk) ?? OffsetCheckpoint()
        hasStarts = !logStarts.offsets.isEmpty
        forget(deleted: Set(names.compactMap { RetiredName.stem(ofDeleted: $0) }))
    }

    private static func removeCheckpoints(
        among names: [String], from disk: any Disk
    ) throws(Errno) {
        let checkpoints = OffsetCheckpoint.Name.allCases.map(\.rawValue).filter(names.contains)
        guard !checkpoints.isEmpty else { return }
        for name in checkpoints { try disk.remove(name) }
        try disk.syncDirectory("")
    }

    /// Forgets partitions whose logs were deleted, and whose directories are not removed yet: what the
    /// checkpoints say may be of those logs, and not of ones with the same names that came after them.
    private mutating func forget(deleted stems: Set<String>) {
        guard !stems.isEmpty else { return }
        for checkpoint in [recoveryPoints, highWatermarks, logStarts, cleaned] {
            for partition in checkpoint.offsets.keys
            where stems.contains(RetiredName.stem(of: partition)) {
                forget(partition)
            }
        }
    }

    /// What is known of a partition's log.
    package func history(of partition: TopicPartition) -> LogHistory {
        LogHistory(
            isClean: isClean, recoveryPoint: recoveryPoints.offsets[partition] ?? .zero,
            highWatermark: highWatermarks.offsets[partition] ?? .zero,
            logStart: logStarts.offsets[partition] ?? .zero,
            cleanedTo: cleaned.offsets[partition])
    }

    /// Forgets a partition: what is known is of another log.
    package mutating func forget(_ partition: TopicPartition) {
        recoveryPoints.offsets[partition] = nil
        highWatermarks.offsets[partition] = nil
        logStarts.offsets[partition] = nil
        cleaned.offsets[partition] = nil
    }
}

/// What is known of a log from before it is opened.
package struct LogHistory: Sendable {
    package let isClean: Bool
    package let recoveryPoint: Offset
    package let highWatermark: Offset
    let logStart: Offset
    /// How far it was compacted; nil where that is not known.
    let cleanedTo: Offset?

    /// That of a log which begins now.
    package static let none = LogHistory(
        isClean: true, recoveryPoint: .zero, highWatermark: .zero, logStart: .zero,
        cleanedTo: nil)

    /// How the log is to be recovered: with `sync` all below the high watermark was promised too.
    ///
    /// `startIfEmpty` is where the log begins if it has no files.
    package func plan(isSync: Bool, startIfEmpty: Offset = .zero) -> RecoveryPlan {
        var plan = RecoveryPlan(
            isClean: isClean, recoveryPoint: recoveryPoint,
            promised: isSync ? max(recoveryPoint, highWatermark) : recoveryPoint,
            logStart: logStart)
        plan.startIfEmpty = startIfEmpty
        return plan
    }
}
