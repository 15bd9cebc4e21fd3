import Syscalls

/// A deadline for one operation, which reports to the user what it waits for if that takes long.
package final class Wait {
    private let begin = Instant.now()
    private var limitMs: Int64
    private let firstLimitMs: Int64
    private var nextNoticeMs = Wait.timeoutMs
    private let tell: (String) -> Void
    /// Whether nobody needs the result any more, which ends the wait early.
    var isAbandoned: () -> Bool = { false }
    /// Whether the current attempt waits for the wrong broker; the operation goes on with the next attempt.
    var isMisdirected: () -> Bool = { false }

    /// How long an operation waits before its first report to the user.
    static let timeoutMs: Int64 = 2000
    private static let reminderMs: Int64 = 10_000

    /// Begins now; nil waits without a limit.
    package init(limitMs: Int64?, tell: @escaping (String) -> Void) {
        self.limitMs = limitMs ?? .max / 2
        firstLimitMs = self.limitMs
        self.tell = tell
    }

    private var elapsedMs: Int64 { Instant.now().milliseconds(since: begin) }

    /// How many milliseconds are left.
    package var remainingMs: Int64 { isAbandoned() ? 0 : max(0, limitMs - elapsedMs) }

    /// How much of the limit is used.
    var spentMs: Int64 { firstLimitMs - remainingMs }

    /// Reports the sentence after two seconds of waiting, and then every ten.
    package func note(_ sentence: @autoclosure () -> String) {
        let elapsedMs = elapsedMs
        guard elapsedMs >= nextNoticeMs else { return }
        nextNoticeMs = elapsedMs + Self.reminderMs
        tell(sentence())
    }

    /// Moves the deadline and the next report later.
    func extend(byMilliseconds milliseconds: Int64) {
        limitMs += milliseconds
        nextNoticeMs += milliseconds
    }
}
