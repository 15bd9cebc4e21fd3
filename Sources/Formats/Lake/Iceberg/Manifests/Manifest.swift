import Avro

/// A manifest, as a manifest list describes it.
///
/// An Iceberg snapshot points to one manifest list, which names manifests, which name data or delete
/// files. Manifests are immutable, so consecutive snapshots share most of them.
struct Manifest {
    /// What a snapshot did with a file.
    enum Status: Int, CaseIterable {
        case existing, added, deleted

        fileprivate var name: String { ["existing", "added", "deleted"][rawValue] }
    }

    /// An entry of a manifest, with the values that it inherits from the manifest filled in.
    struct Entry {
        var status: Status
        /// The snapshot that added the file, or deleted it.
        var snapshotId: Int64
        var fileSequenceNumber: Int64?
        var firstRowId: Int64?
        var file: DataFile
        /// The fields of `data_file` that other writers use and ``file`` lacks, which a new manifest must keep.
        var details: [(String, AvroValue)] = []

        var hasData: Bool {
            AvroValue.record(details)["content"].long ?? 0 == 0 && DeleteFile(file) == nil
        }
    }

    var path: String
    var byteCount: Int64
    var specId: Int
    /// False for a manifest of delete files.
    var hasData: Bool = true
    /// The snapshot that added it, and that snapshot's number.
    var snapshotId: Int64
    var sequenceNumber: Int64
    /// The lowest sequence number of its live files.
    var minSequenceNumber: Int64
    /// The numbers of files and of rows, indexed by ``Status``.
    var fileCounts: [Int64] = [0, 0, 0]
    var rowCounts: [Int64] = [0, 0, 0]
    /// The range of each part of its files' partition values.
    var partitions: AvroValue = .null
    var firstRowId: Int64?

    var liveFileCount: Int64 { fileCounts[0] + fileCounts[1] }
    var liveRowCount: Int64 { rowCounts[0] &+ rowCounts[1] }
    var deletesRows: Bool { !hasData && liveFileCount > 0 }
    var hasDeletedFiles: Bool { fileCounts[Status.deleted.rawValue] > 0 }
}

extension Manifest {
    /// Reads the record `manifest_file`.
    init?(_ record: AvroValue) {
        // Before version 1.5, Java wrote other names.
        let files: [Int64] = Status.allCases.compactMap { status in
            let count =
                record[status.name + "_files_count"].quantity
                ?? record[status.name + "_data_files_count"].quantity
            return count.flatMap { $0 <= Int32.max ? $0 : nil }
        }
        let rows: [Int64] = Status.allCases.compactMap { record[$0.name + "_rows_count"].quantity }
        guard let path = record["manifest_path"].string, files.count == 3, rows.count == 3,
            let byteCount = record["manifest_length"].quantity,
            let specId = record["partition_spec_id"].long,
            let snapshotId = record["added_snapshot_id"].long
        else { return nil }
        // Another writer's summaries may lack a field, or have one more.
        let summaries: [AvroValue] = record["partitions"].items.map { summary in
            var hasNull = true
            if case .boolean(false) = summary["contains_null"] { hasNull = false }
            return Self.summary(
                hasNull: hasNull, summary["lower_bound"].bytes, summary["upper_bound"].bytes)
        }
        self.init(
            path: path, byteCount: byteCount, specId: Int(specId),
            hasData: record["content"].long ?? 0 == 0, snapshotId: snapshotId,
            sequenceNumber: record["sequence_number"].quantity ?? 0,
            minSequenceNumber: record["min_sequence_number"].quantity ?? 0, fileCounts: files,
            rowCounts: rows, firstRowId: record["first_row_id"].quantity)
        if case .array = record["partitions"] { partitions = .array(summaries) }
    }

    /// The record `manifest_file`.
    var value: AvroValue {
        var fields: [(String, AvroValue)] = [
            ("manifest_path", .string(path)), ("manifest_length", .long(byteCount)),
            ("partition_spec_id", .long(Int64(specId))), ("content", .long(hasData ? 0 : 1)),
            ("sequence_number", .long(sequenceNumber)), ("added_snapshot_id", .long(snapshotId)),
            ("min_sequence_number", .long(minSequenceNumber)), ("partitions", partitions),
            ("first_row_id", AvroValue(firstRowId)),
        ]
        for status in Status.allCases {
            fields.append((status.name + "_files_count", .long(fileCounts[status.rawValue])))
            fields.append((status.name + "_rows_count", .long(rowCounts[status.rawValue])))
        }
        return .record(fields)
    }

    /// The record `field_summary`.
    static func summary(hasNull: Bool, _ lower: [UInt8]?, _ upper: [UInt8]?) -> AvroValue {
        .record([
            ("contains_null", .boolean(hasNull)),
            ("lower_bound", lower.map(AvroValue.bytes) ?? .null),
            ("upper_bound", upper.map(AvroValue.bytes) ?? .null),
        ])
    }
}

/// Gives the entries of a manifest one by one.
///
/// A copy continues from the same place.
struct ManifestReader {
    private var file: AvroFileReader
    private let manifest: Manifest
    private let spec: PartitionSpec
    private let table: TableMetadata
    private var nextRowId: Int64?

    init(_ bytes: [UInt8], of manifest: Manifest, in table: TableMetadata) throws(TableError) {
        file = try AvroFileReader(bytes, name: manifest.path)
        spec =
            table.mayHaveOtherWriters
            ? table.knownSpec(id: manifest.specId) ?? PartitionSpec(id: manifest.specId, parts: [])
            : try table.spec(id: manifest.specId)
        self.manifest = manifest
        self.table = table
        nextRowId = manifest.firstRowId
    }

    mutating func next() throws(TableError) -> Manifest.Entry? {
        guard let record = try file.next() else { return nil }
        guard let status = record["status"].long.flatMap({ Manifest.Status(rawValue: Int($0)) }),
            var file = DataFile(record["data_file"], spec)
        else { throw .unreadable("\(manifest.path) has a damaged entry") }
        file.name = table.name(at: file.name)
        file.sequenceNumber = record["sequence_number"].quantity ?? manifest.sequenceNumber
        let inherited: Int64? = status == .added ? manifest.sequenceNumber : nil
        var entry = Manifest.Entry(
            status: status, snapshotId: record["snapshot_id"].long ?? manifest.snapshotId,
            fileSequenceNumber: record["file_sequence_number"].quantity ?? inherited,
            firstRowId: record["data_file"]["first_row_id"].quantity, file: file)
        if status != .deleted, entry.firstRowId == nil {
            entry.firstRowId = nextRowId
            nextRowId = nextRowId.map { $0 &+ file.rowCount }
        }
        if table.mayHaveOtherWriters { entry.details = Self.details(of: record["data_file"]) }
        return entry
    }

    /// Takes only values of the types that Strom's schema of manifests has.
    private static func details(of file: AvroValue) -> [(String, AvroValue)] {
        file.members.filter { name, value in
            switch name {
            case "content", "sort_order_id", "content_offset", "content_size_in_bytes":
                value.long != nil
            case "file_format", "key_metadata", "referenced_data_file": value.bytes != nil
            case "equality_ids": !value.items.isEmpty && value.items.allSatisfy { $0.long != nil }
            default: false
            }
        }
    }
}
