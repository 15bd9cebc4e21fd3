package import Encoding
import Parquet
import Syscalls

extension TableMetadata {
    /// Reads a metadata file, or the `metadata` in a catalog's answer.
    package init(json: JSON) throws(TableError) {
        guard let version = json["format-version"]?.smallInteger, 2...3 ~= version,
            let uuid = json["table-uuid"]?.string, let location = json["location"]?.string,
            let schemaId = json["current-schema-id"]?.smallInteger,
            let specId = json["default-spec-id"]?.smallInteger
        else { throw .unreadable("this is no metadata of an Iceberg table in version 2 or 3") }
        self.init(
            uuid: uuid, location: String(location.reversed().drop { $0 == "/" }.reversed()))
        formatVersion = version
        self.schemaId = schemaId
        updated = Timestamp(rawValue: json["last-updated-ms"]?.quantity ?? 0)
        lastFieldId = json["last-column-id"]?.smallInteger ?? 0
        lastPartitionId = json["last-partition-id"]?.smallInteger ?? lastPartitionId
        lastSequenceNumber = json["last-sequence-number"]?.quantity ?? 0
        nextRowId = json["next-row-id"]?.quantity ?? 0
        properties = json["properties"]?.texts ?? [:]
        history = json["metadata-log"]?.items ?? []
        let all: [SnapshotReference] = (json["refs"]?.members ?? []).map(SnapshotReference.init)
        references = all.filter { $0.name != "main" }
        mainSettings = all.first { $0.name == "main" }?.settings ?? [:]
        schemas = json["schemas"]?.items ?? []
        guard case .struct(let fields)? = ColumnType(icebergJSON: schema) else {
            throw .unreadable("the table has a column of a type that Strom does not write")
        }
        self.fields = fields
        specs = json["partition-specs"]?.items ?? []
        guard let spec = specs.first(where: { $0["spec-id"]?.smallInteger == specId }) else {
            throw .unreadable("the table has no partition spec \(specId)")
        }
        // Another writer's spec is replaced before Strom writes a file.
        self.spec =
            (try? PartitionSpec(json: spec, fields: fields)) ?? PartitionSpec(id: specId, parts: [])
        let items = json["snapshots"]?.items ?? []
        snapshots = items.compactMap(Snapshot.init).sorted { $0.sequenceNumber < $1.sequenceNumber }
        currentSnapshotId = json["current-snapshot-id"]?.integer.flatMap { $0 == -1 ? nil : $0 }
        guard snapshots.count == items.count, currentSnapshot?.id == currentSnapshotId else {
            throw .unreadable("a snapshot of the table is damaged or missing")
        }
    }

    /// What a metadata file holds.
    package var json: JSON {
        let log: [JSON] = snapshots.map { snapshot in
            .object([
                ("timestamp-ms", .int(snapshot.time.rawValue)), ("snapshot-id", .int(snapshot.id)),
            ])
        }
        let unsorted = JSON.object([("order-id", .int(0)), ("fields", .array([]))])
        var members: [(String, JSON)] = [
            ("format-version", JSON(formatVersion)), ("table-uuid", .string(uuid)),
            ("location", .string(location)), ("last-sequence-number", .int(lastSequenceNumber)),
            ("last-updated-ms", .int(updated.rawValue)), ("last-column-id", JSON(lastFieldId)),
            ("current-schema-id", JSON(schemaId)), ("schemas", .array(schemas)),
            ("default-spec-id", JSON(spec.id)), ("partition-specs", .array(specs)),
            ("last-partition-id", JSON(lastPartitionId)), ("default-sort-order-id", .int(0)),
            ("sort-orders", .array([unsorted])), ("properties", JSON(texts: properties)),
            ("snapshots", .array(snapshots.map(\.json))), ("snapshot-log", .array(log)),
            ("metadata-log", .array(history)),
        ]
        if formatVersion >= 3 { members.append(("next-row-id", .int(nextRowId))) }
        if let id = currentSnapshotId {
            let main = JSON.object([("snapshot-id", .int(id)), ("type", "branch")])
            members.append(("current-snapshot-id", .int(id)))
            members.append(("refs", .object([("main", main)])))
        }
        return .object(members)
    }
}
