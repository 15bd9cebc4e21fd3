import Scheduling

/// A token bucket that allows retries only while most requests succeed, as in Amazon's own clients.
///
/// Retries multiply the load on a server that is already failing. So all requests of a store share one
/// budget: a retry costs five tokens, and gets them back if it succeeds. A first attempt that succeeds earns one.
struct RetryBudget: Sendable {
    /// The capacity of the bucket, which allows a burst of 100 retries.
    private static let maxTokens = 500
    /// The tokens for one retry.
    private static let cost = 5
    private var tokens = Self.maxTokens

    /// Takes a retry out of the budget.
    ///
    /// Returns false if there is none.
    mutating func spend() -> Bool {
        guard tokens >= Self.cost else { return false }
        tokens -= Self.cost
        return true
    }

    /// Notes that a request has succeeded.
    mutating func earn(after attempts: Attempts) {
        tokens = min(tokens + (attempts.count > 1 ? Self.cost : 1), Self.maxTokens)
    }
}

/// The attempts of one request, with exponential backoff and random jitter between them.
struct Attempts {
    /// The maximum number of attempts, which bounds how long a failing call blocks its thread.
    static let maxAttempts = 5
    /// The limit on the backoff, and also on the pause that a server can request.
    private static let maxPauseMs: Int64 = 10_000
    private static let backoff = Backoff(firstMs: 400, maxMs: maxPauseMs)
    private(set) var count = 1

    /// How many milliseconds to wait before the next attempt; nil if there should be none.
    ///
    /// `requested` is the time in seconds for which the server wants to be left alone.
    mutating func pause(
        requested: Int64?, random: inout some RandomNumberGenerator
    ) -> Int64? {
        guard count < Self.maxAttempts else { return nil }
        let maxJitterMs = Self.backoff.delayMs(afterFailures: count)
        count += 1
        let minPauseMs = min(max(requested ?? 0, 0), Self.maxPauseMs / 1000) * 1000
        return minPauseMs + Int64.random(in: 0...maxJitterMs, using: &random)
    }
}
