import Iceberg

/// How many rows Strom has written to a table that other writers may change.
///
/// What the table lacks of these rows was removed on purpose, however that was done and even if its snapshot has
/// expired. The property counts the offsets without a row rather than the rows, so that the commits of an older broker,
/// which does not know it, cannot make the number too low.
extension TableMetadata {
    private static let rowlessName: String = "strom.rowless.offsets"

    /// Nil for a table that does not count them.
    var writtenRows: Int64? {
        properties[Self.rowlessName].flatMap { Int64($0) }.map { offsets.reduce(0, &+) &- $0 }
    }

    /// The rows that Strom itself has removed.
    var removedRows: Int64 { self[.expiredRows] &+ self[.erasedRows] }

    /// Counts the new rows of a change that is about to be committed.
    mutating func countRows(of change: TableChange) {
        guard !isUpsert, let offsets = change.offsets else { return }
        let before: Int64 = writtenRows ?? (currentSnapshot?.rowCount ?? 0) &+ removedRows
        // A round removes only the files that have deleted rows, which no record asks for.
        let kept: Int64 = change.removed.reduce(before) { $0 &- $1.rowCount }
        let rows: Int64 = change.added.reduce(kept) { $0 &+ $1.rowCount }
        properties[Self.rowlessName] = String(offsets.reduce(0, &+) &- rows)
    }
}
