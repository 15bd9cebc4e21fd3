import Syscalls

/// Finds the chunks that can leave the cache before the kernel writes them to the disk (TI10).
///
/// Most chunks are read once. The kernel writes them in bursts, and the syncs of producers wait behind those. So a chunk
/// goes soon after a reader has passed it. One that is then loaded again has more readers, and stays.
struct FreshChunks<Key: Hashable & Sendable>: Sendable {
    private var fresh: [Key: (isPassed: Bool, until: Instant)] = [:]
    /// The chunks that went early, in two generations.
    private var dropped: (newer: Set<Key>, older: Set<Key>) = ([], [])

    /// By then the kernel has written a chunk (vm.dirty_expire_centisecs).
    private static var freshMs: Int64 { 30_000 }
    /// A chunk waits so long for readers close behind the first.
    private static var waitMs: Int64 { 2000 }

    mutating func noteStored(_ key: Key, at now: Instant) {
        guard !dropped.newer.contains(key), !dropped.older.contains(key) else { return }
        fresh[key] = (false, now.advanced(byMilliseconds: Self.freshMs))
    }

    /// Notes that a reader has got the last batch of a chunk.
    mutating func notePassed(_ key: Key, at now: Instant) {
        if fresh[key] != nil { fresh[key] = (true, now.advanced(byMilliseconds: Self.waitMs)) }
    }

    /// The chunks that can go now; each is returned once.
    mutating func takeDue(at now: Instant) -> [Key] {
        let due = fresh.filter { $0.value.until <= now }
        for key in due.keys { fresh[key] = nil }
        return due.filter(\.value.isPassed).map(\.key)
    }

    /// Notes that a chunk has gone early; the last `count` of them, or up to twice as many, are remembered.
    mutating func noteDropped(_ key: Key, remembering count: Int) {
        if dropped.newer.count >= count { dropped = ([], dropped.newer) }
        dropped.newer.insert(key)
    }
}
