import Iceberg
import KafkaProtocol
import LakeColumns
import Parquet

/// Finds the rows of a parent whose keys belong in a child after a rescaling, one row group at a time.
struct MovedRows {
    private let child: Int32
    private let keyFilter: PartitionKeyFilter
    private let folder: TableFolder
    private var files: ArraySlice<UpsertFile>
    private var open: LiveRows?

    init(
        to child: Int32, by keyFilter: PartitionKeyFilter, from files: [UpsertFile],
        in folder: TableFolder
    ) {
        self.child = child
        self.keyFilter = keyFilter
        self.files = files[...]
        self.folder = folder
    }

    var isComplete: Bool { files.isEmpty }
    var isBetweenFiles: Bool { open == nil }

    /// Offers the next row group's rows to `take`, as rows of the child.
    ///
    /// That returns how many of the first it has taken. If it leaves some, the file's search ends, and so must the round.
    ///
    /// - Returns: a file whose search has ended and has moved rows, with all its old and new deleted positions.
    mutating func proceed(with fields: [Field], _ take: (HeldRows) throws(LakeError) -> Int)
        throws(LakeError) -> (file: UpsertFile, deleted: DeletionVector)?
    {
        guard let file = files.first else { return nil }
        var live: LiveRows =
            if let open { open } else { try LiveRows(file.data, without: file.deletes, in: folder) }
        if live.isAtEnd {
            files = files.dropFirst()
        } else {
            let moving: [Int] = try live.numbers(placedBy: keyFilter)
            let count: Int = moving.isEmpty ? 0 : try take(copy(moving, of: live, fields))
            for row in moving.prefix(count) { live.delete(row) }
            if count == moving.count {
                live.advance()
                open = live
                return nil
            }
        }
        open = nil
        return live.deleted.count > file.deletes?.entry.rowCount ?? 0 ? (file, live.deleted) : nil
    }

    private func copy(_ moving: [Int], of live: LiveRows, _ fields: [Field]) throws(LakeError)
        -> HeldRows
    {
        let held: HeldRows = HeldRows(fields: fields)
        try live.copy(moving, into: &held.rows)
        for (column, value) in [(RecordColumn.partition, child), (.leaderEpoch, 0)] {
            guard let leaf = held.rows.leaves.firstIndex(where: { $0.id == column.id }) else {
                throw .permanent("the table lacks a column of its records")
            }
            let values = moving.indices.map { ($0, Bound.integer(Int128(value))) }
            held.rows.replaceValues(of: leaf, by: Dictionary(uniqueKeysWithValues: values))
        }
        return held
    }
}
