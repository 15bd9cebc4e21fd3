import Avro
import Bytes
import Encoding
import Iceberg
import Syscalls

/// A manifest of Paimon that is being written: an Avro file with an entry for each file that comes or goes.
struct PaimonManifest {
    private let name: String
    private let table: TableMetadata
    private let schemaId: Int
    private var writer: AvroFileWriter
    private var counts: (added: Int64, deleted: Int64) = (0, 0)
    /// How many rows the table gains by its entries.
    private(set) var rowCount: Int64 = 0
    /// The schemas of its files.
    private(set) var schemaIds: Set<Int> = []

    init(named name: String, of commit: FormatCommit) {
        self.name = name
        table = commit.table
        schemaId = commit.table.highestLeafId
        writer = AvroFileWriter(schema: Self.entrySchema, marker: commit.id)
    }

    mutating func append(_ file: DataFile, isAdded: Bool) {
        // A removed file has no statistics, so it gets the current schema id. No reader opens it through this entry.
        let fileSchemaId = file.columns.last?.id ?? schemaId
        let sequenceNumber = file.sequenceNumber ?? table.currentSnapshot?.sequenceNumber ?? 0
        let statistics = PaimonStatistics(of: file, fields: table.fields)
        let none = AvroValue.bytes(PaimonStatistics.emptyRow)
        let details: [(String, AvroValue)] = [
            ("_FILE_NAME", .string(file.name)), ("_FILE_SIZE", .long(file.byteCount)),
            ("_ROW_COUNT", .long(file.rowCount)), ("_MIN_KEY", none), ("_MAX_KEY", none),
            ("_KEY_STATS", PaimonStatistics().value), ("_VALUE_STATS", statistics.value),
            ("_MIN_SEQUENCE_NUMBER", .long(sequenceNumber)),
            ("_MAX_SEQUENCE_NUMBER", .long(sequenceNumber)),
            ("_SCHEMA_ID", .long(Int64(fileSchemaId))), ("_LEVEL", .long(0)),
            ("_EXTRA_FILES", .array([])), ("_CREATION_TIME", .long(table.updated.rawValue)),
            ("_DELETE_ROW_COUNT", .long(0)), ("_FILE_SOURCE", .long(0)),
            ("_VALUE_STATS_COLS", .array(statistics.names.map(AvroValue.string))),
            ("_EXTERNAL_PATH", .string(table.url(of: file.name))),
        ]
        writer.append(
            .record([
                ("_VERSION", .long(2)), ("_KIND", .long(isAdded ? 0 : 1)), ("_PARTITION", none),
                ("_BUCKET", .long(0)), ("_TOTAL_BUCKETS", .long(-1)), ("_FILE", .record(details)),
            ]))
        if isAdded { counts.added += 1 } else { counts.deleted += 1 }
        rowCount += isAdded ? file.rowCount : -file.rowCount
        schemaIds.insert(fileSchemaId)
    }

    /// Adds the manifest to `objects` and returns its record for the manifest list; does neither if it is empty.
    mutating func finish(into objects: inout [FormatObject]) -> [AvroValue] {
        guard counts != (0, 0) else { return [] }
        let bytes = writer.finish()
        objects.append(FormatObject(name: "manifest/" + name, bytes: bytes))
        let numbers: [Int64] = [Int64(bytes.count), counts.added, counts.deleted, Int64(schemaId)]
        return [Self.description(name: name, numbers: numbers)]
    }
}

// MARK: - Lists

extension PaimonManifest {
    private static let numberNames: [String] = [
        "_FILE_SIZE", "_NUM_ADDED_FILES", "_NUM_DELETED_FILES", "_SCHEMA_ID",
    ]

    /// A manifest list.
    static func list(of descriptions: [AvroValue], marker: Uuid) -> [UInt8] {
        var writer = AvroFileWriter(schema: listSchema, marker: marker)
        for description in descriptions { writer.append(description) }
        return writer.finish()
    }

    /// Copies a record of a stored manifest list for a new list; nil if it lacks a required field.
    static func description(copying record: AvroValue) -> AvroValue? {
        let numbers = numberNames.compactMap { record[$0].long }
        guard let name = record["_FILE_NAME"].string, numbers.count == numberNames.count else {
            return nil
        }
        return description(name: name, numbers: numbers)
    }

    private static func description(name: String, numbers: [Int64]) -> AvroValue {
        let members: [(String, AvroValue)] = [
            ("_VERSION", .long(2)), ("_FILE_NAME", .string(name)),
            ("_PARTITION_STATS", PaimonStatistics().value),
        ]
        return .record(members + zip(numberNames, numbers).map { ($0, .long($1)) })
    }
}

// MARK: - Schemas

extension PaimonManifest {
    private static let listSchema: JSON = record(
        "ManifestFileMeta",
        [
            ("_VERSION", "int"), ("_FILE_NAME", "string"), ("_FILE_SIZE", "long"),
            ("_NUM_ADDED_FILES", "long"), ("_NUM_DELETED_FILES", "long"),
            ("_PARTITION_STATS", statistics("PartitionStats")), ("_SCHEMA_ID", "long"),
        ])

    private static let entrySchema: JSON = record(
        "ManifestEntry",
        [
            ("_VERSION", "int"), ("_KIND", "int"), ("_PARTITION", "bytes"), ("_BUCKET", "int"),
            ("_TOTAL_BUCKETS", "int"), ("_FILE", fileSchema),
        ])

    private static let fileSchema: JSON = record(
        "DataFileMeta",
        [
            ("_FILE_NAME", "string"), ("_FILE_SIZE", "long"), ("_ROW_COUNT", "long"),
            ("_MIN_KEY", "bytes"), ("_MAX_KEY", "bytes"), ("_KEY_STATS", statistics("KeyStats")),
            ("_VALUE_STATS", statistics("ValueStats")), ("_MIN_SEQUENCE_NUMBER", "long"),
            ("_MAX_SEQUENCE_NUMBER", "long"), ("_SCHEMA_ID", "long"), ("_LEVEL", "int"),
            ("_EXTRA_FILES", array("string")),
            (
                "_CREATION_TIME",
                optional(.object([("type", "long"), ("logicalType", "timestamp-millis")]))
            ),
            ("_DELETE_ROW_COUNT", optional("long")), ("_EMBEDDED_FILE_INDEX", optional("bytes")),
            ("_FILE_SOURCE", optional("int")), ("_VALUE_STATS_COLS", optional(array("string"))),
            ("_EXTERNAL_PATH", optional("string")),
        ])

    private static func statistics(_ name: String) -> JSON {
        let counts = optional(array(optional("long")))
        return record(
            name, [("_MIN_VALUES", "bytes"), ("_MAX_VALUES", "bytes"), ("_NULL_COUNTS", counts)])
    }

    private static func record(_ name: String, _ fields: [(String, JSON)]) -> JSON {
        let items: [JSON] = fields.map { .object([("name", .string($0.0)), ("type", $0.1)]) }
        return .object([("type", "record"), ("name", .string(name)), ("fields", .array(items))])
    }

    private static func array(_ item: JSON) -> JSON {
        .object([("type", "array"), ("items", item)])
    }

    private static func optional(_ type: JSON) -> JSON { .array(["null", type]) }
}
