import Syscalls

/// The limits of time and bytes for one page, and how much of them it has used.
package final class ScanBudget {
    private let maxBytes: Int64
    private let timeoutMs: Int64
    private let begin: Instant = .now()
    let isAbandoned: () -> Bool
    package private(set) var records: Int64 = 0
    /// The size of the keys and values examined, after decompression, without those that a mask applies to.
    package private(set) var bytes: Int64 = 0
    /// Whether the time was up, or the client had left, when the clock was last read.
    private(set) var isLate: Bool = false
    private var uncheckedBytes: Int = 0

    /// How long a page may run past its timeout if its cursor has not moved yet.
    private static var graceMs: Int64 { 5000 }

    package init(maxBytes: Int64, timeoutMs: Int64, isAbandoned: @escaping () -> Bool) {
        self.maxBytes = maxBytes
        self.timeoutMs = timeoutMs
        self.isAbandoned = isAbandoned
    }

    package var elapsedMs: Int64 { Instant.now().milliseconds(since: begin) }

    var isSpent: Bool { isLate || bytes >= maxBytes }

    var isOverdue: Bool { elapsedMs >= timeoutMs + Self.graceMs || isAbandoned() }

    /// Counts an examined record; it reads the clock only every 16 records or 16 KiB, to keep that cost small.
    func countRecord(of byteCount: Int, open: Int) {
        records += 1
        bytes += Int64(open)
        uncheckedBytes += byteCount
        if records % 16 == 0 || uncheckedBytes >= 16384 { checkClock() }
    }

    func checkClock() {
        uncheckedBytes = 0
        isLate = elapsedMs >= timeoutMs || isAbandoned()
    }
}
