import Bytes
import KafkaProtocol

/// Where each row of a ``RowGroup`` begins in each leaf, so that its rows can be copied in any order.
package struct RowStarts {
    /// The bytes of memory that this index takes for each leaf of each row.
    package static let cellByteCount: Int = 8

    /// For each leaf in turn, the start of each row and then the end of the last row.
    fileprivate var cells: [(levels: UInt32, values: UInt32)] = []

    /// Indexes the rows; the result is valid until they change.
    package init(of rows: borrowing RowGroup) {
        cells.reserveCapacity(rows.leaves.count * (rows.rowCount + 1))
        for leaf in rows.leaves.indices {
            var mark: Mark = (0, 0)
            cells.append((0, 0))
            let isFilled: Bool = rows[leaf].rowCount >= rows.rowCount
            for _ in 0..<rows.rowCount {
                if isFilled { mark = rows[leaf].end(ofRowAt: mark) }
                cells.append((UInt32(mark.levels), UInt32(mark.values)))
            }
        }
    }
}

extension RowGroup {
    /// Appends some rows of a group with the same fields; their numbers ascend.
    package mutating func append(rows chosen: [Int], of source: borrowing RowGroup) {
        for leaf in leaves.indices { self[leaf].append(rows: chosen, of: source[leaf]) }
        endRows(chosen.count)
    }

    /// Copies the leaves `range` of a row of another group to this group's leaves from `first` on.
    ///
    /// The target leaves may be nested in more optional structs, which are then marked as present.
    package mutating func append(
        leaves range: Range<Int>, ofRow row: Int, in source: borrowing RowGroup,
        _ starts: RowStarts, to first: Int
    ) {
        for leaf in range {
            let cell = leaf * (source.rowCount + 1) + row
            let start = starts.cells[cell]
            let end = starts.cells[cell + 1]
            self[first + leaf - range.lowerBound].append(
                rowOf: source[leaf], from: (Int(start.levels), Int(start.values)),
                to: (Int(end.levels), Int(end.values)))
        }
    }

    /// Whether the values of a leaf in a row are one of these, in the encoding PLAIN; nulls take no bytes.
    package func has(oneOf choices: [[UInt8]], in leaf: Int, ofRow row: Int, _ starts: RowStarts)
        -> Bool
    {
        let cell = leaf * (rowCount + 1) + row
        let range = Int(starts.cells[cell].values)..<Int(starts.cells[cell + 1].values)
        for choice in choices where choice.count == range.count {
            let values = self[leaf].values.bytes.extracting(range)
            if unsafe values.withUnsafeBytes({ unsafe $0.elementsEqual(choice) }) { return true }
        }
        return false
    }

    /// Bytes that two rows without lists and maps share exactly if they have the same values and nulls.
    package func identity(ofRow row: Int, _ starts: RowStarts) -> [UInt8] {
        var bytes: [UInt8] = []
        for leaf in leaves.indices {
            let cell = leaf * (rowCount + 1) + row
            let range = Int(starts.cells[cell].values)..<Int(starts.cells[cell + 1].values)
            bytes.append(range.isEmpty ? 0 : 1)
            bytes += self[leaf].values.bytes.extracting(range).array
        }
        return bytes
    }

    /// Calls `body` with the row number and the bytes of each non-null value of a leaf that is no Variant.
    package func forEachValue(of leaf: Int, _ body: (Int, RawSpan) -> Void) {
        forEachEntry(ofField: leaves[leaf].id) { row, _, bytes in body(row, bytes) }
    }

    /// Calls `body` with the row number, the entry number and the bytes of each non-null value of the field with this id.
    ///
    /// Numbers are encoded as in a file. The fields of one struct have the same entry numbers.
    package func forEachEntry(ofField id: Int, _ body: (_ row: Int, _ entry: Int, RawSpan) -> Void)
    {
        guard let leaf = leaves.firstIndex(where: { $0.id == id }) else { return }
        let prefix: Int = self[leaf].width == 0 ? 4 : 0
        var mark: Mark = (0, 0)
        var row: Int = -1
        for entry in 0..<self[leaf].levels.count / 2 {
            if self[leaf].levels.bytes.integer(at: mark.levels, as: UInt8.self) == 0 { row += 1 }
            let end = self[leaf].end(ofRowAt: mark, orEntryOf: .max)
            if end.values > mark.values {
                body(
                    row, entry,
                    self[leaf].values.bytes.extracting(mark.values + prefix..<end.values))
            }
            mark = end
        }
    }
}

/// A place in both parts of a ``ColumnBuffer``.
typealias Mark = (levels: Int, values: Int)

extension ColumnBuffer {
    /// Appends the rows with these ascending numbers.
    mutating func append(rows chosen: [Int], of source: borrowing ColumnBuffer) {
        var row: Int = 0
        var mark: Mark = (0, 0)
        for wanted in chosen {
            for _ in row..<wanted { mark = source.end(ofRowAt: mark) }
            let end = source.end(ofRowAt: mark)
            append(rowOf: source, from: mark, to: end)
            row = wanted + 1
            mark = end
        }
    }

    /// Returns where the next row begins, or the next entry of a list with at most this repetition level.
    func end(ofRowAt start: Mark, orEntryOf repetition: Int = 0) -> Mark {
        let entries = levels.bytes
        let plain = PlainValues(values.bytes, width: width)
        var mark = start
        repeat {
            if Int(entries.integer(at: mark.levels + 1, as: UInt8.self)) == definition {
                mark.values = plain.end(ofValueAt: mark.values)
            }
            mark.levels += 2
            guard mark.levels < entries.byteCount else { break }
        } while Int(entries.integer(at: mark.levels, as: UInt8.self)) > repetition
        return mark
    }

    mutating func append(
        rowOf source: borrowing ColumnBuffer, from start: Mark, to end: Mark
    ) {
        precondition(width == source.width, "a value of another type")
        for place in stride(from: start.levels, to: end.levels, by: 2) {
            let entry = Int(source.levels.bytes.integer(at: place, as: UInt16.self))
            appendLevels(
                repetition: entry >> 8, definition: entry & 0xff + definition - source.definition)
        }
        values.append(source.values.bytes.extracting(start.values..<end.values))
    }
}
