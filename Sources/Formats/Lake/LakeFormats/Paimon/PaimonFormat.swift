import Avro
import Encoding
package import Iceberg
import Syscalls

/// Paimon: an append table without buckets, whose manifests name the files by their URLs.
///
/// A snapshot has two lists of manifests: its base, for the table before it, and its delta.
package struct PaimonFormat: TableFormat {
    package let name: String = "paimon"

    /// The format has no settings.
    package init() {}

    package func objects(for commit: FormatCommit, state: inout String?) throws(TableError)
        -> [FormatObject]
    {
        guard let entry = try LogEntry.next(for: commit, first: 1, state: &state) else { return [] }
        let version = entry.version
        let table = commit.table
        var delta = PaimonManifest(named: "manifest-\(version)-delta", of: commit)
        for file in entry.removed(in: commit) { delta.append(file, isAdded: false) }
        try entry.forEachAdded(in: commit) { delta.append($0, isAdded: true) }
        var objects: [FormatObject] = []
        var schemaIds = delta.schemaIds
        var base: [AvroValue] = []
        if !entry.isCheckpoint {
            base = try list(Self.list(version - 1, "base"), in: commit.folder)
            base += try list(Self.list(version - 1, "delta"), in: commit.folder)
        } else if !entry.isFresh {
            var whole = try manifest(before: commit, named: "manifest-\(version)-base")
            base = whole.finish(into: &objects)
        }
        for (part, manifests) in [("base", base), ("delta", delta.finish(into: &objects))] {
            let bytes = PaimonManifest.list(of: manifests, marker: commit.id)
            objects.append(FormatObject(name: "manifest/" + Self.list(version, part), bytes: bytes))
        }
        schemaIds.insert(table.highestLeafId)
        if !entry.hasNewColumns { schemaIds.remove(table.highestLeafId) }
        for id in schemaIds.sorted() {
            let schema = PaimonSchema.json(of: table.fields, id: id)
            objects.append(FormatObject(name: "schema/schema-\(id)", text: schema.text))
        }
        let snapshot = snapshot(entry, of: commit, addingRows: delta.rowCount)
        objects.append(FormatObject(name: "snapshot/snapshot-\(version)", text: snapshot.text))
        objects.append(FormatObject(name: "snapshot/LATEST", text: String(version)))
        return objects + trim(entry)
    }

    private static func list(_ version: Int, _ part: String) -> String {
        "manifest-list-\(version)-\(part)"
    }

    private func list(_ name: String, in folder: TableFolder) throws(TableError) -> [AvroValue] {
        var reader = try AvroFileReader(folder.read("manifest/" + name), name: name)
        var manifests: [AvroValue] = []
        while let record = try reader.next() {
            guard let manifest = PaimonManifest.description(copying: record) else {
                throw .unreadable("\(name) is no manifest list of Paimon")
            }
            manifests.append(manifest)
        }
        return manifests
    }

    /// One manifest with the files that the table had before the commit.
    private func manifest(before commit: FormatCommit, named name: String) throws(TableError)
        -> PaimonManifest
    {
        var manifest = PaimonManifest(named: name, of: commit)
        let added = Set(commit.change.added.map(\.name))
        try commit.folder.forEachFile(of: commit.table) { file in
            if !added.contains(file.name) { manifest.append(file, isAdded: true) }
        }
        for file in commit.change.removed { manifest.append(file, isAdded: true) }
        return manifest
    }

    private func snapshot(_ entry: LogEntry, of commit: FormatCommit, addingRows rowCount: Int64)
        -> JSON
    {
        let version = entry.version
        let table = commit.table
        let kind: JSON =
            entry.isMerge(commit)
            ? "COMPACT" : entry.removed(in: commit).isEmpty ? "APPEND" : "OVERWRITE"
        return .object([
            ("version", .int(3)), ("id", JSON(version)), ("schemaId", JSON(table.highestLeafId)),
            ("baseManifestList", .string(Self.list(version, "base"))),
            ("deltaManifestList", .string(Self.list(version, "delta"))),
            ("commitUser", "strom"), ("commitIdentifier", JSON(version)), ("commitKind", kind),
            ("timeMillis", .int(table.updated.rawValue)),
            ("totalRecordCount", .int(table.currentSnapshot?.rowCount ?? 0)),
            ("deltaRecordCount", .int(rowCount)), ("properties", .object(table.position)),
        ])
    }

    private func trim(_ entry: LogEntry) -> [FormatObject] {
        guard entry.isFresh || !entry.trimmed.isEmpty else { return [] }
        let earliest = entry.isFresh ? entry.version : entry.trimmed.upperBound
        var names = entry.trimmed.map { "snapshot/snapshot-\($0)" }
        for version in entry.trimmed {
            names += ["base", "delta"].map { "manifest/" + Self.list(version, $0) }
            names.append("manifest/manifest-\(version)-delta")
            if entry.trims(checkpoint: version) {
                names.append("manifest/manifest-\(version)-base")
            }
        }
        return [FormatObject(name: "snapshot/EARLIEST", text: String(earliest))]
            + names.map(FormatObject.init(deleting:))
    }
}
