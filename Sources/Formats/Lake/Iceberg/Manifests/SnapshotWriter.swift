import Bytes

/// Writes the manifests and the manifest list of one new snapshot.
///
/// Added files go into new manifests. The previous snapshot's manifests are reused, except those that
/// lose a file and small ones that merge. So most commits write little, however large the table is.
///
/// In memory it holds the manifest list, one manifest that it reads, and one for each spec that it writes.
struct SnapshotWriter {
    /// The number of small manifests beyond which they merge, which bounds what a query must open.
    private static let maxSmallManifests: Int = 32

    private let folder: TableFolder
    private let table: TableMetadata
    private let id: Uuid
    private var snapshot: Snapshot
    /// The open manifest writers by partition spec id; the keys for delete manifests count down from -1.
    private var writers: [Int: ManifestWriter] = [:]
    private var manifests: [Manifest] = []
    /// The delete files of other writers that leave with their data files.
    private var dropped: [DataFile] = []

    init(in folder: TableFolder, of table: TableMetadata, id: Uuid) {
        self.folder = folder
        self.table = table
        self.id = id
        let snapshotId = Int64((id.high ^ id.low) >> 1) | 1
        snapshot = Snapshot(
            id: snapshotId, parentId: table.currentSnapshotId,
            sequenceNumber: table.lastSequenceNumber + 1, time: table.updated,
            manifestList: table.url(of: "metadata/snap-\(snapshotId)-1-\(id.hyphenated).avro"),
            schemaId: table.schemaId)
    }

    mutating func write(_ change: TableChange) throws(TableError) -> Snapshot {
        if change.operation == .replace,
            change.added.rowCount != change.removed.rowCount
                - change.removedDeletes.entries.rowCount - change.droppedRows
        {
            throw .conflict("a merge has other rows than the files that it replaces")
        }
        if table.mayHaveOtherWriters,
            let file = change.removed.first(where: { !table.canRemove($0) })
        {
            throw .unreadable(
                "\(file.name) has a partition spec that Strom cannot write; rewrite it with the catalog's tools"
            )
        }
        for file in change.added + change.addedDeletes.entries {
            try append(Manifest.Entry(status: .added, snapshotId: snapshot.id, file: file))
        }
        try carryOver(
            without: change.removed + change.removedDeletes.entries, seals: change.purge == .seal)
        for specId in writers.keys.sorted() { try endManifest(of: specId) }
        manifests.sort { $0.minSequenceNumber > $1.minSequenceNumber }
        if table.formatVersion >= 3 { assignRowIds() }
        try writeList()
        summarize(change)
        return snapshot
    }

    /// Keeps the manifests of the last snapshot, and rewrites those that lose a file or merge.
    ///
    /// The seal of a ``Purge`` also rewrites those that still describe a removed file.
    private mutating func carryOver(without removed: [DataFile], seals: Bool) throws(TableError) {
        let old = try folder.manifests(of: table.currentSnapshot, in: table)
            .filter { $0.liveFileCount > 0 }
        let isUpsert = table.isUpsert
        let small = old.filter { ($0.hasData || isUpsert) && ManifestWriter.isSmall($0) }
        let merges = small.count - Set(small.map(\.specId)).count + 1 >= Self.maxSmallManifests
        let numbers = Set(removed.map(\.sequenceNumber))
        var missing = Set(removed.map(\.name))
        for manifest in old {
            guard manifest.hasData || isUpsert else {
                try carryOver(foreignDeletes: manifest, withoutThoseOf: removed)
                continue
            }
            let isMerged: Bool =
                merges && ManifestWriter.isSmall(manifest) || seals && manifest.hasDeletedFiles
            let mayLose: Bool = !missing.isEmpty && manifest.spans(numbers)
            let reader = isMerged || mayLose ? try folder.openIfKnown(manifest, in: table) : nil
            var isRewritten = isMerged
            if !isMerged, let reader { isRewritten = try reader.hasFile(among: missing) }
            guard isRewritten, var reader else {
                manifests.append(manifest)
                continue
            }
            while var entry = try reader.next() {
                guard entry.status != .deleted else { continue }
                entry.status = .existing
                if missing.remove(entry.file.name) != nil {
                    entry.status = .deleted
                    entry.snapshotId = snapshot.id
                }
                try append(entry)
            }
        }
        if let name = missing.min() { throw .conflict("the table has no file \(name)") }
    }

    /// Removes the delete files that apply only to removed data files, as Iceberg demands for deletion vectors.
    private mutating func carryOver(
        foreignDeletes manifest: Manifest, withoutThoseOf removed: [DataFile]
    ) throws(TableError) {
        let targets = Set<String?>(removed.map { table.url(of: $0.name) })
        var reader = removed.isEmpty ? nil : try folder.openIfKnown(manifest, in: table)
        var entries: [Manifest.Entry] = []
        while var entry = try reader?.next() {
            guard entry.status != .deleted else { continue }
            entry.status = .existing
            if targets.contains(ForeignDelete(entry).target) {
                entry.status = .deleted
                entry.snapshotId = snapshot.id
                dropped.append(entry.file)
            }
            entries.append(entry)
        }
        guard entries.contains(where: { $0.status == .deleted }) else {
            return manifests.append(manifest)
        }
        for entry in entries { try append(entry) }
    }

