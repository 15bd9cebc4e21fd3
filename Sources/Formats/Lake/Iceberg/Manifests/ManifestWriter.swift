import Avro
import Bytes
import Encoding
import Parquet

/// Writes one manifest of a new snapshot, and sums it up for the manifest list.
struct ManifestWriter {
    /// A manifest ends at this size or count, so that removing a file never rewrites much.
    private static let maxSize: (bytes: Int, entries: Int64) = (2 << 20, 1_000)

    private let spec: PartitionSpec
    private let table: TableMetadata
    private var file: AvroFileWriter
    private var manifest: Manifest
    private var ranges: [(hasNull: Bool, values: ClosedRange<Bound>?)]

    /// Whether a manifest is so small that it should merge with others.
    static func isSmall(_ manifest: Manifest) -> Bool {
        manifest.byteCount < maxSize.bytes / 2 && manifest.liveFileCount < maxSize.entries / 2
    }

    init(
        of spec: PartitionSpec, in table: TableMetadata, for snapshot: Snapshot, hasData: Bool,
        marker: Uuid
    ) {
        self.spec = spec
        self.table = table
        let metadata: [(String, String)] = [
            ("schema", table.schema.text), ("schema-id", String(table.schemaId)),
            ("partition-spec", spec.json["fields"]?.text ?? "[]"),
            ("partition-spec-id", String(spec.id)),
            ("format-version", String(table.formatVersion)),
            ("content", hasData ? "data" : "deletes"),
        ]
        file = AvroFileWriter(
            schema: ManifestSchema.entry(
                spec, formatVersion: table.formatVersion, hasData: hasData),
            metadata: metadata, marker: marker)
        manifest = Manifest(
            path: "", byteCount: 0, specId: spec.id, hasData: hasData, snapshotId: snapshot.id,
            sequenceNumber: snapshot.sequenceNumber, minSequenceNumber: snapshot.sequenceNumber)
        ranges = spec.parts.map { _ in (false, nil) }
    }

    var isFull: Bool {
        file.byteCount >= Self.maxSize.bytes
            || manifest.fileCounts.reduce(0, +) >= Self.maxSize.entries
    }

    mutating func append(_ entry: Manifest.Entry) {
        let path = table.url(of: entry.file.name)
        let described = entry.file.value(path: path, spec, firstRowId: entry.firstRowId)
        file.append(
            .record([
                ("status", .long(Int64(entry.status.rawValue))),
                ("snapshot_id", .long(entry.snapshotId)),
                ("sequence_number", AvroValue(entry.file.sequenceNumber)),
                ("file_sequence_number", AvroValue(entry.fileSequenceNumber)),
                ("data_file", .record(entry.details + described.members)),
            ]))
        manifest.fileCounts[entry.status.rawValue] += 1
        manifest.rowCounts[entry.status.rawValue] &+= entry.file.rowCount
        if entry.status != .deleted, let number = entry.file.sequenceNumber {
            manifest.minSequenceNumber = min(manifest.minSequenceNumber, number)
        }
        for (index, value) in zip(ranges.indices, entry.file.partition) {
            guard let value else {
                ranges[index].hasNull = true
                continue
            }
            let range = ranges[index].values ?? value...value
            ranges[index].values = min(range.lowerBound, value)...max(range.upperBound, value)
        }
    }

    /// The file, and its line in the manifest list if it is stored under this name.
    mutating func finish(as name: String) -> (bytes: [UInt8], manifest: Manifest) {
        let bytes = file.finish()
        manifest.path = table.url(of: name)
        manifest.byteCount = Int64(bytes.count)
        manifest.partitions = .array(
            zip(ranges, spec.parts).map { range, part in
                Manifest.summary(
                    hasNull: range.hasNull, range.values?.lowerBound.singleValue(as: part.type),
                    range.values?.upperBound.singleValue(as: part.type))
            })
        return (bytes, manifest)
    }
}
