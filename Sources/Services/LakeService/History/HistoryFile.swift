import Configuration
import Parquet

/// Rows that a history copies one by one; none may be added after the first copy.
final class HeldRows {
    var rows: RowGroup
    private(set) lazy var starts: RowStarts = RowStarts(of: rows)

    init(fields: [Field]) { rows = RowGroup(fields: fields) }
}

extension RowGroup {
    /// Copies some leaves of a held row to the leaves from `first` on.
    mutating func append(leaves: Range<Int>, of row: HistoryFile.Row, to first: Int) {
        let starts = row.held.starts
        append(leaves: leaves, ofRow: row.number, in: row.held.rows, starts, to: first)
    }

    /// Copies a held row, with null in the fields with these ids, which lie in no list.
    mutating func append(_ row: HistoryFile.Row, without ids: [Int]) {
        var next: Int = 0
        for (index, leaf) in leaves.enumerated() where ids.contains(leaf.id) {
            append(leaves: next..<index, of: row, to: next)
            appendNull(to: index..<index + 1, definition: leaf.definition - 1)
            next = index + 1
        }
        append(leaves: next..<leaves.count, of: row, to: next)
        endRow()
    }
}

/// The rows that a leader adds to a history in one round, in no order.
final class HistoryFile {
    typealias Row = (held: HeldRows, number: Int)

    let history: TableHistory
    let file: FileWriter
    private(set) var isEmpty: Bool = true
    private let commit: Int64
    private let maxBytes: Int
    /// The indexes of all leaf columns of the table; `place` has those from `__partition` to `__key`.
    private let all: Range<Int>
    private let place: Range<Int>
    /// The leaf of the open row that is filled next.
    private var next: Int = 0

    /// Creates an empty file; `fields` are the upsert table's, and `commit` is the table's version after this round.
    init(_ history: TableHistory, of fields: [Field], commit: Int64, _ destination: NewFiles) {
        self.history = history
        self.commit = commit
        maxBytes = destination.rowBytes / 4
        file = destination.newFile(history.fields(for: fields))
        all = 0..<ColumnType.struct(fields).leafCount
        let columns = TableHistory.placeColumns(in: fields)
        let first = ColumnType.struct(Array(fields[..<columns.startIndex])).leafCount
        place = first..<first + columns.count
    }

    /// Adds the rows that describe what a record does to its key's old row; a tombstone without such a row changes nothing.
    ///
    /// Unless the record `hasKey`, they get the key of the old row.
    func add(_ record: Row, isTombstone: Bool, replacing old: Row?, hasKey: Bool) throws(LakeError)
    {
        guard old != nil || !isTombstone else { return }
        func copyPlace() {
            copy(place.dropLast(), of: record)
            copy(place.suffix(1), of: hasKey ? record : old)
        }
        if history == .binlog {
            begin(isTombstone ? "delete" : old == nil ? "insert" : "update")
            copyPlace()
            copy(all, of: old)
            copy(all, of: isTombstone ? nil : record)
            return try end()
        }
        if let old {
            begin(isTombstone ? "-D" : "-U")
            copy(0..<place.lowerBound, of: old)
            copyPlace()
            copy(place.upperBound..<all.upperBound, of: old)
            try end()
        }
        guard !isTombstone else { return }
        begin(old == nil ? "+I" : "+U")
        copy(all, of: record)
        try end()
    }

    private func begin(_ change: String) {
        let text = Array(change.utf8)
        unsafe file.rows.append(text.span.bytes, to: 0)
        file.rows.append(commit, to: 1)
        next = 2
        isEmpty = false
    }

    private func copy(_ leaves: Range<Int>, of row: Row?) {
        defer { next += leaves.count }
        guard let row else { return file.rows.appendNull(to: next..<next + leaves.count) }
        file.rows.append(leaves: leaves, of: row, to: next)
    }

    private func end() throws(LakeError) {
        file.rows.endRow()
        if file.rows.byteCount >= maxBytes { try file.endRowGroup(keepingMemory: true) }
    }
}
