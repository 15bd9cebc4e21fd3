import Encoding
import Bytes
import KafkaProtocol

/// Reads and changes single values of the leaves outside lists and maps.
extension RowGroup {
    /// Returns the value of each row; nil stands for null.
    package func values(of leaf: Int) -> [Bound?] {
        let physical = leaves[leaf].type.physical
        var found: [Bound?] = [Bound?](repeating: nil, count: rowCount)
        forEachValue(of: leaf) { row, bytes in
            let value: PlainValues = PlainValues(bytes, width: bytes.byteCount)
            found[row] =
                switch physical {
                case .byteArray: .bytes(bytes.array)
                case .float, .double: .floating(value.floating(at: 0))
                case .boolean, .int32, .int64, .fixedByteArray: .integer(value.integer(at: 0))
                }
        }
        return found
    }

    /// Whether two leaves of one type have the same bytes and the same nulls in every row.
    package func hasEqualValues(_ leaf: Int, _ other: Int) -> Bool {
        for place in stride(from: 1, to: 2 * rowCount, by: 2) {
            let own: UInt8 = self[leaf].levels.bytes.integer(at: place)
            let theirs: UInt8 = self[other].levels.bytes.integer(at: place)
            guard (own == self[leaf].definition) == (theirs == self[other].definition) else {
                return false
            }
        }
        return hasSameBytes(leaf, other)
    }

    /// Whether two leaves have the same values apart from their nulls, also in a row that has not ended.
    package func hasSameBytes(_ leaf: Int, _ other: Int) -> Bool {
        self[leaf].values.bytes.compare(self[other].values.bytes) == 0
    }

    /// Whether a leaf has a value that is not null, also in a row that has not ended.
    package func hasValues(in leaf: Int) -> Bool { !self[leaf].values.bytes.isEmpty }

    /// Whether the first value of a leaf is a long that does not fit into 32 bits.
    package func exceedsInt(in leaf: Int) -> Bool {
        let bytes: RawSpan = self[leaf].values.bytes
        return leaves[leaf].type == .long && !bytes.isEmpty
            && Int32(exactly: Int64(truncatingIfNeeded: bytes.word(at: 0))) == nil
    }

    /// Gives some rows other values, which must fit the leaf's type.
    package mutating func replaceValues(of leaf: Int, by values: [Int: Bound]) {
        let type: ColumnType = leaves[leaf].type
        var new: ColumnBuffer = ColumnBuffer(width: type.width, definition: leaves[leaf].definition)
        var mark: Mark = (0, 0)
        for row in 0..<rowCount {
            let end: Mark = self[leaf].end(ofRowAt: mark)
            switch (values[row], type) {
            case (nil, _): new.append(rowOf: self[leaf], from: mark, to: end)
            case (.bytes(let bytes)?, _): unsafe new.append(bytes: bytes.span.bytes, repetition: 0)
            case (.integer(let digits)?, .decimal): new.append(decimal: digits, repetition: 0)
            case (.integer(let number)?, .boolean): new.append(bits: UInt8(number), repetition: 0)
            case (.integer(let number)?, .int), (.integer(let number)?, .date):
                new.append(bits: Int32(number), repetition: 0)
            case (.integer(let number)?, _): new.append(bits: Int64(number), repetition: 0)
            case (.floating(let number)?, .float):
                new.append(bits: Float(number).bitPattern, repetition: 0)
            case (.floating(let number)?, _): new.append(bits: number.bitPattern, repetition: 0)
            }
            mark = end
        }
        self[leaf] = new
    }
}
