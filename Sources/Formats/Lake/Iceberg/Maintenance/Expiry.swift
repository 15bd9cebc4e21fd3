import Avro
package import Bytes
import Encoding
package import Syscalls

/// The timing of snapshot expiry.
///
/// Every commit adds a snapshot, which keeps its files alive. Old snapshots expire in batches, in two
/// steps. First a commit removes them from the metadata, and stores a list of the objects that only
/// they referred to. The table's property `strom.expired` names these lists. An hour later, the objects
/// are deleted.
private enum Expiry {
    /// How long the objects of expired snapshots stay, so that running queries can finish.
    static let graceMs: Int64 = 3_600_000
    /// The maximum number of snapshots that expire in one commit, which bounds its work.
    static let maxBatchSize: Int = 100
}

extension TableMetadata {
    /// The lists of objects to delete, and when each is due, the earliest first.
    var expiredLists: [(name: String, due: Timestamp)] {
        get {
            let json = JSON(reading: Array((properties["strom.expired"] ?? "{}").utf8))
            return (json?.members ?? []).map { ($0.0, Timestamp(rawValue: $0.1.quantity ?? 0)) }
        }
        set {
            let json = JSON.object(newValue.map { ($0.name, .int($0.due.rawValue)) })
            properties["strom.expired"] = newValue.isEmpty ? nil : json.text
        }
    }
}

extension TableFolder {
    /// Lets old snapshots expire, and deletes the objects of those that expired an hour ago.
    ///
    /// The snapshots of `table` must be those of a committed version.
    ///
    /// - Returns: whether it has changed `table`, which should then be committed even without rows.
    @discardableResult package func expire(
        _ table: inout TableMetadata, keepingMs retention: Int64, at now: Timestamp, id: Uuid
    ) throws(TableError) -> Bool {
        let hasDeleted: Bool = try deleteExpired(&table, dueAt: now)
        let references: [SnapshotReference] = table.references
        if !table.sharesFiles {
            table.references = references.filter { table.end(of: $0).map { $0 > now } ?? true }
        }
        let policy = SnapshotPolicy(of: table, keepingMs: retention)
        return try expire(&table, by: policy, at: now, id: id) || hasDeleted
            || table.references != references
    }

    /// Lets a batch of the snapshots with lower sequence numbers expire, whatever their age.
    ///
    /// Those of tags and other branches stay, and so do staged ones. It returns whether it has changed `table`.
    package func expire(
        _ table: inout TableMetadata, before sequenceNumber: Int64, at now: Timestamp, id: Uuid
    ) throws(TableError) -> Bool {
        let policy = SnapshotPolicy(of: table, keepingMs: .max, from: sequenceNumber)
        return try expire(&table, by: policy, at: now, id: id)
    }

    /// Deletes the objects of expired snapshots, by default also of those whose hour has not passed.
    ///
    /// The expiry must have been committed. It returns whether it has changed `table`.
    @discardableResult package func deleteExpired(
        _ table: inout TableMetadata, dueAt now: Timestamp = .distantFuture
    ) throws(TableError) -> Bool {
        let lists = table.expiredLists.prefix { $0.due <= now }
        guard !lists.isEmpty, !table.sharesFiles else { return false }
        for list in lists {
            // Another writer may have added a file again meanwhile.
            let objects: [String] = try unused(among: names(in: list.name), in: table)
            try TableFolder(store, prefix: "").delete(objects.compactMap { key(of: $0, in: table) })
            try delete([list.name])
        }
        table.expiredLists.removeFirst(lists.count)
        return true
    }

