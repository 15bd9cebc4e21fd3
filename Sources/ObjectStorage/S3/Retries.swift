import Scheduling

/// When a request is repeated: after a random time that grows, and only while most requests succeed.
///
/// The budget belongs to a store, so that a server in trouble is not asked more often than before (the token bucket of
/// Amazon's own clients).
struct RetryBudget: Sendable {
    private static let most = 500
    private static let cost = 5
    private var tokens = Self.most

    /// Takes a retry out of the budget.
    ///
    /// Returns false if there is none.
    mutating func spend() -> Bool {
        guard tokens >= Self.cost else { return false }
        tokens -= Self.cost
        return true
    }

    /// Notes that a request has succeeded.
    mutating func earn() {
        tokens = min(tokens + 1, Self.most)
    }
}

/// The attempts of one request.
struct Attempts {
    static let most = 5
    private static let longestPause: Int64 = 10_000
    private static let backoff = Backoff(firstMs: 400, longestMs: longestPause)
    private var count = 1

    /// How many milliseconds to wait before the next attempt; nil if there should be none.
    ///
    /// `requested` is the time in seconds for which the server wants to be left alone.
    mutating func pause(
        requested: Int64?, random: inout some RandomNumberGenerator
    ) -> Int64? {
        guard count < Self.most else { return nil }
        let longest = Self.backoff.delayMs(afterFailures: count)
        count += 1
        let least = min(max(requested ?? 0, 0), Self.longestPause / 1000) * 1000
        return least + Int64.random(in: 0...longest, using: &random)
    }
}
