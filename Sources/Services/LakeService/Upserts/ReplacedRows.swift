import Encoding
import Iceberg

/// A row that the index names.
struct WantedRow {
    /// The record that replaces it, or a negative number if the row is only to be deleted.
    let record: Int
    /// The ``UpsertFile/valueHash`` of the file in which the index has found it; 0 if any file may have it.
    let valueHash: Int64
}

/// Finds the rows of the table that a batch replaces, one row group at a time.
///
/// The index may name a row that is deleted or gone; its key then has no row.
struct ReplacedRows {
    /// The records of the batch whose rows were found.
    private(set) var found: Set<Int> = []
    /// Nil if the batch's only record replaces all rows.
    private let wanted: [RowID: WantedRow]?
    private let folder: TableFolder
    private var files: ArraySlice<UpsertFile>
    private var open: LiveRows?

    /// Chooses the files by their offsets and their partition values, since the offsets of different values interleave.
    ///
    /// A merge keeps a row's value, or else puts it into a file without one.
    init(_ wanted: [RowID: WantedRow], among files: [UpsertFile], in folder: TableFolder) {
        var offsets: [Int64: [Int64]] = [:]
        for (id, row) in wanted { offsets[row.valueHash, default: []].append(id.offset) }
        offsets = offsets.mapValues { $0.sorted(by: <) }
        self.wanted = wanted
        self.folder = folder
        self.files =
            files.filter { file in
                let hash: Int64 = file.valueHash
                return (hash == 0 ? Array(offsets.keys) : [0, hash]).contains {
                    let own: [Int64] = offsets[$0] ?? []
                    let index: Int = own.partitionPoint { $0 < file.offsets.lowerBound }
                    return index < own.count && file.offsets.contains(own[index])
                }
            }[...]
    }

    /// Finds all rows of these files, for a truncation.
    init(allOf files: [UpsertFile], in folder: TableFolder) {
        wanted = nil
        self.files = files[...]
        self.folder = folder
    }

    var isAtEnd: Bool { files.isEmpty }

    private var isComplete: Bool { found.count == wanted?.count }

    /// Searches the next row group; `take` gets the numbers of the rows that it has, and of their records.
    ///
    /// - Returns: a file whose search has ended and has deleted rows, with all its old and new deleted positions.
    mutating func proceed(
        _ take: (LiveRows, _ rows: [Int], _ records: [Int]) throws(LakeError) -> Void
    ) throws(LakeError) -> (file: UpsertFile, deleted: DeletionVector)? {
        guard let file = files.first else { return nil }
        var live =
            if let open { open } else { try LiveRows(file.data, without: file.deletes, in: folder) }
        guard !live.isAtEnd, !isComplete else {
            open = nil
            files = isComplete ? [] : files.dropFirst()
            return live.deleted.count > file.deletes?.entry.rowCount ?? 0
                ? (file, live.deleted) : nil
        }
        var rows: [Int] = []
        var records: [Int] = []
        try live.forEachID { row, id in
            guard let record = wanted == nil ? 0 : wanted?[id]?.record else { return }
            rows.append(row)
            records.append(record)
        }
        let replaced = zip(rows, records).filter { $1 >= 0 }
        if !replaced.isEmpty { try take(live, replaced.map(\.0), replaced.map(\.1)) }
        for row in rows { live.delete(row) }
        found.formUnion(records)
        live.advance()
        open = live
        return nil
    }
}
