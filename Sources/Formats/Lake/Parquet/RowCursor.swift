import Bytes
import KafkaProtocol

/// What a field holds in one row.
package enum RowValue: Equatable, Sendable {
    case null
    /// Also a boolean, a date or a timestamp.
    case integer(Int64)
    case floating(Double)
    /// Also a string, and the digits of a decimal as a big-endian integer.
    case bytes([UInt8])
    /// The fields of a struct, the elements of a list, the keys and values of a map in turn, or the parts of a Variant.
    case group([RowValue])
}

/// Puts the rows of a ``RowGroup`` together from the entries of its leaves, one after the other.
package struct RowCursor {
    private let fields: [Field]
    private var marks: [Mark]
    /// The first leaf of the fields, and the definition level of the struct around them.
    private var start: (leaf: Int, definition: Int) = (0, 0)

    /// Starts at the first row of a group with these fields.
    package init(fields: [Field]) {
        self.fields = fields
        marks = [Mark](repeating: (0, 0), count: ColumnType.struct(fields).leafCount)
    }

    /// Starts at the first row for one field outside of lists and maps, which is not null from the level `definition` on.
    package init(_ field: Field, at leaf: Int, definition: Int) {
        self.init(fields: [field])
        start = (leaf, definition - (field.isRequired ? 0 : 1))
    }

    /// Returns the values of the next row, which must exist.
    package mutating func next(in rows: borrowing RowGroup) -> [RowValue] {
        values(of: fields, from: start.leaf, (0, start.definition), in: rows)
    }

    private typealias Levels = (repetition: Int, definition: Int)

    private mutating func values(
        of fields: [Field], from first: Int, _ outer: Levels, in rows: borrowing RowGroup
    ) -> [RowValue] {
        var values: [RowValue] = []
        values.reserveCapacity(fields.count)
        var leaf = first
        for field in fields {
            let own = (outer.repetition, outer.definition + (field.isRequired ? 0 : 1))
            values.append(value(of: field.type, at: leaf, own, in: rows))
            leaf += field.type.leafCount
        }
        return values
    }

    private mutating func value(
        of type: ColumnType, at leaf: Int, _ own: Levels, in rows: borrowing RowGroup
    ) -> RowValue {
        let definition = levels(of: leaf, in: rows).definition
        switch type {
        case _ where definition < own.definition, .list where definition == own.definition,
            .map where definition == own.definition:
            for index in leaf..<leaf + type.leafCount { marks[index - start.leaf].levels += 2 }
            return definition < own.definition ? .null : .group([])
        case .struct(let fields): return .group(values(of: fields, from: leaf, own, in: rows))
        case .list, .map:
            let inner: Levels = (own.repetition + 1, own.definition + 1)
            var entries: [RowValue] = []
            repeat {
                entries += values(of: type.children, from: leaf, inner, in: rows)
            } while levels(of: leaf, in: rows).repetition == inner.repetition
            return .group(entries)
        case .variant: return .group([take(leaf, rows[leaf]), take(leaf + 1, rows[leaf + 1])])
        default: return take(leaf, rows[leaf], as: type)
        }
    }

    /// The levels of a leaf's next entry; zeros at its end.
    private func levels(of leaf: Int, in rows: borrowing RowGroup) -> Levels {
        guard marks[leaf - start.leaf].levels < rows[leaf].levels.count else { return (0, 0) }
        let entry = Int(
            rows[leaf].levels.bytes.integer(at: marks[leaf - start.leaf].levels, as: UInt16.self))
        return (entry >> 8, entry & 0xff)
    }

    private mutating func take(
        _ leaf: Int, _ buffer: borrowing ColumnBuffer, as type: ColumnType = .binary
    ) -> RowValue {
        let plain = PlainValues(buffer.values.bytes, width: buffer.width)
        let first = marks[leaf - start.leaf].values
        let end = plain.end(ofValueAt: first)
        marks[leaf - start.leaf] = (marks[leaf - start.leaf].levels + 2, end)
        switch type {
        case .float, .double: return .floating(plain.floating(at: first))
        case .string, .binary: return .bytes(plain.bytes.extracting(first + 4..<end).array)
        case .decimal:
            let bytes = plain.bytes.extracting(first..<end).array
            return .bytes(buffer.width > 8 ? bytes : bytes.reversed())
        default: return .integer(Int64(plain.integer(at: first)))
        }
    }
}
