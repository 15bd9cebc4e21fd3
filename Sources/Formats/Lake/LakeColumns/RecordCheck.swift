package import Fields
package import KafkaProtocol
import Parquet
package import SchemaCore
package import SchemaFormats

/// Tells whether a record would become a whole row of its table, by the decoders that the readers of rows use.
///
/// A key or a value for which the table has no columns is only bytes, and always passes. A row's primary key must
/// have no null, and its value must not give another one.
package final class RecordCheck {
    private var columns: TableColumns
    private let modes: ColumnModes
    private let exempt: [[String]]
    private let isKeyed: Bool
    private let supplier: (RecordPart) -> any TableSupplier
    private var decoders: Decoders

    private struct Decoders: ~Copyable {
        var key: PartDecoder
        var value: PartDecoder
        var cells: Cells
        let checksKeys: Bool
        let checksValues: Bool
        /// The leaves of the primary key's columns in the key and in the value.
        let twins: [(name: String, key: Int, value: Int)]

        init(
            of columns: TableColumns, _ modes: ColumnModes, exempt: [[String]], isKeyed: Bool,
            _ supplier: (RecordPart) -> any TableSupplier
        ) {
            func checked(_ part: RecordPart) -> [Int] {
                let paths: [[String]] = exempt.filter { $0[0] == part.rawValue }
                return columns[part].filter { column in
                    !paths.contains {
                        part == .key || $0.count == 1 || $0[1] == "*"
                            || column.sourceNames.contains($0[1])
                    }
                }.map(\.id)
            }
            let (keys, values): ([Int], [Int]) = (checked(.key), checked(.value))
            let ids: Set<Int>? = exempt.isEmpty ? nil : Set(keys + values)
            key = PartDecoder(.key, mode: modes.key, in: columns, only: ids, supplier(.key))
            value = PartDecoder(.value, mode: modes.value, in: columns, only: ids, supplier(.value))
            cells = Cells(fields: columns.fields)
            (checksKeys, checksValues) = (!keys.isEmpty, !values.isEmpty)
            let fields: [Column] = isKeyed && columns[.key].count == 1 ? columns[.key][0].parts : []
            twins = fields.indices.compactMap { index in
                guard fields[index].parts.isEmpty,
                    let twin = columns[.value].firstIndex(where: {
                        [$0].outline == [fields[index]].outline && $0.kind != .extra
                    })
                else { return nil }
                return (
                    fields[index].name,
                    columns.leaves(of: .key).lowerBound + Array(fields[..<index]).leafCount,
                    Array(columns[.value][..<twin]).leafCount
                )
            }
        }

        mutating func problem(of record: borrowing Record) throws -> (RecordPart, DataError)? {
            defer { cells.rows.discardRow() }
            if checksValues, let bytes = record.value,
                let error = try value.problem(of: bytes, in: record, &cells)
            {
                return (.value, error)
            }
            guard checksKeys, let bytes = record.key else { return nil }
            if let error = try key.problem(of: bytes, in: record, &cells) { return (.key, error) }
            guard record.value != nil else { return nil }
            for twin in twins {
                guard cells.rows.hasValues(in: twin.key) else {
                    return (.key, DataError.nullKey.inside(field: twin.name))
                }
                // Only the value's schema tells an int from a long, and a value need not repeat its key.
                if !cells.rows.hasValues(in: twin.value), cells.rows.exceedsInt(in: twin.key),
                    value.hasShortIntegers(in: twin.value)
                {
                    return (.key, cells.rows.leaves[twin.value].misfit)
                }
                guard cells.rows.hasValues(in: twin.value),
                    !cells.rows.hasSameBytes(twin.key, twin.value)
                else { continue }
                return (
                    .value, DataError("it differs from the record's key").inside(field: twin.name)
                )
            }
            return nil
        }
    }

    /// Gives `empty` the columns of all versions of the subjects; it throws what a supplier throws.
    ///
    /// The columns that contain an `exempt` path, such as `["value", "card"]`, are not decoded.
    package init(
        _ empty: TableColumns, modes: ColumnModes, exempt: [[String]] = [], isKeyed: Bool,
        _ supplier: @escaping (RecordPart) -> any TableSupplier
    ) throws {
        var columns: TableColumns = empty
        columns.evolve(for: modes)
        for part in [RecordPart.value, .key] where modes[part].usesSchemas {
            try columns.evolve(
                forVersionsOf: part, in: modes[part], by: supplier(part), taken: [], widens: true)
        }
        self.columns = columns
        self.modes = modes
        self.exempt = exempt
        self.isKeyed = isKeyed
        self.supplier = supplier
        decoders = Decoders(of: columns, modes, exempt: exempt, isKeyed: isKeyed, supplier)
    }

    /// About its memory, without that of its suppliers; a column has its description and its empty buffers.
    package var byteCount: Int {
        1024 * (1 + columns[.key].leafCount + columns[.value].leafCount) + decoders.key.byteCount
            + decoders.value.byteCount
    }

    /// The decoded key; nil if keys have no schema, or have had several types.
    package var keyColumn: Column? {
        modes.key.usesSchemas && columns[.key].count == 1 ? columns[.key][0] : nil
    }

    /// Whether the values should have a schema, and the registry has given none.
    package var lacksSchema: Bool { modes.value.usesSchemas && columns[.value].isEmpty }

    /// Returns the part of a record that would not become columns, and why; it throws what a supplier throws.
    package func problem(of record: borrowing Record) throws -> (RecordPart, DataError)? {
        while true {
            do { return try decoders.problem(of: record) } catch let missing as MissingColumns {
                let before: TableColumns = columns
                try columns.evolve(for: missing.use, by: supplier(missing.use.part))
                guard columns != before else {
                    return (missing.use.part, DataError("the table cannot get its columns"))
                }
                decoders = Decoders(of: columns, modes, exempt: exempt, isKeyed: isKeyed, supplier)
            }
        }
    }
}

extension PartDecoder {
    fileprivate mutating func problem(
        of bytes: RawSpan, in record: borrowing Record, _ cells: inout Cells
    ) throws -> DataError? {
        try prepare(bytes, of: record, at: .max)
        let outcome: Outcome = fill(bytes, &cells)
        let long: Int? = cells.longLeaf.take()
        let unfit: Int? = cells.unfitLeaf.take() ?? long
        if case .bad(let error) = outcome { return error }
        guard hasPlan else { return .noSchemaID }
        return unfit.map { cells.rows.leaves[$0].misfit }
    }
}

extension DataError {
    /// Why a created table refuses a row without a value in a column of its key.
    package static var nullKey: DataError { DataError("the primary key cannot be null") }

    /// Why a ``RecordCheck`` refuses bytes that name no schema of their table.
    package static var noSchemaID: DataError {
        DataError("it does not begin with the id of one of the table's schemas")
    }
}
