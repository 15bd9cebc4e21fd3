import Security
import Syscalls

/// Remembers which principals are throttled by a quota, and at which endpoints.
///
/// A broker enforces a quota by not reading a connection for a while. The next call could avoid that by using another
/// connection, so the API enforces the pause itself.
final class QuotaPauses: Sendable {
    private let ends: Lock<[String: Instant]> = Lock([:])

    /// A pause up to this length delays a call; a longer one refuses it, so that it does not occupy a thread.
    private static let maxDelayMs: Int64 = 250

    func begin(_ milliseconds: Int64, of principal: Principal, at endpoint: String, now: Instant) {
        let key = "\(endpoint) \(principal)"
        let end = now.advanced(byMilliseconds: milliseconds)
        ends.withLock { ends in
            ends = ends.filter { $0.value > now }
            ends[key] = max(ends[key] ?? end, end)
        }
    }

    /// Returns how long a call must wait, or throws 429 if the pause is too long for that.
    func delayMs(of principal: Principal, at endpoint: String, now: Instant) throws(ApiError) -> Int
    {
        let end = ends.withLock { $0["\(endpoint) \(principal)"] } ?? now
        let leftMs = max(end.milliseconds(since: now), 0)
        guard leftMs > Self.maxDelayMs else { return Int(leftMs) }
        throw ApiError(quotaOf: principal, endsInMs: leftMs)
    }
}

extension ApiError {
    init(quotaOf principal: Principal, endsInMs milliseconds: Int64) {
        let seconds = milliseconds / 1000 + 1
        self.init(429, "\(principal) has used up a quota", advice: "Try again in \(seconds) s.")
        headers = [("Retry-After", "\(seconds)")]
    }
}
