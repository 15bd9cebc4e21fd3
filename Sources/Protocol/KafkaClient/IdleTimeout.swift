import Syscalls

/// How long a broker may stay silent on a connection.
struct IdleTimeout {
    /// The longest time without a byte.
    let timeoutMs: Int32
    /// The wait of the operation that uses the connection at the moment; it may end sooner.
    let wait: () -> Wait?
    /// The least time to wait even after the operation's deadline, so that a last attempt can return its own error.
    var minMs: Int64 = 0

    /// The timeout of one socket call; it is short so that the deadline and progress notes are checked often.
    var stepMs: Int32 { min(timeoutMs, 250) }

    /// The milliseconds left until the timeout, if the broker has been silent since `begin`.
    func remainingMs(since begin: Instant) -> Int64 {
        guard wait()?.isMisdirected() != true else { return 0 }
        let elapsedMs = Instant.now().milliseconds(since: begin)
        return min(
            Int64(timeoutMs) - elapsedMs, max(wait()?.remainingMs ?? .max, minMs - elapsedMs))
    }

    /// Returns whether to keep waiting, and reports to the user what for.
    func goesOn(since begin: Instant, for subject: @autoclosure () -> String) -> Bool {
        guard remainingMs(since: begin) > 0 else { return false }
        wait()?.note("waiting for \(subject())")
        return true
    }
}
