import KeyValueStores
import Syscalls

/// Removes the entries of a topic that no longer count, and then its outdated links, a few in each round.
///
/// Lookups skip such entries anyway, so the sweep only frees disk space.
struct Sweep {
    /// Where the sweep under way goes on, and the topic's garbage generation at its beginning.
    private var position: (next: [UInt8], garbageGeneration: Int64)?
    private var keyCount: Int64 = 0
    private var due: Instant?

    /// The pause between sweeps grows by a millisecond for each key, so a large index is swept less often.
    private static let pauseMs: Int64 = 5000
    /// This keeps a round short, because lookups may wait for the next one.
    private static let keysInRound: Int64 = 2000

    var isUnderWay: Bool { position != nil }

    /// Sweeps the next keys if a sweep is due; `counts` says whether an entry stays.
    mutating func proceed(
        _ checkpoint: inout IndexCheckpoint, _ keys: IndexKeys, _ store: any KeyValueStore,
        into changes: inout IndexChanges,
        now: Instant, counts: (IndexEntry, _ key: ArraySlice<UInt8>) -> Bool
    ) throws(KeyValueStoreError) {
        if position == nil, checkpoint.garbageGeneration != checkpoint.sweptGeneration,
            due ?? now <= now
        {
            position = (keys.entries(of: []), checkpoint.garbageGeneration)
            keyCount = 0
        }
        guard let (next, garbageGeneration) = position.take() else { return }
        let goal = keyCount + Self.keysInRound
        let isAtLinks: Bool = next.starts(with: keys.links)
        try store.scan(
            from: next, below: isAtLinks ? IndexKeys.end(of: keys.links) : keys.postings(of: [])
        ) { place, value in
            guard keyCount < goal, changes.hasRoom else {
                position = (place, garbageGeneration)
                return false
            }
            keyCount += 1
            guard !isAtLinks else {
                if !ChangeLog.keeps(place, value, checkpoint) { changes.removeLink(at: place) }
                return true
            }
            let old = IndexEntry.all(in: value)
            let kept = old.filter { counts($0, place.dropFirst(keys.prefix.count + 1)) }
            if kept.count < old.count { changes.replace(old, at: place, by: kept) }
            return true
        }
        if position == nil, checkpoint.keepsChanges, !isAtLinks {
            position = (keys.links, garbageGeneration)
        }
        guard position == nil else { return }
        checkpoint.sweptGeneration = garbageGeneration
        due = now.advanced(byMilliseconds: Self.pauseMs + keyCount)
    }
}
