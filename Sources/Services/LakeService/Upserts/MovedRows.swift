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

    /// Adds the next row group's rows to the empty `rows`, as rows of the child.
    ///
    /// - Returns: a file whose search has ended and has moved rows, with all its old and new deleted positions.
    mutating func proceed(into rows: inout RowGroup) throws(LakeError)
        -> (file: UpsertFile, deleted: DeletionVector)?
    {
        guard let file = files.first else { return nil }
        var live: LiveRows =
            if let open { open } else { try LiveRows(file.data, without: file.deletes, in: folder) }
        guard !live.isAtEnd else {
            open = nil
            files = files.dropFirst()
            return live.deleted.count > file.deletes?.entry.rowCount ?? 0
                ? (file, live.deleted) : nil
        }
        let moving: [Int] = try live.numbers(placedBy: keyFilter)
        if !moving.isEmpty {
            try live.copy(moving, into: &rows)
            for (column, value) in [(RecordColumn.partition, child), (.leaderEpoch, 0)] {
                guard let leaf = rows.leaves.firstIndex(where: { $0.id == column.id }) else {
                    throw .permanent("the table lacks a column of its records")
                }
                let values = moving.indices.map { ($0, Bound.integer(Int128(value))) }
                rows.replaceValues(of: leaf, by: Dictionary(uniqueKeysWithValues: values))
            }
        }
        for row in moving { live.delete(row) }
        live.advance()
        open = live
        return nil
    }
}
