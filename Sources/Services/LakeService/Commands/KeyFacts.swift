import KafkaMessages
import Spooling

/// What the table and the log have of one key in a partition.
struct KeyFacts: SpooledFacts {
    static let width: Int = 6

    var row: RowID?
    var rowCount: Int32 = 0
    /// The last record before the table's position.
    var record: RowID?
    var isTombstone: Bool = false
    /// The timestamp of that record, or else of the row.
    var timeMs: Int64 = -1
    /// Whether the key has a record after the table's position, so that compaction may have removed ``record``.
    var hasSuccessor: Bool = false

    mutating func add(later: KeyFacts) {
        row = later.row ?? row
        rowCount &+= later.rowCount
        if later.record != nil {
            record = later.record
            isTombstone = later.isTombstone
        }
        if later.timeMs >= 0 { timeMs = later.timeMs }
        if later.hasSuccessor { hasSuccessor = true }
    }
}

extension KeyFacts {
    var numbers: [Int64] {
        let absent = RowID(epoch: 0, offset: -1)
        let first: RowID = row ?? absent
        let second: RowID = record ?? absent
        var rest: Int64 = Int64(rowCount) << 2
        if isTombstone { rest |= 1 }
        if hasSuccessor { rest |= 2 }
        return [first.epoch, first.offset, second.epoch, second.offset, rest, timeMs]
    }

    init(in bytes: [UInt8], from start: Int) {
        func id(_ at: Int) -> RowID? {
            let offset: Int64 = bytes.number(at + 1)
            return offset < 0 ? nil : RowID(epoch: bytes.number(at), offset: offset)
        }
        let rest: Int64 = bytes.number(start + 4)
        self.init(row: id(start), rowCount: Int32(clamping: rest >> 2), record: id(start + 2))
        isTombstone = rest & 1 != 0
        hasSuccessor = rest & 2 != 0
        timeMs = bytes.number(start + 5)
    }
}

extension KeyComparison<KeyFacts> {
    /// Adds the next record of the log; the table covers only the offsets before `end`.
    func add(_ record: KeyedRecord, end: Int64) throws(SpoolError) {
        let facts: KeyFacts =
            record.id.offset < end
            ? KeyFacts(record: record.id, isTombstone: record.isTombstone, timeMs: record.timeMs)
            : KeyFacts(hasSuccessor: true)
        try note(facts, of: record.key)
    }
}

extension KeyTable<KeyFacts> {
    /// Compares each key's row with its last record; a row before `start` is older than the log.
    ///
    /// - Returns: the offsets of the surplus rows.
    func count(into findings: inout AskLakeResponse.Findings, logStart start: Int64) -> [Int64] {
        var surplus: [Int64] = []
        for entry in values {
            findings.repeatedRows += Int64(Swift.max(entry.rowCount - 1, 0))
            if entry.row == (entry.isTombstone ? nil : entry.record) {
                if entry.row != nil { findings.comparedRows += 1 }
            } else if entry.hasSuccessor {
                continue
            } else if let row = entry.row, row.offset >= entry.record?.offset ?? 0 {
                if row.offset >= start { surplus.append(row.offset) }
            } else {
                findings.missingRows += 1
                if entry.row == nil { findings.deletedRows += 1 }
            }
        }
        findings.surplusRows += Int64(surplus.count)
        return surplus.sorted(by: <)
    }
}
