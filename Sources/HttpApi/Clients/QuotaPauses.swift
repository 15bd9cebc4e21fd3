import Security
import Syscalls

/// Who has used up a quota, and at which endpoint.
///
/// A broker enforces a quota by not reading a connection for a while, and the next call could take another one.
final class QuotaPauses: Sendable {
    private let ends: Lock<[String: Instant]> = Lock([:])

    /// Shorter pauses only delay a call.
    private static let longestDelayMs: Int64 = 250

    func begin(_ milliseconds: Int64, of principal: Principal, at endpoint: String, now: Instant) {
        let (key, end) = ("\(endpoint) \(principal)", now.advanced(byMilliseconds: milliseconds))
        ends.withLock { ends in
            ends = ends.filter { $0.value > now }
            ends[key] = max(ends[key] ?? end, end)
        }
    }

    /// How long a call must wait; throws 429 if that is long.
    func delayMs(of principal: Principal, at endpoint: String, now: Instant) throws(ApiError) -> Int
    {
        let end = ends.withLock { $0["\(endpoint) \(principal)"] } ?? now
        let leftMs = max(end.milliseconds(since: now), 0)
        guard leftMs > Self.longestDelayMs else { return Int(leftMs) }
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
