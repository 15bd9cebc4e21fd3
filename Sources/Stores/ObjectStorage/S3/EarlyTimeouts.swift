/// Decides when a request that gets no answer is given up, and sent again on a new connection.
///
/// Stores leave a few requests unanswered, and the next attempt usually takes another way. But on a slow link every
/// request is late, and repeating them would waste the link. So the limit grows with the recent times of other requests.
struct EarlyTimeouts: Sendable {
    /// The largest recent time of a request, as a share of its ``baseMs(for:)``.
    private var slowness: Double = 0

    /// Larger requests belong to uploads of segments, for which no client waits.
    private static let maxBytes: Int = 6 << 20
    /// Later attempts get all the time that the HTTP client allows.
    private static let maxTimeouts: Int = 2

    /// Amazon advises to repeat a small request after two seconds; each MiB adds half a second.
    private static func baseMs(for byteCount: Int) -> Double { 2000 + Double(byteCount) / 2097 }

    /// Returns the limit for an attempt that moves so many bytes, after `count` attempts have reached theirs.
    func limitMs(for byteCount: Int, afterTimeouts count: Int) -> Int? {
        guard byteCount <= Self.maxBytes, count < Self.maxTimeouts else { return nil }
        return Int(Self.baseMs(for: byteCount) * max(1, 3 * slowness)) << count
    }

    /// Notes how long an answer has taken; after about ten quick ones, a slow one counts half.
    mutating func note(_ milliseconds: Int64, for byteCount: Int) {
        slowness = max(slowness * 15 / 16, Double(milliseconds) / Self.baseMs(for: byteCount))
    }
}
