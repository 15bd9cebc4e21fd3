import Syscalls

/// Measures whether the logs of a data directory need their journal.
struct JournalDemand: Sendable {
    /// The small syncs of this second that were of another log than the one before.
    private var syncs = 0
    private var lastLog: ObjectIdentifier?
    private var secondEnds: Instant?
    private var writes: Int64 = 0
    private var writtenAt: Instant?
    /// Whether nothing was written to the journal for a while.
    private(set) var isIdle = false

    private static let idleMs: Int64 = 5000

    /// Counts a small sync.
    ///
    /// - Returns: how many there were in this second that one sync might have served.
    mutating func countSync(of log: ObjectIdentifier) -> Int {
        if log != lastLog { (syncs, lastLog) = (syncs + 1, log) }
        return syncs
    }

    /// Tells the time, and how often the journal was written so far.
    mutating func tick(now: Instant, writes: Int64) {
        if secondEnds.map({ $0 <= now }) ?? true {
            (syncs, secondEnds) = (0, now.advanced(byMilliseconds: 1000))
        }
        if writes != self.writes { (self.writes, writtenAt) = (writes, now) }
        isIdle = writtenAt.map { now.milliseconds(since: $0) >= Self.idleMs } ?? false
    }
}
