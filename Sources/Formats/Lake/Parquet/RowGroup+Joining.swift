import Bytes
import KafkaProtocol

/// Why the values of several columns cannot lie in one.
package struct JoinError: Error {
    /// The path of the leaf, with dots.
    package let column: String
}

extension RowGroup {
    /// Appends all rows of a group that has these fields and others.
    ///
    /// `formers` has, by the id of a leaf, the leaves that have held its values in other types. Each value comes from the
    /// one that has it. After an error the group must not be used.
    package mutating func append(_ source: borrowing RowGroup, joining formers: [Int: [Int]])
        throws(JoinError)
    {
        let places: [Int: Int] = Dictionary(
            zip(source.leaves.map(\.id), 0...), uniquingKeysWith: Swift.min)
        for (index, leaf) in leaves.enumerated() {
            guard let own = places[leaf.id] else { preconditionFailure("the source lacks a leaf") }
            let others: [Int] = (formers[leaf.id] ?? []).compactMap { places[$0] }
            if others.isEmpty {
                self[index].append(rows: Array(0..<source.rowCount), of: source[own + leaf.part])
            } else {
                try join(others + [own], of: source, into: index)
            }
        }
        endRows(source.rowCount)
    }

    /// The last of the sources is the leaf itself, which may have a default beside another's value.
    private mutating func join(_ sources: [Int], of source: borrowing RowGroup, into index: Int)
        throws(JoinError)
    {
        let leaf: Leaf = leaves[index]
        let error: JoinError = JoinError(column: leaf.path.joined(separator: "."))
        // The columns are siblings, so they have the same entries down to this level.
        guard
            let (column, _) = zip(leaf.enclosures, source.leaves[sources[0]].enclosures).first(
                where: { $0.id != $1.id })
        else { preconditionFailure("a leaf is joined with itself") }
        var marks: [Mark] = sources.map { _ in (0, 0) }
        while marks[0].levels < source[sources[0]].levels.count {
            var hasValue: Bool = false
            for (number, place) in sources.enumerated() {
                let start: Mark = marks[number]
                marks[number] = source[place].end(ofRowAt: start, orEntryOf: column.repetition)
                let level: UInt8 = source[place].levels.bytes.integer(at: start.levels + 1)
                let isLast: Bool = number == sources.count - 1
                guard isLast ? !hasValue : Int(level) >= column.definition else { continue }
                guard !hasValue,
                    self[index].append(
                        source[place], from: start, to: marks[number],
                        of: source.leaves[place].type,
                        as: leaf.type)
                else { throw error }
                hasValue = true
            }
        }
    }
}

extension ColumnBuffer {
    /// Appends entries of a leaf with the same levels, and returns false if a number does not fit.
    fileprivate mutating func append(
        _ source: borrowing ColumnBuffer, from start: Mark, to end: Mark, of old: ColumnType,
        as new: ColumnType
    ) -> Bool {
        guard old != new else {
            append(rowOf: source, from: start, to: end)
            return true
        }
        let plain: PlainValues = PlainValues(source.values.bytes, width: source.width)
        var position: Int = start.values
        for place in stride(from: start.levels, to: end.levels, by: 2) {
            let entry: Int = Int(source.levels.bytes.integer(at: place, as: UInt16.self))
            guard entry & 0xff == definition else {
                appendLevels(repetition: entry >> 8, definition: entry & 0xff)
                continue
            }
            let value: Bound?
            if let scale = old.scale {
                value = WiderNumber(new)?.value(of: plain.integer(at: position), scale: scale)
            } else {
                value = .floating(plain.floating(at: position))
            }
            switch value {
            case .floating(let number)?: append(bits: number.bitPattern, repetition: entry >> 8)
            case .integer(let digits)?: append(decimal: digits, repetition: entry >> 8)
            default: return false
            }
            position += source.width
        }
        return true
    }
}
