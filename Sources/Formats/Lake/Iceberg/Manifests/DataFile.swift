import Avro
package import Bytes
import Encoding
package import Parquet
package import Syscalls
import Telemetry

/// A Parquet file of a table, as a manifest describes it.
package struct DataFile: Equatable, Sendable {
    /// What lets an engine skip the file, or guess what reading it costs.
    package struct Column: Equatable, Sendable {
        /// The id of its field.
        package let id: Int
        package var byteCount: Int64?
        package var valueCount: Int64?
        package var nullCount: Int64?
        package var nanCount: Int64?
        /// In Iceberg's binary form: see `Bound(singleValue:as:)`.
        package var lowerBound: [UInt8]?
        package var upperBound: [UInt8]?
    }

    /// Its name in the table's folder.
    ///
    /// A file that another writer has put elsewhere has its whole URL.
    package var name: String
    package var specId: Int
    package var partition: PartitionValue
    package var rowCount: Int64
    package var byteCount: Int64
    package var rowGroupOffsets: [Int64] = []
    /// In the order of their ids.
    ///
    /// The files of a plan of maintenance have none.
    package var columns: [Column] = []
    /// The number of the commit that brought its newest rows; nil until it is committed.
    package var sequenceNumber: Int64?
}

extension DataFile {
    /// The maximum size of a bound in a manifest, like Iceberg's default metrics mode `truncate(16)`.
    private static let boundByteCount: Int = 16

    /// Describes a file that was written, whose rows all have this value in the spec with this id.
    package init(name: String, specId: Int, partition: PartitionValue, summary: FileSummary) {
        self.init(
            name: name, specId: specId, partition: partition, rowCount: Int64(summary.rowCount),
            byteCount: Int64(summary.byteCount),
            rowGroupOffsets: summary.rowGroupOffsets.map { Int64($0) })
        var sizes: [Int: Int64] = [:]
        for leaf in summary.columns { sizes[leaf.leaf.id, default: 0] += Int64(leaf.byteCount) }
        for statistics in summary.columns {
            let id = statistics.leaf.id
            let type = statistics.leaf.type
            guard let size = sizes.removeValue(forKey: id) else { continue }
            var column = Column(id: id, byteCount: size)
            // Iceberg does not define counts and bounds inside lists and maps.
            if statistics.leaf.repetition == 0 {
                column.valueCount = Int64(statistics.valueCount)
                column.nullCount = Int64(statistics.nullCount)
                if type == .float || type == .double {
                    column.nanCount = Int64(statistics.nanCount)
                }
            }
            // DuckDB skips a file by its bounds even where NaN would fit the filter.
            if statistics.leaf.repetition == 0, statistics.nanCount == 0 {
                let limit = Self.boundByteCount
                column.lowerBound = statistics.lowerBound(limit: limit)?.singleValue(as: type)
                column.upperBound = statistics.upperBound(limit: limit)?.singleValue(as: type)
            }
            columns.append(column)
        }
        columns.sort { $0.id < $1.id }
    }

    /// The name for a new file, in the form that Hudi demands: `UUID_0-0-0_INSTANT.parquet`.
    ///
    /// `id` is random. The instant is that of the round, in 17 digits from the year to the millisecond.
    package static func name(id: Uuid, instant: Timestamp) -> String {
        "\(id.hyphenated)_0-0-0_\(ending(for: instant))"
    }

    private static func ending(for instant: Timestamp) -> String {
        String(instant.iso8601.filter(\.isNumber)) + ".parquet"
    }

    /// Whether Strom has written it in a later round than that of `instant`.
    package func isWritten(after instant: Timestamp) -> Bool {
        isOwn && name.suffix(25) > Self.ending(for: instant)[...]
    }

    /// Whether the file has a name in the form that Strom generates.
    package var isOwn: Bool { name.dropLast(25).hasSuffix("_0-0-0_") }
}

// MARK: - Avro

extension DataFile {
    private typealias Property<Value> = (String, any WritableKeyPath<Column, Value?> & Sendable)

    private static let counts: [Property<Int64>] = [
        ("column_sizes", \.byteCount), ("value_counts", \.valueCount),
        ("null_value_counts", \.nullCount), ("nan_value_counts", \.nanCount),
    ]
    private static let bounds: [Property<[UInt8]>] = [
        ("lower_bounds", \.lowerBound), ("upper_bounds", \.upperBound),
    ]

