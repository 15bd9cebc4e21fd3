import ClusterMetadata
import Syscalls

/// Tracks the partitions for which the controller needs a report from this broker, and when the next one is due.
///
/// A report can be lost, or the controller can change, so reports are repeated until a metadata image shows that the
/// partition is settled. This type only keeps the state; it sends nothing.
struct UndecidedPartitions: Sendable {
    /// Replicated partitions without a leader; the controller needs the state of their logs to elect one.
    private(set) var leaderless: Set<PartitionKey> = []
    /// Partitions led here that have former members or are recovering; this broker must confirm their in-sync sets.
    private(set) var unconfirmed: Set<PartitionKey> = []
    /// Partitions for which this follower refuses a truncation that would remove committed records.
    private(set) var refusals: [PartitionKey: (leader: Int32, report: LogReport)] = [:]
    /// Partitions whose local log has a newer epoch than the one in which this broker is asked to lead.
    private(set) var ahead: [PartitionKey: LogReport] = [:]
    private var hasNewUnconfirmed = false
    /// When the reports are repeated, for a controller that has not got them; nil for at once.
    private var nextReport: Instant?
    private var isReporting = false

    /// The pause between two reports, which are repeated while a partition is undecided.
    private static let repetitionMs: Int64 = 500

    /// Follows a partition of a new image.
    mutating func note(_ partition: PartitionImage, as key: PartitionKey, on node: Int32) {
        if !partition.hasLeader, partition.replicas.count > 1 {
            leaderless.insert(key)
            nextReport = nil
        } else if !leaderless.isEmpty {
            leaderless.remove(key)
        }
        let isRecovering = partition.leaderRecoveryState == PartitionImage.isRecovering
        if partition.leader == node, isRecovering || !partition.formerMembers.isEmpty {
            unconfirmed.insert(key)
            hasNewUnconfirmed = true
        } else if !unconfirmed.isEmpty {
            unconfirmed.remove(key)
        }
        if !ahead.isEmpty { ahead[key] = nil }
        if !refusals.isEmpty, refusals[key]?.report.leaderEpoch != partition.leaderEpoch {
            refusals[key] = nil
        }
    }

    /// Forgets a partition that this broker holds no more.
    mutating func forget(_ key: PartitionKey) {
        leaderless.remove(key)
        unconfirmed.remove(key)
        refusals[key] = nil
        ahead[key] = nil
    }

    /// All unconfirmed partitions if one was noted since the last call, or if `again` is set; otherwise none.
    mutating func takeUnconfirmed(again: Bool) -> Set<PartitionKey> {
        defer { hasNewUnconfirmed = false }
        return again || hasNewUnconfirmed ? unconfirmed : []
    }

    // MARK: Reports

    /// Notes that a replica refuses a truncation.
    ///
    /// - Returns: whether this is new.
    mutating func note(refusal: LogReport, of leader: Int32) -> Bool {
        guard refusals[refusal.partition]?.report != refusal else { return false }
        refusals[refusal.partition] = (leader, refusal)
        nextReport = nil
        return true
    }

    /// Notes that a log has a newer epoch than the one in which it is to lead.
    mutating func note(ahead report: LogReport) {
        forget(report.partition)
        ahead[report.partition] = report
        nextReport = nil
    }

    /// Whether there is anything to report.
    var hasReports: Bool { !leaderless.isEmpty || !refusals.isEmpty || !ahead.isEmpty }

    /// Begins a request if one is due; one is under way at a time.
    mutating func beginReport(at now: Instant) -> Bool {
        guard hasReports, !isReporting, nextReport ?? now <= now else { return false }
        nextReport = now.advanced(byMilliseconds: Self.repetitionMs)
        isReporting = true
        return true
    }

    mutating func endReport() { isReporting = false }
}
