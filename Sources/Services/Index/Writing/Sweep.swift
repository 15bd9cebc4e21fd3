import KeyStores
import Syscalls

/// Removes the entries of a topic that no longer count, a few in each round.
///
/// Look-ups pass over them anyway, so it only gives the disk back.
struct Sweep {
    /// Where the sweep under way goes on, and the topic's litter at its beginning.
    private var course: (next: [UInt8], litter: Int64)?
    private var keyCount: Int64 = 0
    private var due: Instant?

    /// Sweeps are so far apart, and a millisecond more for each key.
    private static let pauseMs: Int64 = 5000
    private static let keysInRound: Int64 = 2000

    var isUnderWay: Bool { course != nil }

    /// `counts` says whether an entry stays.
    mutating func proceed(
        _ marks: inout TopicMarks, _ keys: IndexKeys, _ store: any KeyStore,
        into changes: inout IndexChanges,
        now: Instant, counts: (IndexEntry) -> Bool
    ) throws(KeyStoreError) {
        if course == nil, marks.litter != marks.swept, due ?? now <= now {
            (course, keyCount) = ((keys.entries(of: []), marks.litter), 0)
        }
        guard let (next, litter) = course.take() else { return }
        let goal = keyCount + Self.keysInRound
        try store.scan(from: next, below: keys.postings(of: [])) { place, value in
            guard keyCount < goal, changes.hasRoom else {
                course = (place, litter)
                return false
            }
            keyCount += 1
            let old = IndexEntry.all(in: value)
            if !old.allSatisfy(counts) { changes.replace(old, at: place, by: old.filter(counts)) }
            return true
        }
        guard course == nil else { return }
        (marks.swept, due) = (litter, now.advanced(byMilliseconds: Self.pauseMs + keyCount))
    }
}
