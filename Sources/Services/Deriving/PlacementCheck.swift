import KafkaMessages
import KafkaProtocol
import ServiceToolkit

/// Finds the keys of a parent that its hash puts into another partition; after the switch, no reader would get their rows.
///
/// Producers can have written such keys before the topic named its partitioner. A tombstone repairs one, so the check reads
/// the whole parent in order, and remembers the keys whose last record has a value. The first child of each parent does this
/// with the pages that it copies. Nothing is stored, so a new leader of that child reads the parent again. Only a topic's
/// first rescaling needs the check, because afterwards the broker refuses a misplaced key.
struct PlacementCheck {
    /// The offset below which the parent's records are checked.
    private(set) var next: Offset = .zero
    private let keyFilter: PartitionKeyFilter
    private var misplaced: MisplacedKeys
    /// Whether it has reached the parent's end once; before that, a tombstone may still follow for any key.
    private var hasSeenAll: Bool = false

    init(_ keyFilter: PartitionKeyFilter, maxKeys: Int = MisplacedKeys.usualCount) {
        self.keyFilter = keyFilter
        misplaced = MisplacedKeys(maxCount: maxKeys / keyFilter.partitionCount)
    }

    /// Checks a page that begins at ``next`` or before it, and returns whether no key up to its end is misplaced.
    mutating func read(_ page: ReadSourceResponse.Partitions) -> Bool {
        let start: Offset = max(next, Offset(rawValue: page.startOffset))
        // Copying the page reports its damage.
        let read = try? CommittedPage(batches: page.batches, isValidated: true).forEachRecord(
            from: start
        ) {
            record, _, _ in
            guard let key = record.key, !keyFilter.has(key) else { return true }
            misplaced.note(key.array.hashValue, isTombstone: record.value == nil)
            return true
        }
        next = max(
            start, read.map { $0.isWhole ? Offset(rawValue: page.nextOffset) : $0.next } ?? start)
        hasSeenAll = hasSeenAll || next.rawValue >= page.stableEnd
        return misplaced.hashes?.isEmpty == true && next.rawValue >= page.nextOffset
    }

    /// Says why a topic cannot switch; nil while nothing is known to be misplaced.
    func problem(of topic: String) -> String? {
        let repair: String = "`strom topic repair-keys \(topic)`"
        guard let misplaced = misplaced.hashes else {
            return
                "its parent has had too many keys of other partitions; cancel, run \(repair), and rescale after a compaction"
        }
        guard hasSeenAll, !misplaced.isEmpty else { return nil }
        return
            "its parent has \(misplaced.count) key(s) that \(keyFilter.partitioner) puts into another partition; run \(repair)"
    }
}
