package import KafkaProtocol
package import LogEngine
package import Syscalls

/// The offsets that a data directory's checkpoint files record for its logs, read once at startup.
///
/// Recovery uses them to decide where to begin scanning, and which missing records count as damage. The files name
/// partitions without topic ids, so rows that may belong to a deleted log of the same name are dropped.
package struct KnownLogs: Sendable {
    /// Whether the broker was stopped in order.
    package let isClean: Bool
    /// Whether the checkpoint of log start offsets has any rows, including rows of deleted logs.
    package let hasStarts: Bool
    private var recoveryPoints: OffsetCheckpoint
    private var highWatermarks: OffsetCheckpoint
    private var logStarts: OffsetCheckpoint
    private var cleaned: OffsetCheckpoint
    /// The start offsets of an emptied directory, which only the folders that were moved out of it may take.
    private var formerStarts: OffsetCheckpoint?

    /// Reads the checkpoints; one with bad content counts as absent.
    ///
    /// Checkpoints without any log directory mean that the directory was emptied under a running broker. They are
    /// removed, so that they are not applied to new logs.
    package init(isClean: Bool, from disk: any Disk) throws(Errno) {
        self.isClean = isClean
        let names = try disk.list("").map(\.name)
        if !names.contains(where: { TopicPartition(directoryName: $0) != nil }) {
            formerStarts = try .load(.logStart, from: disk)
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

    /// Whether the checkpoints tell of a log of the partition.
    package func hasRows(of partition: TopicPartition) -> Bool {
        recoveryPoints.offsets[partition] != nil
    }

    /// Copies what another directory knows of a log that was moved here; without `trustsEnd` only where it begins.
    package mutating func takeRows(
        of partition: TopicPartition, from other: KnownLogs, trustsEnd: Bool
    ) {
        logStarts.offsets[partition] =
            (other.formerStarts ?? other.logStarts).offsets[partition]
            ?? logStarts.offsets[partition]
        guard trustsEnd else { return }
        recoveryPoints.offsets[partition] = other.recoveryPoints.offsets[partition]
        highWatermarks.offsets[partition] = other.highWatermarks.offsets[partition]
        cleaned.offsets[partition] = other.cleaned.offsets[partition]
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

    /// The history of a new log.
    package static let none = LogHistory(
        isClean: true, recoveryPoint: .zero, highWatermark: .zero, logStart: .zero,
        cleanedTo: nil)

    /// Returns the recovery plan; with `isSync`, records below the high watermark must also have survived.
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
