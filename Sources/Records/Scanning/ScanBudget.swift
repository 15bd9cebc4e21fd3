import Syscalls

/// What one page may take, and what it has taken.
package final class ScanBudget {
    private let maxBytes: Int64
    private let timeoutMs: Int64
    private let begin: Instant = .now()
    let isAbandoned: () -> Bool
    package private(set) var records: Int64 = 0
    /// Of keys and values, after decompression.
    package private(set) var bytes: Int64 = 0
    /// Whether the time was up, or the reader had left, at the last look at the clock.
    private(set) var isLate: Bool = false
    private var nextLook: Int64 = 0

    /// How long a page that has got nowhere may go on after its time.
    private static var graceMs: Int64 { 5000 }

    package init(maxBytes: Int64, timeoutMs: Int64, isAbandoned: @escaping () -> Bool) {
        (self.maxBytes, self.timeoutMs, self.isAbandoned) = (maxBytes, timeoutMs, isAbandoned)
    }

    package var elapsedMs: Int64 { Instant.now().milliseconds(since: begin) }

    var isSpent: Bool { isLate || bytes >= maxBytes }

    var isOverdue: Bool { elapsedMs >= timeoutMs + Self.graceMs || isAbandoned() }

    func countRecord(of byteCount: Int) {
        records += 1
        bytes += Int64(byteCount)
        if records % 16 == 0 || bytes >= nextLook { lookAtClock() }
    }

    func lookAtClock() {
        nextLook = bytes + 16384
        isLate = elapsedMs >= timeoutMs || isAbandoned()
    }
}
