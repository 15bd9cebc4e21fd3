import Encoding
package import Iceberg
import Parquet
import Syscalls

/// Delta Lake: a JSON file in `_delta_log` for each commit, and checkpoints in Parquet.
///
/// The log refers to the same Parquet files as the Iceberg table. Each commit becomes `add` and
/// `remove` actions. `LogEntry` decides its version, and when to write a checkpoint and trim the log.
package struct DeltaFormat: TableFormat {
    package let name: String = "delta"

    /// The format has no settings.
    package init() {}

    package func objects(for commit: FormatCommit, state: inout String?) throws(TableError)
        -> [FormatObject]
    {
        guard let entry = try LogEntry.next(for: commit, first: 0, state: &state) else { return [] }
        var objects = [
            FormatObject(name: Self.name(entry.version, "json"), text: try log(entry, of: commit))
        ]
        if entry.isCheckpoint, entry.version > 0 {
            let (bytes, count) = try checkpoint(of: commit)
            let name = Self.name(entry.version, "checkpoint.parquet")
            // After a gap in the log, the commit cannot be read without its checkpoint.
            objects.insert(FormatObject(name: name, bytes: bytes), at: entry.isFresh ? 0 : 1)
            let hint = JSON.object([("version", JSON(entry.version)), ("size", JSON(count))])
            objects.append(FormatObject(name: "_delta_log/_last_checkpoint", text: hint.text))
        }
        for version in entry.trimmed {
            objects.append(FormatObject(deleting: Self.name(version, "json")))
            guard entry.trims(checkpoint: version) else { continue }
            objects.append(FormatObject(deleting: Self.name(version, "checkpoint.parquet")))
        }
        return objects
    }

    private static func name(_ version: Int, _ ending: String) -> String {
        let zeros = String(repeating: "0", count: 20 - String(version).count)
        return "_delta_log/\(zeros)\(version).\(ending)"
    }

    private func log(_ entry: LogEntry, of commit: FormatCommit) throws(TableError) -> String {
        let table = commit.table
        let changesData = !entry.isMerge(commit)
        let deletes = try commit.folder.deleteFiles(of: table)
        // A file with a new vector is removed with its old one, and added again.
        let changed = entry.isFresh ? [] : try filesWithNewDeletes(in: commit)
        let removed = entry.removed(in: commit) + changed
        let removal: JSON = commit.change.offsets != nil ? "MERGE" : "DELETE"
        let operation: JSON = !changesData ? "OPTIMIZE" : removed.isEmpty ? "WRITE" : removal
        var earlier: [String: DeleteFile] = [:]
        for file in commit.change.removedDeletes { earlier[file.target] = file }
        let time = JSON.int(table.updated.rawValue)
        let information: [(String, JSON)] = [
            ("timestamp", time), ("operation", operation), ("engineInfo", "Strom"),
        ]
        var text = ""
        func append(_ action: JSON) { text += action.text + "\n" }
        append(Self.action("commitInfo", information + table.position))
        if entry.hasNewColumns { Self.definition(of: table).forEach(append) }
        for file in removed {
            var members: [(String, JSON)] = [
                ("path", .string(file.name)), ("deletionTimestamp", time),
                ("dataChange", .bool(changesData)), ("extendedFileMetadata", .bool(true)),
                ("partitionValues", .object([])), ("size", .int(file.byteCount)),
            ]
            if let old = earlier[table.url(of: file.name)] { members.append(old.descriptor) }
            append(Self.action("remove", members))
        }
        let statistics = DeltaStatistics(of: table.fields)
        func add(_ file: DataFile) {
            let own = deletes[table.url(of: file.name)]
            append(Self.add(file, own, with: statistics, at: time, changesData: changesData))
        }
        changed.forEach(add)
        try entry.forEachAdded(in: commit, add)
        return text
    }

    private func filesWithNewDeletes(in commit: FormatCommit) throws(TableError) -> [DataFile] {
        let targets = Set(commit.change.addedDeletes.map { $0.target })
        guard !targets.isEmpty else { return [] }
        var files: [DataFile] = []
        try commit.folder.forEachFile(of: commit.table) { file in
            if targets.contains(commit.table.url(of: file.name)) { files.append(file) }
        }
        return files
    }

    private func checkpoint(of commit: FormatCommit) throws(TableError) -> ([UInt8], Int) {
        let table = commit.table
        let statistics = DeltaStatistics(of: commit.table.fields)
        let deletes = try commit.folder.deleteFiles(of: table)
        var checkpoint = DeltaCheckpoint(hasVectors: table.isUpsert)
        for action in Self.definition(of: table) { checkpoint.append(action) }
        try commit.folder.forEachFile(of: table) { file in
            let time = JSON.int(table.updated.rawValue)
            let own = deletes[table.url(of: file.name)]
            checkpoint.append(Self.add(file, own, with: statistics, at: time, changesData: false))
        }
        return checkpoint.finish()
    }

    /// The actions `protocol` and `metaData`.
    private static func definition(of table: TableMetadata) -> [JSON] {
        let types = Leaf.all(of: table.fields).map(\.type)
        var features: [JSON] = []
        if types.contains(.timestamp) { features.append("timestampNtz") }
        if types.contains(.variant) { features.append("variantType") }
        if table.isUpsert { features.append("deletionVectors") }
        let settings: [(String, JSON)] =
            table.isUpsert ? [("delta.enableDeletionVectors", "true")] : []
        var versions: [(String, JSON)] = [
            ("minReaderVersion", .int(features.isEmpty ? 1 : 3)),
            ("minWriterVersion", .int(features.isEmpty ? 2 : 7)),
        ]
        if !features.isEmpty {
            // Spark takes a required column for an invariant, and refuses to read a table that lacks the feature.
            let forWriters: [JSON] = features + [JSON.string("invariants")]
            versions += [
                ("readerFeatures", .array(features)), ("writerFeatures", .array(forWriters)),
            ]
        }
        let metadata: [(String, JSON)] = [
            ("id", .string(table.uuid)),
            ("format", .object([("provider", "parquet"), ("options", .object([]))])),
            ("schemaString", .string(json(of: .struct(table.fields)).text)),
            ("partitionColumns", .array([])), ("configuration", .object(settings)),
        ]
        return [action("protocol", versions), action("metaData", metadata)]
    }

    private static func add(
        _ file: DataFile, _ deletes: DeleteFile?, with statistics: DeltaStatistics, at time: JSON,
        changesData: Bool
    ) -> JSON {
        let members: [(String, JSON)] = [
            ("path", .string(file.name)), ("partitionValues", .object([])),
            ("size", .int(file.byteCount)), ("modificationTime", time),
            ("dataChange", .bool(changesData)),
            ("stats", .string(statistics.json(of: file, hasDeletes: deletes != nil).text)),
        ]
        return action("add", deletes.map { members + [$0.descriptor] } ?? members)
    }

    private static func action(_ name: String, _ members: [(String, JSON)]) -> JSON {
        .object([(name, .object(members))])
    }

    private static func json(of type: ColumnType) -> JSON {
        switch type {
        case .int: "integer"
        case .timestamptz: "timestamp"
        case .timestamp: "timestamp_ntz"
        case .decimal(let precision, let scale): "decimal(\(precision),\(scale))"
        case .struct(let fields):
            .object([("type", "struct"), ("fields", .array(fields.map(json(ofField:))))])
        case .list(let element):
            .object([
                ("type", "array"), ("elementType", json(of: element.type)),
                ("containsNull", .bool(!element.isRequired)),
            ])
        case .map(let key, let value):
            .object([
                ("type", "map"), ("keyType", json(of: key.type)),
                ("valueType", json(of: value.type)),
                ("valueContainsNull", .bool(!value.isRequired)),
            ])
        case .boolean, .long, .float, .double, .date, .string, .binary, .variant: type.icebergJSON
        }
    }

    private static func json(ofField field: Field) -> JSON {
        .object([
            ("name", .string(field.name)), ("type", json(of: field.type)),
            ("nullable", .bool(!field.isRequired)), ("metadata", .object([])),
        ])
    }
}
