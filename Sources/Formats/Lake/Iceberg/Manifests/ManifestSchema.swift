import Encoding
import Parquet

/// The Avro schemas of manifests and manifest lists, with the field ids of Iceberg's specification.
enum ManifestSchema {
    static func entry(_ spec: PartitionSpec, formatVersion: Int, hasData: Bool = true) -> JSON {
        record(
            "manifest_entry",
            [
                required(0, "status", "int"), optional(1, "snapshot_id", "long"),
                optional(3, "sequence_number", "long"), optional(4, "file_sequence_number", "long"),
                required(
                    2, "data_file", dataFile(spec, formatVersion: formatVersion, hasData: hasData)),
            ])
    }

    static func dataFile(_ spec: PartitionSpec, formatVersion: Int, hasData: Bool = true) -> JSON {
        let partition: [JSON] = spec.parts.map { optional($0.id, name(of: $0), type(of: $0)) }
        var fields: [JSON] = [
            required(134, "content", "int"), required(100, "file_path", "string"),
            required(101, "file_format", "string"),
            required(102, "partition", record("r102", partition)),
            required(103, "record_count", "long"), required(104, "file_size_in_bytes", "long"),
            optional(108, "column_sizes", map(117, "long")),
            optional(109, "value_counts", map(119, "long")),
            optional(110, "null_value_counts", map(121, "long")),
            optional(137, "nan_value_counts", map(138, "long")),
            optional(125, "lower_bounds", map(126, "bytes")),
            optional(128, "upper_bounds", map(129, "bytes")),
            optional(131, "key_metadata", "bytes"),
            optional(132, "split_offsets", list(133, "long")),
            optional(135, "equality_ids", list(136, "int")), optional(140, "sort_order_id", "int"),
        ]
        if formatVersion >= 3 { fields.append(optional(142, "first_row_id", "long")) }
        if formatVersion >= 3, !hasData {
            fields += [
                optional(143, "referenced_data_file", "string"),
                optional(144, "content_offset", "long"),
                optional(145, "content_size_in_bytes", "long"),
            ]
        }
        return record("r2", fields)
    }

    static func listEntry(formatVersion: Int) -> JSON {
        let summary: [JSON] = [
            required(509, "contains_null", "boolean"), optional(518, "contains_nan", "boolean"),
            optional(510, "lower_bound", "bytes"), optional(511, "upper_bound", "bytes"),
        ]
        var fields: [JSON] = [
            required(500, "manifest_path", "string"), required(501, "manifest_length", "long"),
            required(502, "partition_spec_id", "int"), required(517, "content", "int"),
            required(515, "sequence_number", "long"), required(516, "min_sequence_number", "long"),
            required(503, "added_snapshot_id", "long"), required(504, "added_files_count", "int"),
            required(505, "existing_files_count", "int"),
            required(506, "deleted_files_count", "int"), required(512, "added_rows_count", "long"),
            required(513, "existing_rows_count", "long"),
            required(514, "deleted_rows_count", "long"),
            optional(507, "partitions", list(508, record("r508", summary))),
            optional(519, "key_metadata", "bytes"),
        ]
        if formatVersion >= 3 { fields.append(optional(520, "first_row_id", "long")) }
        return record("manifest_file", fields)
    }

    /// The part's name, or its id where Avro allows no such name.
    ///
    /// Readers go by the id.
    static func name(of part: PartitionSpec.Part) -> String {
        let first = part.name.first { $0 != "_" }
        let isPlain = part.name.allSatisfy {
            $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_")
        }
        let fits: Bool = isPlain && first?.isLetter == true && part.name.utf8.count < 256
        return fits ? part.name : "_\(UInt32(truncatingIfNeeded: part.id))"
    }

    /// The size of the `fixed` that holds so many digits.
    static func size(ofDecimal precision: Int) -> Int {
        (0..<precision).reduce(1 as Int128) { power, _ in power * 10 }.minByteCount
    }

    private static func type(of part: PartitionSpec.Part) -> JSON {
        switch part.type {
        case .binary: "bytes"
        case .date: .object([("type", "int"), ("logicalType", "date")])
        case .timestamp, .timestamptz:
            .object([
                ("type", "long"), ("logicalType", "timestamp-micros"),
                ("adjust-to-utc", .bool(part.type == .timestamptz)),
            ])
        case .decimal(let precision, let scale):
            .object([
                ("type", "fixed"), ("name", "decimal_\(name(of: part))"),
                ("size", JSON(size(ofDecimal: precision))), ("logicalType", "decimal"),
                ("precision", JSON(precision)), ("scale", JSON(scale)),
            ])
        default: part.type.icebergJSON
        }
    }

    private static func record(_ name: String, _ fields: [JSON]) -> JSON {
        .object([("type", "record"), ("name", .string(name)), ("fields", .array(fields))])
    }

    private static func required(_ id: Int, _ name: String, _ type: JSON) -> JSON {
        .object([("name", .string(name)), ("type", type), ("field-id", JSON(id))])
    }

    private static func optional(_ id: Int, _ name: String, _ type: JSON) -> JSON {
        .object([
            ("name", .string(name)), ("type", .array(["null", type])), ("default", .null),
            ("field-id", JSON(id)),
        ])
    }

    private static func list(_ id: Int, _ type: JSON) -> JSON {
        .object([("type", "array"), ("items", type), ("element-id", JSON(id))])
    }

    /// A map from field ids.
    ///
    /// Its value has the id after that of its key.
    private static func map(_ id: Int, _ type: JSON) -> JSON {
        let entry = record(
            "k\(id)_v\(id + 1)", [required(id, "key", "int"), required(id + 1, "value", type)])
        return .object([("type", "array"), ("items", entry), ("logicalType", "map")])
    }
}
