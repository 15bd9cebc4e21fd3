import Syscalls

/// How long a broker may stay silent on a connection.
struct Silence {
    /// The longest time without a byte.
    let timeoutMs: Int32
    /// The wait of the operation that uses the connection at the moment; it may end sooner.
    let wait: () -> Wait?
    /// What a silence may last even when the wait is over, so that a last attempt brings its own error.
    var shortestMs: Int64 = 0

    /// How long one call on the socket waits.
    var stepMs: Int32 { min(timeoutMs, 250) }

    /// How many milliseconds are left of a silence.
    func remainingMs(since begin: Instant) -> Int64 {
        let elapsedMs = Instant.now().milliseconds(since: begin)
        return min(
            Int64(timeoutMs) - elapsedMs, max(wait()?.remainingMs ?? .max, shortestMs - elapsedMs))
    }

    /// Whether to go on waiting; the user is told for what.
    func goesOn(since begin: Instant, for subject: @autoclosure () -> String) -> Bool {
        guard remainingMs(since: begin) > 0 else { return false }
        wait()?.note("waiting for \(subject())")
        return true
    }
}
