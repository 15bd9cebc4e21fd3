import KafkaMessages

/// A committed record with a key, as a leader lists it.
struct KeyedRecord {
    /// How many numbers of an answer it takes.
    static let width: Int = 5

    let key: KeyHash
    let id: RowID
    let isTombstone: Bool

    var numbers: [Int64] { [key.high, key.low, id.epoch, id.offset, isTombstone ? 1 : 0] }

    static func all(in numbers: [Int64]) -> [KeyedRecord] {
        stride(from: 0, through: numbers.count - width, by: width).map { (at: Int) -> KeyedRecord in
            let key = KeyHash(high: numbers[at], low: numbers[at + 1])
            let id = RowID(epoch: numbers[at + 2], offset: numbers[at + 3])
            return KeyedRecord(key: key, id: id, isTombstone: numbers[at + 4] != 0)
        }
    }
}

/// The row and the last record of each key of a partition, in a window of hashes.
///
/// The window shrinks when it has too many keys, so a table of any size is compared in bounded memory.
struct KeyComparison {
    private struct Entry {
        var row: RowID?
        var rowCount: Int32 = 0
        /// The last record before the table's position.
        var record: RowID?
        var isTombstone: Bool = false
        /// Whether a record follows, for which compaction may have removed that one meanwhile.
        var hasSuccessor: Bool = false
    }

    /// About what a key takes.
    static let keyBytes: Int = 128

    private(set) var window: ClosedRange<Int64>
    private var entries: [KeyHash: Entry] = [:]
    private let mostKeys: Int

    init(from start: Int64 = .min, mostKeys: Int) {
        (window, self.mostKeys) = (start...Int64.max, mostKeys)
    }

    var byteCount: Int { Self.keyBytes * entries.count }

    mutating func add(row: RowID, of key: KeyHash) {
        change(key) { ($0.row, $0.rowCount) = (row, $0.rowCount &+ 1) }
    }

    /// Takes the records in their order; the table has those before `end`.
    mutating func add(_ record: KeyedRecord, end: Int64) {
        if record.id.offset < end {
            change(record.key) { ($0.record, $0.isTombstone) = (record.id, record.isTombstone) }
        } else {
            entries[record.key]?.hasSuccessor = true
        }
    }

    /// Adds its counts; a row before `start` is older than the log.
    ///
    /// - Returns: the ascending offsets of the surplus rows.
    func count(into findings: inout AskLakeResponse.Findings, logStart start: Int64) -> [Int64] {
        var surplus: [Int64] = []
        for entry in entries.values {
            findings.repeatedRows += Int64(max(entry.rowCount - 1, 0))
            if entry.row == (entry.isTombstone ? nil : entry.record) {
                if entry.row != nil { findings.comparedRows += 1 }
            } else if entry.hasSuccessor {
                continue
            } else if let row = entry.row, row.offset >= entry.record?.offset ?? 0 {
                if row.offset >= start { surplus.append(row.offset) }
            } else {
                findings.missingRows += 1
            }
        }
        findings.surplusRows += Int64(surplus.count)
        return surplus.sorted(by: <)
    }

    private mutating func change(_ key: KeyHash, _ body: (inout Entry) -> Void) {
        guard window.contains(key.high) else { return }
        body(&entries[key, default: Entry()])
        guard entries.count > mostKeys else { return }
        let middle = max(window.lowerBound, window.lowerBound >> 1 + window.upperBound >> 1)
        window = window.lowerBound...middle
        entries = entries.filter { $0.key.high <= middle }
    }
}
