package import Arrow
import Encoding
import Fields
import Parquet

/// Repairs the rows of a page, so that the response matches the columns that the reader asked for.
extension RowPage {
    /// Fills the nulls of `column` from `other`, which holds the same field in another type.
    ///
    /// Returns the rows whose value cannot be converted exactly. Without `mayConvert`, the two columns have different meanings,
    /// so nothing is filled, and every row that has a value only in `other` is returned.
    package func fill(_ column: LeveledField, fromSplit other: LeveledField, mayConvert: Bool)
        throws
        -> [Int]
    {
        let isElsewhere: [Bool] = try results(
            of: .all([.isNull(other, false), .isNull(column, true)]))
        let numbers: [Int] = isElsewhere.indices.filter { isElsewhere[$0] }
        guard mayConvert, !numbers.isEmpty else { return numbers }
        let values: [Bound?] = rows.values(of: other.leaf)
        var converted: [Int: Bound] = [:]
        for row in numbers {
            converted[row] = values[row]?.converted(from: other.field.type, to: column.field.type)
        }
        rows.replaceValues(of: column.leaf, by: converted)
        return numbers.filter { converted[$0] == nil }
    }

    /// Fills the nulls of a field from its twin in the other part of the record, and returns the rows in which the two differ.
    package func fill(_ field: LeveledField, fromTwin column: LeveledField) -> [Int] {
        guard column.children.isEmpty, !rows.hasEqualValues(field.leaf, column.leaf) else {
            return []
        }
        var missing: [Int: Bound] = [:]
        var differing: [Int] = []
        for case (let row, (let own, let value?)) in zip(
            rows.values(of: field.leaf), rows.values(of: column.leaf)
        ).enumerated()
        where own != value {
            if own == nil { missing[row] = value } else { differing.append(row) }
        }
        if !missing.isEmpty { rows.replaceValues(of: field.leaf, by: missing) }
        return differing
    }

    /// Makes an update an insert if its old row is skipped, and a delete if its new row is.
    func repairUpdates(without skipped: Set<Int>) {
        guard !skipped.isEmpty else { return }
        func sign(_ change: Change) -> Bound { .bytes(Array(change.rawValue.utf8)) }
        var signs: [Int: Bound] = [:]
        for (row, old) in rows.values(of: firstOwnLeaf).enumerated()
        where old == sign(.updateBefore) {
            if skipped.contains(row) { signs[row + 1] = sign(.insert) }
            if skipped.contains(row + 1) { signs[row] = sign(.delete) }
        }
        if !signs.isEmpty { rows.replaceValues(of: firstOwnLeaf, by: signs) }
    }
}

extension Bound {
    /// The same number or text in another type; nil if that cannot hold it exactly.
    fileprivate func converted(from old: ColumnType, to new: ColumnType) -> Bound? {
        let number: String
        switch (self, old) {
        case (.bytes(let bytes), _):
            return new == .binary
                || new == .string && String(validating: bytes, as: UTF8.self) != nil ? self : nil
        case (.floating(let value), _) where new == .double || new == .float:
            return new == .double || value.isNaN || Float(exactly: value) != nil ? self : nil
        case (.floating(let value), _):
            number =
                Int128(exactly: value).map { "\($0)" }
                ?? (old == .float ? "\(Float(value))" : "\(value)")
        case (.integer(let digits), .decimal(_, let scale)): number = "\(digits)e-\(scale)"
        case (.integer(let digits), _): number = "\(digits)"
        }
        func digits(scale: Int) -> Int128? { DecimalNumber(number)?.unscaled(scale: scale) }
        switch new {
        case .long:
            return digits(scale: 0).flatMap { Int64(exactly: $0) == nil ? nil : .integer($0) }
        case .decimal(let precision, let scale):
            return digits(scale: scale).flatMap {
                "\($0.magnitude)".utf8.count <= precision ? .integer($0) : nil
            }
        case .double: return digits(scale: 0).flatMap { Double(exactly: $0) }.map(Bound.floating)
        case .float:
            return digits(scale: 0).flatMap { Float(exactly: $0) }.map { .floating(Double($0)) }
        default: return nil
        }
    }
}
