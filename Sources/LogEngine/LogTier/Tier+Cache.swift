import Syscalls

/// The batches that lie on this broker's disk for readers.
extension Tier {
    /// The cache leaves so much of the disk free.
    private static let spareBytes = 64 << 20
    /// A chunk that nobody reads must not stay for ever, because its records may have been deleted.
    private static let maxIdleMs: Int64 = 12 * 3_600_000

    /// Changes how many bytes of batches may lie on the disk.
    package func resizeCache(to byteCount: Int) { chunks.resize(to: byteCount) }

    /// How often a reader found its chunk in the cache, and how often it had to wait for it.
    package var cacheUse: (hits: Int, misses: Int) { chunks.use }

    /// Whether ``tidyCache(besideProducers:)`` may have something to do.
    package var hasCachedChunks: Bool { chunks.byteCount > 0 }

    /// Shrinks the cache if the disk is nearly full, and wakes the readers that wait for room.
    ///
    /// With `besideProducers` it also evicts chunks whose write-back would delay producers (``FreshChunks``). Call it a
    /// few times a second.
    package func tidyCache(besideProducers: Bool) {
        makeRoom()
        chunks.discardIdle(forMs: Self.maxIdleMs)
        chunks.wakeWaiting()
        let now = clock()
        let due = freshChunks.withLock { $0.takeDue(at: now) }
        guard besideProducers else { return }
        let count = chunks.capacity / Self.maxChunkBytes
        for key in due where chunks.forget(key) {
            freshChunks.withLock { $0.noteDropped(key, remembering: count) }
        }
    }

    /// Gives room back while the disk is nearly full: the logs need it more (ST4).
    func makeRoom() {
        guard let room = cache.room else { return }
        let share = chunks.byteCount + min(room, .max / 2) - Self.spareBytes
        diskShare.withLock { $0 = share }
        chunks.shrink(to: share)
    }

    /// How many bytes the cache may have, by its limit and by the room that was on the disk lately.
    var cacheCapacity: Int { min(chunks.capacity, diskShare.withLock { $0 }) }
}