    private func expire(
        _ table: inout TableMetadata, by policy: SnapshotPolicy, at now: Timestamp, id: Uuid
    ) throws(TableError) -> Bool {
        guard !table.sharesFiles, let due = policy.due, due <= now else { return false }
        let old: [Snapshot] = Array(
            table.snapshots.filter { policy.mayExpire($0, at: now) }.prefix(Expiry.maxBatchSize))
        let ids = Set(old.map(\.id))
        var rest: TableMetadata = table
        rest.snapshots.removeAll { ids.contains($0.id) }
        let objects: [String] = try unused(
            among: garbage(of: old, in: table), in: rest, addedUpTo: old.last?.sequenceNumber ?? 0)
        // Some stores of tables take only names like those of Iceberg's own files.
        let name = "metadata/\(id.hyphenated).avro"
        var list = AvroFileWriter(schema: "string", marker: id)
        for object in objects { list.append(.string(object)) }
        try write(name, list.finish())
        rest.expiredLists.append((name, now.advanced(byMilliseconds: Expiry.graceMs)))
        let used = Set(rest.snapshots.map(\.schemaId) + [rest.schemaId])
        rest.schemas.removeAll { !used.contains($0["schema-id"]?.smallInteger) }
        table = rest
        return true
    }

    /// The names and locations in a list of objects to delete; none if it is gone.
    func names(in list: String) throws(TableError) -> [String] {
        guard let bytes = try readIfPresent(list) else { return [] }
        var reader: AvroFileReader = try AvroFileReader(bytes, name: list)
        var names: [String] = []
        while let value = try reader.next() { names.append(value.string ?? "") }
        return names
    }

    /// Returns the objects of these snapshots that their children no longer use, or the current snapshot if there is no child.
    ///
    /// Where Strom is the only writer, no other snapshot refers to them.
    private func garbage(of old: [Snapshot], in table: TableMetadata) throws(TableError) -> [String]
    {
        var objects: Set<String> = []
        var last: (id: Int64?, manifests: [Manifest]) = (nil, [])
        for snapshot in old {
            let child: Snapshot? = table.snapshots.last { $0.parentId == snapshot.id }
            let before =
                last.id == snapshot.id ? last.manifests : try manifests(of: snapshot, in: table)
            let after = try manifests(of: child ?? table.currentSnapshot, in: table)
            last = (child?.id, after)
            let kept = Set(after.map(\.path))
            let dropped: [Manifest] = before.filter { !kept.contains($0.path) }
            objects.formUnion(([snapshot.manifestList] + dropped.map(\.path)).map(table.name(at:)))
            // A child lists the files that it has removed.
            let changed: [Manifest] = after.filter {
                $0.snapshotId == child?.id && $0.hasDeletedFiles
            }
            for manifest in child == nil && table.mayHaveOtherWriters ? dropped : changed {
                var reader = try open(manifest, in: table)
                while let entry = try reader.next() {
                    if (entry.status == .deleted) == (child != nil) {
                        objects.formUnion(entry.file.objectNames)
                    }
                }
            }
        }
        return objects.sorted()
    }

    /// Returns the objects in the table's folders that no snapshot refers to, however their locations are written.
    ///
    /// A snapshot of Strom adds only new objects to those of its parent, so it is skipped if that parent still exists. The
    /// exceptions are the snapshots up to the sequence number `newest`, which may have added the objects in question.
    private func unused(
        among objects: [String], in table: TableMetadata, addedUpTo newest: Int64 = 0
    )
        throws(TableError) -> [String]
    {
        let settings: [String] = ["data", "metadata", "object-storage", "folder-storage"]
        let folders: [String] =
            [table.location] + settings.compactMap { table.properties["write.\($0).path"] }
        var unused: [String?: String] = [:]
        for object in objects
        where folders.contains(where: { Location.path(of: table.url(of: object), in: $0) != nil }) {
            unused[key(of: object, in: table)] = object
        }
        let ids = Set<Int64?>(table.snapshots.map(\.id))
        var known: Set<String> = []
        for snapshot in table.snapshots where table.mayHaveOtherWriters {
            if snapshot.isOwn, snapshot.sequenceNumber > newest, ids.contains(snapshot.parentId) {
                continue
            }
            unused[key(of: snapshot.manifestList, in: table)] = nil
            for manifest in try manifests(of: snapshot, in: table)
            where known.insert(manifest.path).inserted {
                unused[key(of: manifest.path, in: table)] = nil
                var reader = try open(manifest, in: table)
                while let entry = try reader.next() {
                    guard entry.status != .deleted else { continue }
                    for name in entry.file.objectNames { unused[key(of: name, in: table)] = nil }
                }
            }
        }
        return unused.values.sorted()
    }
}
