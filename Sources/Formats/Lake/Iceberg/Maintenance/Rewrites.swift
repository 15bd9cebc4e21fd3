import Parquet
package import Syscalls

/// The merges that are due in an upsert table, which also drop the deleted rows.
///
/// Small files merge as in any table, but only within a partition of the topic; see ``FileMerge``. A file is also rewritten alone if a large
/// share of its rows is deleted, or if a deleted row has reached its deadline for removal.
package struct Rewrites {
    /// The merges that are due, no two of which share a file.
    package private(set) var merges: [FileMerge] = []
    /// When the oldest of the table's deleted rows was deleted.
    package let oldestDelete: Timestamp?

    /// The percentage of deleted rows at which a file is rewritten.
    ///
    /// It bounds the share of rows that readers must scan and then discard.
    private static let deletedPercent: Int64 = 30

    /// Plans the merges of the files from ``TableFolder/upsertFiles(of:)``.
    ///
    /// A file is always rewritten if one of its rows was deleted at or before `limit`.
    package init(
        of files: [UpsertFile], in table: TableMetadata, deletedUpTo limit: Timestamp,
        mergesFiles: Bool = true
    ) {
        oldestDelete = files.compactMap { $0.deletes?.since }.min()
        let groups: [PartitionValue: [UpsertFile]] = Dictionary(grouping: files) {
            $0.data.partition + [.integer(Int128($0.data.specId)), .integer(Int128($0.partition))]
        }
        for group in groups.values {
            let small = group.map { $0.data }.filter {
                mergesFiles && $0.byteCount < FileMerge.maxBytes / 2
            }
            let age: Int64 = table.lastSequenceNumber - (small.last?.sequenceNumber ?? 0)
            var due = FileMerge.merges(of: small, isQuiet: age >= FileMerge.quietCommitCount)
            for file in group {
                guard let deletes = file.deletes else { continue }
                if let index = due.firstIndex(where: { $0.files.contains(file.data) }) {
                    due[index].deletes.append(deletes)
                } else if deletes.since <= limit
                    || 100 * deletes.entry.rowCount >= Self.deletedPercent * file.data.rowCount
                {
                    due.append(FileMerge(files: [file.data], deletes: [deletes]))
                }
            }
            merges += due
        }
        // A job may run only the first merges. The oldest files come first, so that busy partitions
        // cannot starve the others.
        merges = merges.sorted {
            ($0.files.last?.sequenceNumber ?? 0, $0.files[0].name)
                < ($1.files.last?.sequenceNumber ?? 0, $1.files[0].name)
        }
    }
}
