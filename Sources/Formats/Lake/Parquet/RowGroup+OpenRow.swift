import Bytes

extension RowGroup {
    /// Replaces a null in the unfinished row by the value of another leaf of its type; both lie outside lists and maps.
    package mutating func replaceOpenNull(of leaf: Int, by other: Int) {
        let start: Mark = self[other].rowStart
        let end: Mark = (self[other].levels.count, self[other].values.count)
        guard self[leaf].rowStart.values == self[leaf].values.count, start.values < end.values
        else { return }
        self[leaf].removeLastRow()
        unsafe address(of: leaf).pointee.append(rowOf: self[other], from: start, to: end)
    }

    /// Returns the value of a leaf outside lists and maps in the unfinished row; nil for null and for NaN.
    package func openValue(of leaf: Int) -> Bound? {
        precondition(self[leaf].rowCount > rowCount, "the leaf was given nothing")
        return lastValue(of: leaf)
    }

    /// Returns the same of the row that has begun last, which may have ended but was not discarded.
    package func lastValue(of leaf: Int) -> Bound? {
        let start = self[leaf].rowStart.values
        let type = leaves[leaf].type
        let cell = self[leaf].values.bytes.extracting(droppingFirst: start)
        guard cell.byteCount > 0 else { return nil }
        var reader = ByteReader(cell)
        switch type.physical {
        case .boolean: return .integer(Int128(reader.read(UInt8.self)))
        case .int32: return .integer(Int128(reader.read(Int32.self).byteSwapped))
        case .int64: return .integer(Int128(reader.read(Int64.self).byteSwapped))
        case .float, .double:
            let number =
                type == .float
                ? Double(Float(bitPattern: reader.read(UInt32.self).byteSwapped))
                : Double(bitPattern: reader.read(UInt64.self).byteSwapped)
            return number.isNaN ? nil : .floating(number)
        case .fixedByteArray:
            var number = Int128(reader.read(Int8.self))
            while reader.remaining > 0 { number = number << 8 | Int128(reader.read(UInt8.self)) }
            return .integer(number)
        case .byteArray:
            return unsafe cell.withUnsafeBytes { unsafe .bytes(Array($0.dropFirst(4))) }
        }
    }
}
