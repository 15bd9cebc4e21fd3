import Bytes
import KafkaProtocol

/// One value of an optional field, of any type, which takes the place of nulls in rows that have ended.
///
/// The value is the only row of a group that has only this field. Its levels are thus relative to the struct around
/// the field, and it fits wherever that struct lies. It is stored as a Parquet file, so it is read like any old
/// file after the field has gained parts or a wider type.
package struct DefaultValue {
    /// The entries of each leaf of the field.
    private var cells: [(levels: [UInt8], values: [UInt8])] = []

    /// Returns the stored form of the one value that a field, at any depth, was given in `source`.
    package static func file(of field: Field, in source: borrowing RowGroup) -> [UInt8] {
        guard let (first, place) = source.place(of: field.id) else {
            preconditionFailure("rows of other fields")
        }
        var row = RowGroup(fields: [field])
        for leaf in row.leaves.indices {
            let levels: [UInt8] = source[first + leaf].levels.bytes.array
            for start in stride(from: 0, to: levels.count, by: 2) {
                row[leaf].appendLevels(
                    repetition: max(0, Int(levels[start]) - place.repetition),
                    definition: Int(levels[start + 1]) - place.definition + 1)
            }
            row[leaf].values.append(source[first + leaf].values.bytes)
        }
        row.endRow()
        var writer = ParquetWriter(fields: [field])
        var bytes: [UInt8] = []
        writer.write(&row) { bytes += $0.array }
        _ = writer.finish { bytes += $0.array }
        return bytes
    }

    /// Reads the stored form.
    package init(file: [UInt8], as field: Field) throws(ParquetError) {
        let source: ParquetReader.Source = { range, buffer in
            let bytes = Array(file[range.clamped(to: file.indices)])
            buffer.append(unsafe bytes.span.bytes)
        }
        let reader = try ParquetReader(byteCount: file.count, source: source)
        guard reader.rowGroups.map(\.rowCount) == [1] else { throw .damaged("it is not one row") }
        var row = RowGroup(fields: [field])
        try reader.read(rowGroup: 0, into: &row, source: source)
        for leaf in row.leaves.indices {
            cells.append((row[leaf].levels.bytes.array, row[leaf].values.bytes.array))
        }
    }

    /// What it takes in a ``RowGroup``.
    package var byteCount: Int { cells.reduce(0) { $0 + $1.levels.count + $1.values.count } }

    /// Gives the value to the field with this id, wherever the struct around it is present in a chosen row.
    ///
    /// No value is ever lost: a row in which the field has another one stays as it is.
    package func fill(field id: Int, of rows: inout RowGroup, where isChosen: [Bool]) {
        guard isChosen.contains(true), let (first, field) = rows.place(of: id) else { return }
        var isChosen = isChosen
        for (leaf, cell) in zip(first..., cells) {
            var slot = Slot()
            while slot.advance(in: rows[leaf], to: field) {
                let own = rows[leaf].values.bytes.extracting(slot.start.values..<slot.end.values)
                guard own.byteCount > 0, isChosen[slot.row] else { continue }
                isChosen[slot.row] = own.array == cell.values
            }
        }
        let present: Int = field.definition - 1
        for (leaf, cell) in zip(first..., cells) {
            var filled = ColumnBuffer(width: rows[leaf].width, definition: rows[leaf].definition)
            var slot = Slot()
            while slot.advance(in: rows[leaf], to: field) {
                guard isChosen[slot.row], slot.definition >= present else {
                    filled.append(rowOf: rows[leaf], from: slot.start, to: slot.end)
                    continue
                }
                for place in stride(from: 0, to: cell.levels.count, by: 2) {
                    let inner: Int = field.repetition + Int(cell.levels[place])
                    filled.appendLevels(
                        repetition: place == 0 ? slot.repetition : inner,
                        definition: present + Int(cell.levels[place + 1]))
                }
                let values = cell.values
                filled.values.append(unsafe values.span.bytes)
            }
            rows[leaf] = filled
        }
        rows.endRows(0)
    }
}

extension RowGroup {
    /// The first leaf of the field with this id, and the field's levels.
    fileprivate func place(of id: Int) -> (leaf: Int, field: Leaf.Enclosure)? {
        for (index, leaf) in leaves.enumerated() {
            if let field = leaf.enclosures.first(where: { $0.id == id }) { return (index, field) }
        }
        return nil
    }
}

/// The entries of a leaf for one occurrence of a field, or for a null or an empty list around it.
private struct Slot {
    var start: Mark = (0, 0)
    var end: Mark = (0, 0)
    var row: Int = -1
    /// The levels of its first entry.
    var repetition: Int = 0
    var definition: Int = 0

    /// Moves to the next occurrence, and returns false if there is none.
    mutating func advance(in buffer: borrowing ColumnBuffer, to field: Leaf.Enclosure) -> Bool {
        guard end.levels < buffer.levels.count else { return false }
        start = end
        end = buffer.end(ofRowAt: start, orEntryOf: field.repetition)
        repetition = Int(buffer.levels.bytes.integer(at: start.levels, as: UInt8.self))
        definition = Int(buffer.levels.bytes.integer(at: start.levels + 1, as: UInt8.self))
        if repetition == 0 { row += 1 }
        return true
    }
}
