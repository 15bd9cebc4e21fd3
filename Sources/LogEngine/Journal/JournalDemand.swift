import Syscalls

/// Measures whether the logs of a data directory need their journal.
struct JournalDemand: Sendable {
    /// The small syncs of this second that were of another log than the one before.
    private var syncs = 0
    private var lastLog: ObjectIdentifier?
    private var secondEnds: Instant?
    /// The bytes that the journal had got when this second began.
    private var bytes: Int64 = 0
    private var writes: Int64 = 0
    private var writtenAt: Instant?
    /// Whether nothing was written to the journal for a while.
    private(set) var isIdle = false
    /// Whether nothing was written to it between the last two ticks.
    private(set) var hasPaused = false
    /// Whether it got so few bytes in the last second that latency matters more than throughput.
    private(set) var isLight: Bool = false

    /// The journal counts as idle after this long without a write, and then has its segments synced.
    private static let idleMs: Int64 = 5000
    /// Small write-backs of this many bytes in a second take about a hundredth of a core.
    private static let maxLightBytes: Int64 = 8 << 20

    /// Counts a small sync.
    ///
    /// - Returns: how many there were in this second that one sync might have served.
    mutating func countSync(of log: ObjectIdentifier) -> Int {
        if log != lastLog {
            syncs = syncs + 1
            lastLog = log
        }
        return syncs
    }

    /// Advances the clock; `writes` and `bytes` count all that the journal has got so far.
    mutating func tick(now: Instant, writes: Int64, bytes: Int64) {
        if secondEnds.map({ $0 <= now }) ?? true {
            syncs = 0
            isLight = (1...Self.maxLightBytes).contains(bytes - self.bytes)
            self.bytes = bytes
            secondEnds = now.advanced(byMilliseconds: 1000)
        }
        hasPaused = writes == self.writes
        if !hasPaused {
            self.writes = writes
            writtenAt = now
        }
        isIdle = writtenAt.map { now.milliseconds(since: $0) >= Self.idleMs } ?? false
    }
}
