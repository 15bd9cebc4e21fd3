import Fields
package import KafkaProtocol
import Parquet
package import SchemaCore
package import SchemaFormats

/// Tells whether a record would become a whole row of its table, by the decoders that the readers of rows use.
///
/// A key or a value for which the table has no columns is only bytes, and always passes.
package final class RecordCheck {
    private var columns: TableColumns
    private let modes: ColumnModes
    private let exempt: [[String]]
    private let supplier: (RecordPart) -> any TableSupplier
    private var decoders: Decoders

    private struct Decoders: ~Copyable {
        var key: PartDecoder
        var value: PartDecoder
        var cells: Cells
        let checksKeys: Bool
        let checksValues: Bool

        init(
            of columns: TableColumns, _ modes: ColumnModes, exempt: [[String]],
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
        }

        mutating func problem(of record: borrowing Record) throws -> (RecordPart, DataError)? {
            defer { cells.rows.discardRow() }
            if checksValues, let bytes = record.value,
                let error = try value.problem(of: bytes, in: record, &cells)
            {
                return (.value, error)
            }
            guard checksKeys, let bytes = record.key else { return nil }
            return try key.problem(of: bytes, in: record, &cells).map { (.key, $0) }
        }
    }

    /// Gives `empty` the columns of all versions of the subjects; it throws what a supplier throws.
    ///
    /// The columns that contain an `exempt` path, such as `["value", "card"]`, are not decoded.
    package init(
        _ empty: TableColumns, modes: ColumnModes, exempt: [[String]] = [],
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
        self.supplier = supplier
        decoders = Decoders(of: columns, modes, exempt: exempt, supplier)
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
                decoders = Decoders(of: columns, modes, exempt: exempt, supplier)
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
        let unfit: Int? = cells.unfitLeaf.take()
        if case .bad(let error) = outcome { return error }
        guard hasPlan else { return .noSchemaID }
        return unfit.map { cells.rows.leaves[$0].misfit }
    }
}

extension DataError {
    /// Why a ``RecordCheck`` refuses bytes that name no schema of their table.
    package static var noSchemaID: DataError {
        DataError("it does not begin with the id of one of the table's schemas")
    }
}
