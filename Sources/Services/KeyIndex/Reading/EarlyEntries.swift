import ClusterReplication
import KafkaProtocol
import LogEngine
import ServiceMessages

/// The entries of a partition's committed records that lie behind the start of an open transaction.
///
/// The store takes records in the order of the log, so it stops at that transaction. Lookups must still see the writes that
/// were acknowledged since, so a leader keeps their entries in memory until the store has them. They cover all committed
/// records before ``next``, except those of the transactions that were passed over. When one of those has ended, the log is
/// read again from its start.
struct EarlyEntries: Equatable {
    private(set) var next: Offset
    private(set) var byteCount: Int = 0
    /// The newest entry of each shortened key.
    private(set) var entries: [[UInt8]: IndexEntry] = [:]
    /// The keys that have had a term, by the prefix of its postings.
    private(set) var postings: [[UInt8]: Set<[UInt8]>] = [:]
    /// The store has all records before this offset.
    private var start: Offset
    private var passed: [OpenTransaction] = []

    /// The limit for all partitions of a topic; beyond it, lookups fail until the transaction ends.
    static let maxBytes: Int = 16 << 20

    init(from start: Offset) {
        self.start = start
        next = start
    }

    static func == (first: Self, second: Self) -> Bool {
        first.start == second.start && first.next == second.next && first.passed == second.passed
    }

    /// Whether they and the store have all these records.
    func cover(_ written: WrittenRecords) -> Bool {
        next >= written.end
            && passed.allSatisfy { $0.firstOffset >= written.end || written.undecided.contains($0) }
    }

    /// Drops what the store has got, and goes back to the first transaction that has ended since it was passed over.
    mutating func follow(_ written: WrittenRecords, storedEnd: Offset, _ keys: IndexKeys) {
        if let ended = passed.first(where: { !written.undecided.contains($0) }) {
            next = min(next, ended.firstOffset)
        }
        passed = written.undecided
        next = max(next, storedEnd)
        guard exchange(&start, with: storedEnd) < storedEnd else { return }
        let kept: [[UInt8]: IndexEntry] = entries.filter { $0.value.offset >= storedEnd }
        (entries, postings, byteCount) = ([:], [:], 0)
        for (key, entry) in kept { add(entry, of: key, keys) }
    }

    mutating func add(_ entry: IndexEntry, of key: [UInt8], _ keys: IndexKeys) {
        let old: IndexEntry? = entries[key]
        guard old.map({ $0.offset < entry.offset }) ?? true else { return }
        entries[key] = entry
        byteCount += entry.bytes.count - (old?.bytes.count ?? -128 - key.count)
        for term in entry.postedTerms
        where postings[keys.postings(of: term), default: []].insert(key).inserted {
            byteCount += 192 + term.count
        }
    }

    mutating func advance(to offset: Offset) { next = offset }
}