    private mutating func append(_ entry: Manifest.Entry) throws(TableError) {
        let hasData: Bool = entry.hasData
        let specId = hasData ? entry.file.specId : ~entry.file.specId
        if writers[specId] == nil {
            let spec = try table.spec(id: entry.file.specId)
            writers[specId] = ManifestWriter(
                of: spec, in: table, for: snapshot, hasData: hasData, marker: id)
        }
        writers[specId]?.append(entry)
        if writers[specId]?.isFull == true { try endManifest(of: specId) }
    }

    private mutating func endManifest(of specId: Int) throws(TableError) {
        guard var writer = writers.removeValue(forKey: specId) else { return }
        let name = "metadata/\(id.hyphenated)-m\(manifests.count).avro"
        let (bytes, manifest) = writer.finish(as: name)
        try folder.write(name, bytes)
        manifests.append(manifest)
    }

    /// Row lineage: each new manifest gets a range, from which its files without an id inherit theirs.
    private mutating func assignRowIds() {
        var next = table.nextRowId
        for index in manifests.indices {
            guard manifests[index].hasData, manifests[index].firstRowId == nil else { continue }
            manifests[index].firstRowId = next
            next &+= manifests[index].liveRowCount
        }
        snapshot.rowIds = table.nextRowId..<max(next, table.nextRowId)
    }

    private func writeList() throws(TableError) {
        var metadata: [(String, String)] = [
            ("snapshot-id", String(snapshot.id)),
            ("parent-snapshot-id", snapshot.parentId.map { String($0) } ?? "null"),
            ("sequence-number", String(snapshot.sequenceNumber)),
            ("format-version", String(table.formatVersion)),
        ]
        if let ids = snapshot.rowIds { metadata.append(("first-row-id", String(ids.lowerBound))) }
        var list = AvroFileWriter(
            schema: ManifestSchema.listEntry(formatVersion: table.formatVersion),
            metadata: metadata, marker: id)
        for manifest in manifests { list.append(manifest.value) }
        try folder.write(table.name(at: snapshot.manifestList), list.finish())
    }

    private mutating func summarize(_ change: TableChange) {
        let added = change.added
        let removed = change.removed
        let data = manifests.filter(\.hasData)
        let before: Int64 = table.currentSnapshot?.byteCount ?? 0
        let new = change.addedDeletes.entries
        let old = change.removedDeletes.entries + dropped
        let gained = added.byteCount &+ new.byteCount
        let lost = removed.byteCount &+ old.byteCount
        let counts: [(String, Int64)] = [
            ("added-data-files", Int64(added.count)), ("added-records", added.rowCount),
            ("added-files-size", gained), ("deleted-data-files", Int64(removed.count)),
            ("deleted-records", removed.rowCount), ("removed-files-size", lost),
            ("total-data-files", data.reduce(0) { $0 + $1.liveFileCount }),
            ("total-records", data.reduce(0) { $0 &+ $1.liveRowCount }),
            ("total-files-size", before &+ gained &- lost),
            ("added-delete-files", Int64(new.count)), ("added-position-deletes", new.rowCount),
            ("removed-delete-files", Int64(old.count)), ("removed-position-deletes", old.rowCount),
        ]
        var summary = change.summary
        for (name, count) in counts where count != 0 || name.hasPrefix("total") {
            summary[name] = String(count)
        }
        let deletes = manifests.filter { !$0.hasData }
        let equalities: Int64 = table.currentSnapshot?.total("equality-deletes") ?? 0
        summary["total-delete-files"] = String(deletes.reduce(0) { $0 + $1.liveFileCount })
        summary["total-equality-deletes"] = String(equalities)
        summary["total-position-deletes"] = String(
            max(0, deletes.reduce(-equalities) { $0 &+ $1.liveRowCount }))
        for name in [TableMetadata.topicIdName, TableMetadata.offsetsName] {
            summary[name] = table.properties[name]
        }
        // Merged rows get new ids, so with row lineage they count as deleted and added again.
        let renumbers: Bool = change.operation == .replace && table.formatVersion >= 3
        summary["operation"] = renumbers ? "overwrite" : change.operation.rawValue
        snapshot.summary = summary
    }
}

extension Manifest {
    /// Whether it may have a live file with one of these sequence numbers; nil stands for any.
    fileprivate func spans(_ numbers: Set<Int64?>) -> Bool {
        numbers.contains { number in
            number.map { minSequenceNumber <= $0 && $0 <= sequenceNumber } ?? true
        }
    }
}

extension ManifestReader {
    fileprivate func hasFile(among names: Set<String>) throws(TableError) -> Bool {
        var reader = self
        while let entry = try reader.next() {
            if entry.status != .deleted, names.contains(entry.file.name) { return true }
        }
        return false
    }
}

extension [DataFile] {
    var rowCount: Int64 { reduce(0) { $0 &+ $1.rowCount } }
    var byteCount: Int64 { reduce(0) { $0 &+ $1.byteCount } }
}
