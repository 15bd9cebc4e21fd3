package import Bytes
package import Configuration
import Encoding
package import Parquet
package import Syscalls

/// The metadata of an Iceberg table, in version 2 or 3.
///
/// A committer loads it, changes its columns and properties, and commits it with ``TableFolder``.
package struct TableMetadata: Equatable, Sendable {
    /// The property and the entry of summaries with each partition's next offset, such as `{"0":120,"1":97}`.
    package static let offsetsName: String = "strom.offsets"
    /// The property and the entry of summaries with the id of the topic.
    package static let topicIdName: String = "strom.topic.id"

    /// The Iceberg format version: 2, or 3 once the table has had a Variant column.
    package internal(set) var formatVersion: Int = 2
    package let uuid: String
    /// The URL of the table's folder, without a slash at the end.
    package let location: String
    package internal(set) var updated: Timestamp = Timestamp(rawValue: 0)
    package internal(set) var fields: [Field] = []
    package internal(set) var lastFieldId: Int = 0
    /// The spec of new files.
    package internal(set) var spec: PartitionSpec = PartitionSpec(id: 0, parts: [])
    package var properties: [String: String] = [:]
    /// The oldest first.
    package internal(set) var snapshots: [Snapshot] = []
    /// The name under which it was loaded or stored; nil before that, and for an external catalog.
    var fileName: String?
    var currentSnapshotId: Int64?
    /// The sequence number of the newest snapshot.
    package internal(set) var lastSequenceNumber: Int64 = 0
    var nextRowId: Int64 = 0
    var schemaId: Int = -1
    /// Schemas and specs stay JSON, because another writer may have added what Strom does not know.
    var schemas: [JSON] = []
    var specs: [JSON] = []
    var lastPartitionId: Int = 999
    /// The files that held the metadata before, the oldest first, as `metadata-log` has them.
    var history: [JSON] = []
    /// The tags and the branches other than `main`, which other writers have made.
    var references: [SnapshotReference] = []
    /// The ``SnapshotReference/settings`` of `main`.
    var mainSettings: [String: Int64] = [:]

    /// Whether it has come from an external catalog, or is new.
    var mayHaveOtherWriters: Bool { fileName == nil }

    /// What readers see; nil for a table that never had a row.
    package var currentSnapshot: Snapshot? { snapshots.last { $0.id == currentSnapshotId } }

    /// Each partition's next offset, as of the last commit that had any.
    package var offsets: [Int64] { Self.offsets(in: properties) }

    private static func offsets(in properties: [String: String]) -> [Int64] {
        let json = JSON(reading: Array((properties[offsetsName] ?? "{}").utf8))
        return (json?.members ?? []).map { $0.1.integer ?? 0 }
    }

    /// Returns the table as of Strom's newest snapshot that has no record at or after offset `end` in a partition.
    ///
    /// `position` is that snapshot's next offset in the partition. The result is nil if the snapshot has expired.
    package func before(_ end: Int64, in partition: Int32) -> (table: Self, position: Int64)? {
        var table: Self = self
        for snapshot in snapshots.reversed() where snapshot.id == table.currentSnapshotId {
            let position: Int64 =
                Self.offsets(in: snapshot.summary).dropFirst(Int(partition)).first ?? 0
            if snapshot.isOwn, position <= end { return (table, position) }
            table.currentSnapshotId = snapshot.parentId
        }
        return nil
    }

    /// The names of the fields of all specs.
    ///
    /// Java cannot load a table in which a later column has one of them.
    package var partitionNames: [String] {
        specs.flatMap { $0["fields"]?.items ?? [] }.compactMap { $0["name"]?.string }
    }

    /// The ids of the columns that any spec names.
    package var partitionSourceIds: [Int] {
        specs.flatMap { $0["fields"]?.items ?? [] }.compactMap { $0["source-id"]?.smallInteger }
    }

    var schema: JSON { schemas.last { $0["schema-id"]?.smallInteger == schemaId } ?? .null }

    /// Whether the table has exactly these columns, ignoring the names of list elements and of map keys and values.
    package func has(_ fields: [Field]) -> Bool {
        ColumnType.struct(fields).icebergJSON == ColumnType.struct(self.fields).icebergJSON
    }

    /// The spec with this id.
    package func spec(id: Int) throws(TableError) -> PartitionSpec {
        if id == spec.id { return spec }
        guard let json = specs.first(where: { $0["spec-id"]?.smallInteger == id }) else {
            throw .unreadable("the table has no partition spec \(id)")
        }
        return try PartitionSpec(json: json, fields: fields)
    }

    /// Whether a commit can take the file out of its manifest, which needs a spec that Strom can write.
    package func canRemove(_ file: DataFile) -> Bool { knownSpec(id: file.specId) != nil }

    /// Nil if Strom cannot write the spec, even if it is the table's present one.
    func knownSpec(id: Int) -> PartitionSpec? {
        if id == spec.id, !spec.parts.isEmpty { return spec }
        return knownSpecs.first { $0.id == id }
    }

    /// The URL of an object of the table.
    package func url(of name: String) -> String {
        Location.isAbsolute(name) ? name : location + "/" + name
    }

    /// The name of an object in the table's folder, or the URL itself if that leads elsewhere or has another spelling.
    func name(at url: String) -> String {
        guard url.utf8.starts(with: (location + "/").utf8) else { return url }
        let name = String(decoding: url.utf8.dropFirst(location.utf8.count + 1), as: UTF8.self)
        return Location.isAbsolute(name) ? url : name
    }
}

