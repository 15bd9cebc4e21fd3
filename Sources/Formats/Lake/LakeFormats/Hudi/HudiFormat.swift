import Encoding
package import Iceberg
import ObjectStorage

/// Hudi: a copy-on-write table of version 6, whose timeline is in `.hoodie`.
///
/// Hudi has no manifests: its readers list the folder. They read a file if the *instant* (the commit
/// time) in its name is in the timeline or before it, unless a `replacecommit` names the file. Trimming
/// the timeline would thus make removed files visible again.
///
/// So a checkpoint names every file in the folder that is not part of the table: the orphans, and the
/// files that wait for their snapshots to expire. Only then can the timeline be trimmed. The checkpoint
/// leaves out the files that the rest of the timeline names, because Trino refuses a file that is replaced twice.
package struct HudiFormat: TableFormat {
    package let name: String = "hudi"

    /// The format has no settings.
    package init() {}

    package func objects(for commit: FormatCommit, state: inout String?) throws(TableError)
        -> [FormatObject]
    {
        guard let entry = try LogEntry.next(for: commit, first: 0, state: &state) else { return [] }
        let instant = try instant(of: commit)
        var replaced = commit.change.removed.map(\.name)
        var old: [String] = []
        if entry.isCheckpoint {
            let listed = try list(commit.folder)
            var dead = Set(listed.files)
            try commit.folder.forEachFile(of: commit.table) { dead.remove($0.name) }
            // A fresh entry deletes the whole timeline, because a gap would hide the files of the missed commits.
            old = listed.timeline.dropLast(entry.isFresh ? 0 : LogEntry.checkpointInterval)
            let kept: [String] = Array(listed.timeline.dropFirst(old.count))
            let named: Set<String> = try replacedIds(in: kept, of: commit.folder)
            replaced = dead.filter { !named.contains(Self.fileId($0)) }.sorted()
        }
        let action = replaced.isEmpty ? "commit" : "replacecommit"
        let metadata = try metadata(entry, of: commit, replacing: replaced)
        var objects = [FormatObject(name: ".hoodie/\(instant).\(action)", text: metadata.text)]
        objects += old.map(FormatObject.init(deleting:))
        guard entry.isFresh else { return objects }
        return objects + [
            FormatObject(
                name: ".hoodie_partition_metadata",
                text: "commitTime=\(instant)\npartitionDepth=0\n"),
            FormatObject(name: ".hoodie/hoodie.properties", text: Self.properties),
        ]
    }

    private static let properties: String = """
        hoodie.table.name=strom
        hoodie.table.type=COPY_ON_WRITE
        hoodie.table.version=6
        hoodie.timeline.layout.version=1
        hoodie.table.timeline.timezone=UTC
        hoodie.table.base.file.format=PARQUET
        hoodie.table.keygenerator.class=org.apache.hudi.keygen.NonpartitionedKeyGenerator
        hoodie.populate.meta.fields=false
        hoodie.datasource.write.drop.partition.columns=false

        """

    /// The instant in the names of the new files, or else the commit's time.
    private func instant(of commit: FormatCommit) throws(TableError) -> String {
        let names = commit.change.added.map(\.name)
        let own = DataFile.name(id: commit.id, instant: commit.table.instant)
        let instants = Set((names.isEmpty ? [own] : names).map { $0.suffix(25).prefix(17) })
        guard instants.count == 1, let instant = instants.first else {
            throw .conflict("the files of a commit have several instants")
        }
        return String(instant)
    }

    /// The names of the Parquet files in the folder itself, and of the timeline's commits in their order.
    private func list(_ folder: TableFolder) throws(TableError)
        -> (files: [String], timeline: [String])
    {
        let names: [String]
        do {
            names = try folder.store.listAll(folder.prefix).compactMap { folder.name(of: $0.key) }
        } catch {
            throw .store(error, key: folder.prefix)
        }
        let timeline = names.filter { $0.hasPrefix(".hoodie/") && $0.hasSuffix("commit") }
        return (names.filter { $0.hasSuffix(".parquet") && !$0.contains("/") }, timeline)
    }

    /// The ids of the files that these commits of the timeline replace.
    private func replacedIds(in commits: [String], of folder: TableFolder) throws(TableError)
        -> Set<String>
    {
        var ids: Set<String> = []
        for name in commits where name.hasSuffix(".replacecommit") {
            let bytes: [UInt8] = try folder.read(name)
            let items: [JSON]? = JSON(reading: bytes)?["partitionToReplaceFileIds"]?[""]?.items
            ids.formUnion((items ?? []).compactMap(\.string))
        }
        return ids
    }

    private static func fileId(_ name: String) -> String { String(name.prefix { $0 != "_" }) }

    private func widestFile(of commit: FormatCommit) throws(TableError) -> DataFile? {
        var widest: DataFile?
        try commit.folder.forEachFile(of: commit.table) { file in
            if file.columns.last?.id ?? 0 > widest?.columns.last?.id ?? -1 { widest = file }
        }
        return widest
    }

    private func metadata(_ entry: LogEntry, of commit: FormatCommit, replacing replaced: [String])
        throws(TableError) -> JSON
    {
        func fileId(_ name: String) -> JSON { .string(Self.fileId(name)) }
        var files = commit.change.added
        var extra = commit.table.position
        if let schema = HudiSchema.json(of: commit.table.fields) {
            extra.append(("schema", .string(schema.text)))
        } else if files.isEmpty, var widest = try widestFile(of: commit) {
            // Readers then take the schema from a file of the last commit. So a commit without files lists the file
            // with the most columns, as written with no rows.
            widest.rowCount = 0
            files = [widest]
        }
        let written: [JSON] = files.map { file in
            .object([
                ("fileId", fileId(file.name)), ("path", .string(file.name)), ("prevCommit", "null"),
                ("partitionPath", ""), ("numWrites", .int(file.rowCount)),
                ("numInserts", .int(file.rowCount)), ("totalWriteBytes", .int(file.byteCount)),
                ("fileSizeInBytes", .int(file.byteCount)),
            ])
        }
        let operation: JSON =
            entry.isMerge(commit) ? "CLUSTER" : replaced.isEmpty ? "INSERT" : "INSERT_OVERWRITE"
        var members: [(String, JSON)] = [
            ("partitionToWriteStats", .object(written.isEmpty ? [] : [("", .array(written))])),
            ("compacted", .bool(false)), ("extraMetadata", .object(extra)),
            ("operationType", operation),
        ]
        if !replaced.isEmpty {
            let ids = JSON.array(replaced.map(fileId))
            members.append(("partitionToReplaceFileIds", .object([("", ids)])))
        }
        return .object(members)
    }
}
