import LogEngine
import Syscalls

/// What keeps a data directory from storing records.
package enum DiskFault: String, Sendable, CaseIterable {
    /// A write has found no room, and no probe has found any since.
    case full
    /// A call has not returned for five seconds.
    case hanging
    /// The disk has refused a log with an error.
    case failed
}

/// Whether a data directory is full or hangs, and when its replicas may be in sync again.
struct DirectoryHealth: Sendable {
    private var isFull = false
    /// For how long the oldest pending call has been observed, and how much of that its bytes do not explain.
    private var pendingMs: Int64 = 0
    private var overdueMs: Int64 = 0
    private var observedAt: Instant?
    /// When the last fault has ended.
    private var recoveredAt: Instant?
    /// For how long after that its replicas stay out of in-sync sets.
    private var probationMs = shortestProbationMs

    /// A call that takes so long makes the directory doubtful.
    private static let slowMs: Int64 = 2000
    /// A longer time between two observations is a pause of the process, and no fault of the disk.
    private static let longestStepMs: Int64 = 2500
    private static let shortestProbationMs: Int64 = 2000
    private static let longestProbationMs: Int64 = 30_000
    /// A fault that returns within this time doubles the probation.
    private static let relapseMs: Int64 = 120_000

    /// Why it cannot store records; nil if it can.
    var fault: DiskFault? {
        if overdueMs >= PendingCalls.longestMs { return .hanging }
        return isFull ? .full : nil
    }

    /// Whether it should not take over from another one: it is slow, or had a fault a moment ago.
    ///
    /// Disks that stall together neither reach the limit nor return at the same moment.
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
        let stepMs = min(now.milliseconds(since: last), Self.longestStepMs)
        pendingMs = calls.turn() ? 0 : pendingMs + stepMs
        // More bytes that join a hanging call do not excuse it.
        let overdue = pendingMs == 0 ? 0 : max(overdueMs, pendingMs - calls.writingMs)
        change(at: now) { $0.overdueMs = overdue }
    }

    /// Notes that a write has found no room, or a probe has found some.
    mutating func note(isFull: Bool, at now: Instant) { change(at: now) { $0.isFull = isFull } }

    private mutating func change(at now: Instant, _ body: (inout Self) -> Void) {
        let hadFault = fault != nil
        body(&self)
        guard hadFault != (fault != nil) else { return }
        if hadFault {
            recoveredAt = now
        } else if !hasRecovered(within: Self.relapseMs, of: now) {
            probationMs = Self.shortestProbationMs
        } else if !isOnProbation(at: now) {
            probationMs = min(2 * probationMs, Self.longestProbationMs)
        }
    }
}
