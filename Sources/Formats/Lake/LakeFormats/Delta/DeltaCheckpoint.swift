import Encoding
import Parquet

/// A checkpoint of Delta's log: a Parquet file with an action in each row.
struct DeltaCheckpoint: ~Copyable {
    private let fields: [Field]
    private var rows: RowGroup
    private var writer: ParquetWriter
    private var bytes: [UInt8] = []

    init(hasVectors: Bool) {
        fields = Self.fields(hasVectors: hasVectors)
        rows = RowGroup(fields: fields)
        writer = ParquetWriter(fields: fields)
    }

    /// Returns the checkpoint's schema; `remove` and `txn` are always null, but some readers expect them.
    private static func fields(hasVectors: Bool) -> [Field] {
        var id = 0
        func field(_ name: String, _ type: ColumnType, isRequired: Bool = false) -> Field {
            id += 1
            return Field(id: id, name: name, type: type, isRequired: isRequired)
        }
        func list(_ name: String) -> Field { field(name, .list(field("element", .string))) }
        func map(_ name: String) -> Field {
            let key = field("key", .string, isRequired: true)
            return field(name, .map(key: key, value: field("value", .string)))
        }
        var add: [Field] = [
            field("path", .string), map("partitionValues"), field("size", .long),
            field("modificationTime", .long), field("dataChange", .boolean),
            field("stats", .string),
        ]
        if hasVectors {
            let parts: [Field] = [
                field("storageType", .string), field("pathOrInlineDv", .string),
                field("offset", .int), field("sizeInBytes", .int), field("cardinality", .long),
            ]
            add.append(field("deletionVector", .struct(parts)))
        }
        let remove: [Field] = [
            field("path", .string), field("deletionTimestamp", .long),
            field("dataChange", .boolean),
        ]
        let metadata: [Field] = [
            field("id", .string), field("name", .string), field("description", .string),
            field("format", .struct([field("provider", .string), map("options")])),
            field("schemaString", .string), list("partitionColumns"), map("configuration"),
            field("createdTime", .long),
        ]
        let versions: [Field] = [
            field("minReaderVersion", .int), field("minWriterVersion", .int),
            list("readerFeatures"), list("writerFeatures"),
        ]
        return [
            field("txn", .struct([field("appId", .string), field("version", .long)])),
            field("add", .struct(add)), field("remove", .struct(remove)),
            field("metaData", .struct(metadata)), field("protocol", .struct(versions)),
        ]
    }

    /// Appends an action as the log has it.
    mutating func append(_ action: JSON) {
        append(action, as: .struct(fields), leaf: 0, repetition: 0, definition: 0)
        rows.endRow()
        if rows.byteCount >= 1 << 20 { endRowGroup() }
    }

    /// The file, and how many actions it has.
    mutating func finish() -> ([UInt8], Int) {
        endRowGroup()
        var end: [UInt8] = []
        let summary = writer.finish { unsafe $0.withUnsafeBytes { unsafe end += $0 } }
        return (bytes + end, summary.rowCount)
    }

    private mutating func endRowGroup() {
        var group: [UInt8] = []
        writer.write(&rows) { unsafe $0.withUnsafeBytes { unsafe group += $0 } }
        bytes += group
    }

    /// Appends a value to the leaves from `leaf` on; `definition` is its definition level if it is not null.
    private mutating func append(
        _ value: JSON?, as type: ColumnType, leaf: Int, repetition: Int, definition: Int
    ) {
        switch (value, type) {
        case (.object?, .struct(let fields)):
            var leaf = leaf
            for field in fields {
                append(
                    value?[field.name], as: field.type, leaf: leaf, repetition: repetition,
                    definition: definition + 1)
                leaf += field.type.leafCount
            }
        case (.array(let items)?, .list(let element)) where !items.isEmpty:
            for (index, item) in items.enumerated() {
                append(
                    item, as: element.type, leaf: leaf, repetition: min(index, 1),
                    definition: definition + 2)
            }
        case (.object(let members)?, .map) where !members.isEmpty:
            for (index, member) in members.enumerated() {
                for (part, text) in [JSON.string(member.0), member.1].enumerated() {
                    append(
                        text, as: .string, leaf: leaf + part, repetition: min(index, 1),
                        definition: definition + 1 + part)
                }
            }
        case (.string(let text)?, _):
            let bytes = Array(text.utf8)
            unsafe rows.append(bytes.span.bytes, to: leaf, repetition: repetition)
        case (.int(let number)?, .int): rows.append(Int32(number), to: leaf)
        case (.int(let number)?, _): rows.append(number, to: leaf)
        case (.bool(let truth)?, _): rows.append(truth, to: leaf)
        default:
            rows.appendNull(
                to: leaf..<leaf + type.leafCount, definition: definition - (value == nil ? 1 : 0))
        }
    }
}