extension TableMetadata {
    /// A table without rows or partitions, for the topic with this id.
    ///
    /// ``evolve`` gives it its columns.
    package init(id: Uuid, location: String, topicId: Uuid) {
        self.init(uuid: id.hyphenated, location: location)
        properties[Self.topicIdName] = topicId.description
    }

    /// Makes these the table's columns, and the partitions of its new files.
    ///
    /// A field that the table has may be missing only if the commit rewrites all files. A term is left out while the table has no fitting column.
    ///
    /// - Returns: why terms were left out.
    @discardableResult package mutating func evolve(
        fields: [Field], lastFieldId: Int, partitionBy terms: [PartitionTerm]
    ) -> [String] {
        let row = ColumnType.struct(fields)
        let json = row.icebergJSON
        if !has(fields) {
            let members = json.keepingRemarks(of: schema).members ?? []
            schemaId = Self.nextId("schema-id", in: schemas)
            schemas.append(.object([("schema-id", JSON(schemaId))] + members))
            self.fields = ColumnType(icebergJSON: json)?.children ?? fields
            if row.containsVariant { formatVersion = 3 }
        }
        self.lastFieldId = max(self.lastFieldId, lastFieldId)
        let (parts, problems) = PartitionSpec.parts(
            for: terms, of: fields, known: knownSpecs, lastId: &lastPartitionId)
        spec = spec(with: parts)
        return problems
    }

    /// Takes a rewritten file out of its partition if a default has replaced the null that put it there.
    ///
    /// Readers would otherwise skip the file when they look for the default.
    package mutating func correctPartition(of file: inout DataFile) throws(TableError) {
        let sources: [Int] = try zip(spec(id: file.specId).parts, file.partition).compactMap {
            $1 == nil ? $0.source.id : nil
        }
        guard file.columns.contains(where: { sources.contains($0.id) && $0.lowerBound != nil })
        else { return }
        file.specId = spec(with: []).id
        file.partition = []
    }

    /// The specs that Strom can write.
    package var knownSpecs: [PartitionSpec] {
        specs.compactMap { try? PartitionSpec(json: $0, fields: fields) }
    }

    /// Returns the spec with these parts, which is added if the table lacks it.
    private mutating func spec(with parts: [PartitionSpec.Part]) -> PartitionSpec {
        if let same = knownSpecs.first(where: { $0.parts == parts }) { return same }
        let new = PartitionSpec(id: Self.nextId("spec-id", in: specs), parts: parts)
        specs.append(new.json)
        return new
    }

    private static func nextId(_ name: String, in items: [JSON]) -> Int {
        (items.compactMap { $0[name]?.smallInteger }.max() ?? -1) + 1
    }
}
