package import Bytes
import Encoding
package import Syscalls

/// What a commit does to a table's files.
package struct TableChange: Sendable {
    /// The `operation` in the summary of an Iceberg snapshot.
    package enum Operation: String, Sendable {
        /// Adds rows, or only moves the offsets.
        case append
        /// Merges files: the rows stay the same.
        case replace
        /// Drops files with their rows.
        case delete
        /// Deletes rows, and may add others.
        case overwrite
    }

    package var added: [DataFile]
    /// The files to remove, as they were read from the table's manifests.
    package var removed: [DataFile]
    /// New delete files; each replaces its data file's previous one, which must be in `removedDeletes`.
    package var addedDeletes: [DeleteFile] = []
    package var removedDeletes: [DeleteFile] = []
    /// Whether records have replaced or deleted rows; it is then no merge.
    package var replacesRows: Bool = false
    /// How many rows of a merge's files the delete files of other writers had deleted.
    package var droppedRows: Int64 = 0
    /// With this, the commit makes a snapshot even without files.
    package var purge: Purge.Step?
    /// Each partition's next offset; nil leaves them as they are.
    package var offsets: [Int64]?
    /// More entries for the snapshot's summary.
    package var summary: [String: String]

    /// A change that both adds and removes files is a merge, and must keep all rows, unless it ``replacesRows``.
    ///
    /// Without files and new offsets, it commits only the table's columns and properties, and makes no snapshot.
    package init(
        added: [DataFile] = [], removed: [DataFile] = [], offsets: [Int64]? = nil,
        summary: [String: String] = [:]
    ) {
        self.added = added
        self.removed = removed
        self.offsets = offsets
        self.summary = summary
    }

    /// What the change is.
    package var operation: Operation {
        replacesRows ? .overwrite : removed.isEmpty ? .append : added.isEmpty ? .delete : .replace
    }
}

/// A new version of a table, whose objects are stored but not yet committed.
///
/// Every object of a version has a new name, so storing it changes nothing that readers see. The commit
/// is the single atomic step that sets the table's pointer to ``key``. A crash before that step leaves
/// only orphans.
package struct TableCommit: Sendable {
    package let metadata: TableMetadata
    package let key: String
    /// The keys that may be deleted once the version is committed.
    package let obsolete: [String]

    package init(metadata: TableMetadata, key: String, obsolete: [String] = []) {
        self.metadata = metadata
        self.key = key
        self.obsolete = obsolete
    }
}

extension TableFolder {
    /// Stores the manifests, the objects of the other formats and the metadata, all under names that `id` makes new.
    ///
    /// The version that `table` was loaded from must have been published: see ``publish(_:)``.
    package func commit(
        _ change: TableChange, to table: TableMetadata, formats: [any TableFormat] = [],
        at now: Timestamp, id: Uuid
    ) throws(TableError) -> TableCommit {
        var next = try stage(change, to: table, at: now, id: id)
        try stagePublication(of: change, in: &next, formats: formats, id: id)
        var obsolete: [String] = table.publicationName.map { [$0] } ?? []
        var version = 0
        if let name = table.fileName {
            let file = JSON.string(table.url(of: name))
            let time = JSON.int(table.updated.rawValue)
            next.history.append(.object([("timestamp-ms", time), ("metadata-file", file)]))
            version =
                (Int(name.drop { !$0.isNumber }.prefix(while: \.isNumber).prefix(15)) ?? 0) + 1
        }
        let excess = max(0, next.history.count - next.historyLength)
        obsolete += next.historyNames.prefix(excess)
        next.history.removeFirst(excess)
        let digits = String(repeating: "0", count: max(0, 5 - String(version).count)) + "\(version)"
        let name = "metadata/\(digits)-\(id.hyphenated).metadata.json"
        next.fileName = name
        try write(name, Array(next.json.text.utf8))
        return TableCommit(
            metadata: next, key: prefix + name, obsolete: obsolete.map { prefix + $0 })
    }

    /// Stores only the manifests of a change, and returns the metadata that ``RestCommit`` brings to a catalog.
    package func stage(
        _ change: TableChange, to table: TableMetadata, at now: Timestamp, id: Uuid
    ) throws(TableError) -> TableMetadata {
        var next = table
        // Readers find snapshots by time, so the time must rise even if a new committer's clock is behind.
        next.updated = max(now, Timestamp(rawValue: table.updated.rawValue + 1))
        if let offsets = change.offsets {
            let members = offsets.enumerated().map { (String($0.offset), JSON.int($0.element)) }
            next.properties[TableMetadata.offsetsName] = JSON.object(members).text
        }
        let hasMoved: Bool = change.offsets.map { $0 != table.offsets } ?? false
        if hasMoved || change.purge != nil || change.replacesRows || !change.added.isEmpty
            || !change.removed.isEmpty
        {
            var writer = SnapshotWriter(in: self, of: next, id: id)
            let snapshot = try writer.write(change)
            next.snapshots.append(snapshot)
            next.currentSnapshotId = snapshot.id
            next.lastSequenceNumber = snapshot.sequenceNumber
            next.nextRowId = snapshot.rowIds?.upperBound ?? 0
        }
        return next
    }
}

extension TableMetadata {
    var historyNames: [String] { history.map { name(at: $0["metadata-file"]?.string ?? "") } }

    /// How many old metadata files are kept: from 8 to 100, as many as hold about 32 MiB of partition offsets.
    fileprivate var historyLength: Int {
        let size: Int = snapshots.count * (properties[Self.offsetsName]?.utf8.count ?? 0)
        return max(8, min(100, (32 << 20) / (size + 1)))
    }
}
