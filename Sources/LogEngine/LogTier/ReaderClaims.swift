import LogEngine
import Syscalls

/// The cached chunks that readers still need, and the readers that wait for room in the cache.
///
/// A chunk is claimed from before its load until a reader has passed it. All claims together fit into the cache, so no
/// load evicts a chunk that has not been read yet. Readers that find no room wait in a queue.
struct ReaderClaims<Key: Hashable & Sendable>: Sendable {
    /// What a reader needs of the cache.
    struct Request: Sendable {
        let byteCount: Int
        /// How many bytes all claims may have with this one.
        let limit: Int
    }

    private var claims: [Key: (byteCount: Int, lastUse: Instant)] = [:]
    private var byteCount = 0
    private var queue: [ObjectIdentifier: Waiter] = [:]
    private var tickets = 0
    private var lastRefusal: Instant?

    private struct Waiter {
        let reader: TierReader
        let ticket: Int
        let byteCount: Int
        let askedAt: Instant
    }

    /// A claim or a waiting reader expires after this long without a request, if other readers were refused meanwhile.
    private static var timeoutMs: Int64 { 10_000 }
    /// Refusals that are closer together belong to one fetch.
    private static var fetchMs: Int64 { 200 }

    func holds(_ key: Key) -> Bool { claims[key] != nil }

    /// The readers that wait for room, in the order of the queue.
    var waiting: [TierReader] { queue.values.sorted { $0.ticket < $1.ticket }.map(\.reader) }

    /// Claims a chunk, or renews its claim.
    ///
    /// - Returns: false if there is no room for it before those who wait longer.
    mutating func claim(
        _ key: Key, _ request: Request, for reader: TierReader?, at now: Instant
    ) -> Bool {
        if renew(key, at: now) { return true }
        if !hasRoom(for: request, of: reader) {
            forgetThoseWhoLeft(at: now)
            guard hasRoom(for: request, of: reader) else { return false }
        }
        if let reader { queue[reader.id] = nil }
        claims[key] = (request.byteCount, now)
        byteCount += request.byteCount
        return true
    }

    /// Notes that a reader still needs a chunk; false if it is not claimed.
    @discardableResult
    mutating func renew(_ key: Key, at now: Instant) -> Bool {
        claims[key]?.lastUse = now
        return holds(key)
    }

    /// Adds a reader to the queue, or keeps its place there.
    mutating func enqueue(_ reader: TierReader, for request: Request, at now: Instant) {
        tickets += 1
        queue[reader.id] = Waiter(
            reader: reader, ticket: queue[reader.id]?.ticket ?? tickets,
            byteCount: request.byteCount, askedAt: now)
    }

    mutating func release(_ key: Key) {
        byteCount -= claims.removeValue(forKey: key)?.byteCount ?? 0
    }

    /// Whether the request fits after those of the readers ahead in the queue; two chunks always fit.
    private func hasRoom(for request: Request, of reader: TierReader?) -> Bool {
        var count = claims.count
        var room = request.limit - request.byteCount - byteCount
        let ticket = reader.flatMap { queue[$0.id]?.ticket } ?? .max
        for waiter in queue.values where waiter.ticket < ticket {
            guard count < 2 || room >= 0 else { return false }
            count += 1
            room -= waiter.byteCount
        }
        return count < 2 || room >= 0
    }

    /// Drops the claims and the waiting readers that have timed out.
    ///
    /// The timeout is measured up to the previous refusal, not up to now, because a slow consumer may be about to renew
    /// its claims in the current fetch.
    private mutating func forgetThoseWhoLeft(at now: Instant) {
        guard let last = lastRefusal else { return lastRefusal = now }
        guard now.milliseconds(since: last) >= Self.fetchMs else { return }
        lastRefusal = now
        let isRecent = { (time: Instant) in time.advanced(byMilliseconds: Self.timeoutMs) > last }
        for (key, claim) in claims where !isRecent(claim.lastUse) { release(key) }
        queue = queue.filter { isRecent($0.value.askedAt) }
    }
}
