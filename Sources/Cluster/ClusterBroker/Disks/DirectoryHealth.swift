import LogEngine
import Syscalls

/// What keeps a data directory from storing records.
package enum DiskFault: String, Sendable, CaseIterable {
    /// A write has failed for lack of space, and no probe has found free space since.
    case full
    /// A call has not returned for five seconds.
    case hanging
    /// The disk has refused a log with an error.
    case failed
}

/// Whether a data directory is full or hangs, and when its replicas may be in sync again.
///
/// After a fault the replicas stay out of in-sync sets for a probation. It doubles with each relapse, so that a disk
/// that keeps failing does not keep stalling producers.
struct DirectoryHealth: Sendable {
    private var isFull = false
    /// How long the oldest pending disk call has been observed, and the part beyond the time allowed for its bytes.
    private var pendingMs: Int64 = 0
    private var overdueMs: Int64 = 0
    private var observedAt: Instant?
    /// When the last fault has ended.
    private var recoveredAt: Instant?
    /// For how long after that its replicas stay out of in-sync sets.
    private var probationMs = minProbationMs

    /// A call that takes so long makes the directory doubtful.
    private static let slowMs: Int64 = 2000
    /// A longer time between two observations is a pause of the process, and no fault of the disk.
    private static let maxStepMs: Int64 = 2500
    /// The probation after a first fault, which is short because most faults do not return.
    private static let minProbationMs: Int64 = 2000
    /// Bounds how long a recovered disk stays unused.
    private static let maxProbationMs: Int64 = 30_000
    /// A fault that returns within this time doubles the probation.
    private static let relapseMs: Int64 = 120_000

    /// Why it cannot store records; nil if it can.
    var fault: DiskFault? {
        if overdueMs >= PendingCalls.maxCallMs { return .hanging }
        return isFull ? .full : nil
    }

    /// Whether its replicas should not take over leaderships: the disk is slow, or has only just recovered.
    ///
    /// Disks that stall together are not declared hanging, and do not recover, at exactly the same moment. Without this
    /// margin, leaderships would move to a disk with the same problem.
    func isDoubtful(at now: Instant) -> Bool {
        overdueMs >= Self.slowMs || hasRecovered(within: Self.slowMs, of: now)
    }

    /// Whether it works again, but not for long enough to join in-sync sets.
    func isOnProbation(at now: Instant) -> Bool { hasRecovered(within: probationMs, of: now) }

    private func hasRecovered(within milliseconds: Int64, of now: Instant) -> Bool {
        recoveredAt.map { now.milliseconds(since: $0) < milliseconds } ?? false
    }

    /// Looks at the pending calls of its disk.
    mutating func observe(_ calls: PendingCalls, at now: Instant) {
        let last = observedAt ?? now
        guard now >= last else { return }
        observedAt = now
        let stepMs = min(now.milliseconds(since: last), Self.maxStepMs)
        pendingMs = calls.turn() ? 0 : pendingMs + stepMs
        // `overdueMs` never shrinks while a call is pending, even if later writes raise the time allowed.
        let overdue = pendingMs == 0 ? 0 : max(overdueMs, pendingMs - calls.writingMs)
        change(at: now) { $0.overdueMs = overdue }
    }

    /// Records that a write has failed for lack of space, or that a probe has found free space.
    mutating func note(isFull: Bool, at now: Instant) { change(at: now) { $0.isFull = isFull } }

    private mutating func change(at now: Instant, _ body: (inout Self) -> Void) {
        let hadFault = fault != nil
        body(&self)
        guard hadFault != (fault != nil) else { return }
        if hadFault {
            recoveredAt = now
        } else if !hasRecovered(within: Self.relapseMs, of: now) {
            probationMs = Self.minProbationMs
        } else if !isOnProbation(at: now) {
            probationMs = min(2 * probationMs, Self.maxProbationMs)
        }
    }
}
