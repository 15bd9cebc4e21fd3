import Arrow
import Encoding
import Fields
import LakeColumns
import Parquet
import RowPages
import SchemaClient
import SchemaFormats
import SchemaRegistry

/// Decides by the statistics of a lake table's file whether its records can matter to a query.
///
/// The file was written by the schemas of its time, and the query decodes the records by today's. Unless a row has the
/// newest schema, a stored null can become any value, by a default or a new JSON Schema. A stored value stays the same or
/// becomes null, except where a record is binary and names no schema, so that a new version gives its bytes another meaning.
/// A record that could not be decoded always matters, since it may fail the query.
struct FileFilter {
    /// Its lists are sorted.
    private let filter: ColumnFilter
    /// The parts of a record whose decoded columns the query shows or tests.
    private let usedParts: [RecordPart]
    /// The fields of each part whose statistics count.
    private let valueIDs: Set<Int>
    private let keyIDs: Set<Int>
    /// The columns whose stored nulls a reader fills from the key.
    private let omissibleIDs: [Int]
    /// All fields of the key; one that has a value in each key shows that all were decoded.
    private let allKeyIDs: [Int]
    /// Whether the values in rows of older schemas count.
    private let trustsOlderValues: Bool
    private let newestSchemaID: Bound?

    /// These columns do not depend on any schema.
    private static let fixedIDs: [Int] = [RecordColumn.partition, .offset, .timestamp, .key].map(
        \.id)

    /// `usedIDs` are those of the top-level columns that the query shows or tests.
    init(_ filter: ColumnFilter, usedIDs: Set<Int>, of table: OpenTable) throws {
        func leafIDs(of columns: [Column]) -> Set<Int> {
            // A new JSON Schema takes members out of `__extra`.
            let leaves: [Leaf] = Leaf.all(of: columns.map(\.field))
            return Set(leaves.filter { $0.path.last?.hasPrefix("__extra") != true }.map(\.id))
        }
        func keepsMeaning(_ part: RecordPart) throws -> Bool {
            try table.modes[part] != .latest || table.isPlainJSON(part)
        }
        self.filter = filter.withSortedLists
        usedParts = RecordPart.allCases.filter {
            table.columns[$0].contains { usedIDs.contains($0.id) }
        }
        // A whole key or value as text is in the same column in several modes, and a file does not tell its mode.
        valueIDs = leafIDs(
            of: table.columns[.value].filter { $0.name != "value" || $0.field.type != .string })
        // A field of the key that stands for the value's column must be compared with that in each record.
        keyIDs =
            try table.query.twins.isEmpty && keepsMeaning(.key)
            ? leafIDs(of: table.columns[.key].filter { !$0.parts.isEmpty }) : []
        omissibleIDs = table.omissibleKeyFields.map(\.value.id)
        allKeyIDs = Array(leafIDs(of: table.columns[.key]))
        trustsOlderValues = try keepsMeaning(.value)
        newestSchemaID = try table.newestSchema(of: .value)?.registered.id.map {
            .integer(Int128($0))
        }
    }

    func matters(_ file: any FileStatistics) -> Bool {
        !usedParts.allSatisfy { isDecoded($0, in: file) } || mayMatch(filter, file)
    }

    private func isDecoded(_ part: RecordPart, in file: any FileStatistics) -> Bool {
        guard file.nullCount(ofField: RecordColumn.error.id) == file.rowCount else { return false }
        return part == .value
            ? file.nullCount(ofField: RecordColumn.value.id) == file.rowCount
            : allKeyIDs.contains { isInEveryKey($0, of: file) }
    }

    private func isInEveryKey(_ id: Int, of file: any FileStatistics) -> Bool {
        file.nullCount(ofField: id).map { $0 == file.nullCount(ofField: RecordColumn.key.id) }
            ?? false
    }

    /// Returns whether a field has any value in the file; nil if its records may now give it others than the file has.
    private func hasValues(_ id: Int, in file: any FileStatistics) -> Bool? {
        guard let nullCount = file.nullCount(ofField: id),
            nullCount == 0 || !omissibleIDs.contains(id)
        else { return nil }
        let isSettled: Bool =
            valueIDs.contains(id)
            ? nullCount == 0 && trustsOlderValues || hasOnlyNewestSchema(file)
            : keyIDs.contains(id) ? isInEveryKey(id, of: file) : Self.fixedIDs.contains(id)
        return isSettled ? nullCount < file.rowCount : nil
    }

    private func hasOnlyNewestSchema(_ file: any FileStatistics) -> Bool {
        let id: Int = RecordColumn.schemaID.id
        return newestSchemaID != nil && file.nullCount(ofField: id) == 0
            && file.bounds(ofField: id, as: .int) == (newestSchemaID, newestSchemaID)
    }

    private func mayMatch(_ condition: ColumnFilter, _ file: any FileStatistics) -> Bool {
        switch condition {
        case .all(let parts): return parts.allSatisfy { mayMatch($0, file) }
        case .any(let parts): return parts.contains { mayMatch($0, file) }
        case .isNull(_, true): return true
        case .isNull(let column, false), .like(let column, _, _):
            return hasValues(column.field.id, in: file) ?? true
        case .order(let column, let orders, let literals, let wanted):
            let field: Field = column.field
            guard let hasValues = hasValues(field.id, in: file) else { return true }
            guard hasValues else { return false }
            let (lower, upper) = file.bounds(ofField: field.id, as: field.type)
            // The results that comparing a value of the file with a literal can have.
            func results(_ literal: ColumnFilter.Literal) -> [Int] {
                let least: Int = lower.map(literal.order) ?? -1
                let greatest: Int = upper.map(literal.order) ?? 1
                return [-1, 0, 1].filter {
                    least <= $0 && $0 <= greatest
                        && ($0 != 0 || file.partitionAdmits(literal.value, inField: field.id))
                }
            }
            var near: ArraySlice<ColumnFilter.Literal> = literals.all[...]
            // A literal outside the bounds equals no value.
            if orders == 0...0 {
                if let lower { near = near[near.partitionPoint { $0.value < lower }...] }
                if let upper { near = near[..<near.partitionPoint { $0.value <= upper }] }
            }
            return wanted
                ? near.contains { results($0).contains(where: orders.contains) }
                : !near.contains { results($0).allSatisfy(orders.contains) }
        }
    }
}

extension ColumnFilter {
    fileprivate var withSortedLists: ColumnFilter {
        switch self {
        case .all(let parts): .all(parts.map(\.withSortedLists))
        case .any(let parts): .any(parts.map(\.withSortedLists))
        case .order(let column, let orders, let literals, let wanted):
            .order(column, orders, Literals(literals.all.sorted { $0.value < $1.value }), wanted)
        case .isNull, .like: self
        }
    }
}

extension ColumnFilter.Literal {
    /// Its value, which is rounded down if it is not exact.
    fileprivate var value: Bound {
        switch self {
        case .integer(let number, _): .integer(number)
        case .floating(let number): .floating(number)
        case .bytes(let bytes): .bytes(bytes)
        }
    }

    /// Whether a bound is less (-1), equal (0) or greater (1).
    fileprivate func order(of bound: Bound) -> Int {
        if bound > value { return 1 }
        if case .integer(_, isExact: false) = self { return -1 }
        return bound < value ? -1 : 0
    }
}