    /// Reads the record `data_file`; its path becomes the name.
    ///
    /// Nil if that is no file of this spec. A spec without parts leaves the partition value out.
    init?(_ record: AvroValue, _ spec: PartitionSpec) {
        let values = record["partition"].members.map(\.1)
        guard let path = record["file_path"].string,
            values.count == spec.parts.count || spec.parts.isEmpty,
            let rowCount = record["record_count"].quantity,
            let byteCount = record["file_size_in_bytes"].quantity
        else { return nil }
        self.init(
            name: path, specId: spec.id, partition: [], rowCount: rowCount, byteCount: byteCount,
            rowGroupOffsets: record["split_offsets"].items.compactMap(\.long))
        for (value, part) in zip(values, spec.parts) {
            let bound = Bound(value, as: part.type)
            if bound == nil { guard case .null = value else { return nil } }
            partition.append(bound)
        }
        var found: [Int: Column] = [:]
        func each(_ name: String, set: (inout Column, AvroValue) -> Void) {
            for entry in record[name].items {
                guard let id = entry["key"].long.map(Int.init) else { continue }
                set(&found[id, default: Column(id: id)], entry["value"])
            }
        }
        for (name, path) in Self.counts { each(name) { $0[keyPath: path] = $1.long } }
        for (name, path) in Self.bounds { each(name) { $0[keyPath: path] = $1.bytes } }
        columns = found.values.sorted { $0.id < $1.id }
    }

    /// The record `data_file`.
    func value(path: String, _ spec: PartitionSpec, firstRowId: Int64? = nil) -> AvroValue {
        let values: [(String, AvroValue)] = zip(spec.parts, partition).map { part, value in
            (ManifestSchema.name(of: part), value?.avroValue(as: part.type) ?? .null)
        }
        let deletes = DeleteFile(self)
        var fields: [(String, AvroValue)] = [
            ("content", .long(deletes == nil ? 0 : 1)), ("file_path", .string(path)),
            ("file_format", .string(deletes?.isPuffin == true ? "PUFFIN" : "PARQUET")),
            ("partition", .record(values)),
            ("record_count", .long(rowCount)), ("file_size_in_bytes", .long(byteCount)),
            ("split_offsets", .array(rowGroupOffsets.map(AvroValue.long))),
            ("first_row_id", AvroValue(firstRowId)),
        ]
        if let deletes, deletes.isPuffin {
            fields += [
                ("referenced_data_file", .string(deletes.target)),
                ("content_offset", .long(deletes.blobPlace.offset)),
                ("content_size_in_bytes", .long(deletes.blobPlace.length)),
            ]
        }
        func add(_ name: String, value: (Column) -> AvroValue?) {
            let entries: [AvroValue] = columns.compactMap { column in
                value(column).map { .record([("key", .long(Int64(column.id))), ("value", $0)]) }
            }
            fields.append((name, .array(entries)))
        }
        for (name, path) in Self.counts { add(name) { $0[keyPath: path].map(AvroValue.long) } }
        for (name, path) in Self.bounds { add(name) { $0[keyPath: path].map(AvroValue.bytes) } }
        return .record(fields)
    }
}

extension Bound {
    /// Nil if the value is null, or of another type.
    fileprivate init?(_ value: AvroValue, as type: ColumnType) {
        let isBytes: Bool = type == .string || type == .binary || type.isDecimal
        switch value {
        case .bytes(let bytes) where isBytes: self.init(singleValue: bytes, as: type)
        case .long(let number) where !isBytes: self = .integer(Int128(number))
        case .boolean(let truth) where !isBytes: self = .integer(truth ? 1 : 0)
        default: return nil
        }
    }

    fileprivate func avroValue(as type: ColumnType) -> AvroValue {
        switch (self, type) {
        case (.bytes(let bytes), _): .bytes(bytes)
        case (.floating(let number), _): .double(number)
        case (.integer(let number), .boolean): .boolean(number != 0)
        case (.integer(let number), .decimal(let precision, _)):
            .bytes(number.bigEndianBytes(count: ManifestSchema.size(ofDecimal: precision)))
        case (.integer(let number), _): .long(Int64(truncatingIfNeeded: number))
        }
    }
}

extension AvroValue {
    init(_ number: Int64?) {
        self = number.map(AvroValue.long) ?? .null
    }

    /// A count or a size.
    ///
    /// It is so small that sums of such numbers cannot overflow.
    var quantity: Int64? { long.flatMap(Int64.init(quantity:)) }
}
