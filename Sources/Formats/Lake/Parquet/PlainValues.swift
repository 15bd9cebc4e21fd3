internal import KafkaProtocol

/// Values as a ``ColumnBuffer`` holds them.
package struct PlainValues: ~Escapable {
    package let bytes: RawSpan
    /// See ``ColumnType/width``.
    package let width: Int

    @_lifetime(copy bytes)
    init(_ bytes: RawSpan, width: Int) {
        self.bytes = bytes
        self.width = width
    }

    /// Where the value ends that begins at `start`.
    @inline(__always) package func end(ofValueAt start: Int) -> Int {
        start + (width > 0 ? width : 4 + Int(bytes.integer(at: start, as: UInt32.self).byteSwapped))
    }

    /// The integer, or the digits of the decimal, that begins at `start`.
    @inline(__always) package func integer(at start: Int) -> Int128 {
        if width == 4 { return Int128(bytes.integer(at: start, as: Int32.self).byteSwapped) }
        if width == 8 { return Int128(bytes.integer(at: start, as: Int64.self).byteSwapped) }
        var value = Int128(bytes.integer(at: start, as: Int8.self))
        for index in start + 1..<start + width {
            value = value &<< 8 | Int128(bytes.integer(at: index, as: UInt8.self))
        }
        return value
    }

    /// The `float` or `double` that begins at `start`.
    @inline(__always) package func floating(at start: Int) -> Double {
        width == 4
            ? Double(Float(bitPattern: bytes.integer(at: start, as: UInt32.self).byteSwapped))
            : Double(bitPattern: bytes.integer(at: start, as: UInt64.self).byteSwapped)
    }

    /// Whether there are several values, and all are equal, so that the bytes equal themselves one value later.
    var isConstant: Bool {
        guard bytes.byteCount > 0 else { return false }
        let size = end(ofValueAt: 0)
        return size < bytes.byteCount
            && compare(0..<bytes.byteCount - size, size..<bytes.byteCount) == 0
    }

    /// The next eight bytes, or the fewer before `end`, as a big-endian number; there must be one.
    @inline(__always) func word(at start: Int, before end: Int) -> UInt64 {
        guard start >= 0, start <= bytes.byteCount &- 8 else { return lastWord(start..<end) }
        let word = unsafe bytes.unsafeLoadUnaligned(fromUncheckedByteOffset: start, as: UInt64.self)
        return word.bigEndian &>> (64 &- 8 &* min(end &- start, 8))
    }

    @inline(never) private func lastWord(_ range: Range<Int>) -> UInt64 {
        var word: UInt64 = 0
        for index in range { word = word &<< 8 | UInt64(bytes.integer(at: index, as: UInt8.self)) }
        return word
    }

    /// Compares two ranges as unsigned bytes: negative if the first is less, 0 if they are equal.
    @inline(__always) func compare(_ left: Range<Int>, _ right: Range<Int>) -> Int {
        let leftCount = left.upperBound &- left.lowerBound
        let rightCount = right.upperBound &- right.lowerBound
        let count = min(leftCount, rightCount)
        var index = 0
        while index < count {
            let ours = word(at: left.lowerBound &+ index, before: left.lowerBound &+ count)
            let theirs = word(at: right.lowerBound &+ index, before: right.lowerBound &+ count)
            guard ours == theirs else { return ours < theirs ? -1 : 1 }
            index &+= 8
        }
        return leftCount &- rightCount
    }

    /// Finds the extremes of the values, and counts NaN.
    func measure(into statistics: inout ColumnStatistics) {
        let type = statistics.leaf.type
        guard bytes.byteCount > 0, type != .variant else { return }
        switch type.physical {
        case .byteArray: statistics.extremes = extremeBytes()
        case .float, .double: measureFloating(into: &statistics)
        case .boolean, .int32, .int64, .fixedByteArray: statistics.extremes = extremeIntegers()
        }
    }

    private func extremeIntegers() -> ClosedRange<Bound> {
        var least = Int128.max
        var greatest = Int128.min
        for start in stride(from: 0, to: bytes.byteCount, by: width) {
            let value: Int128 = integer(at: start)
            least = min(least, value)
            greatest = max(greatest, value)
        }
        return Bound.integer(least)...Bound.integer(greatest)
    }

    private func measureFloating(into statistics: inout ColumnStatistics) {
        var least = Double.infinity
        var greatest = -Double.infinity
        for start in stride(from: 0, to: bytes.byteCount, by: width) {
            let value: Double = floating(at: start)
            if value.isNaN { statistics.nanCount += 1 }
            if value < least { least = value }
            if value > greatest { greatest = value }
        }
        guard least <= greatest else { return }
        statistics.extremes = Bound.floating(least)...Bound.floating(greatest)
    }

    private func extremeBytes() -> ClosedRange<Bound> {
        var least = 4..<end(ofValueAt: 0)
        var greatest = least
        var start = least.upperBound
        while start < bytes.byteCount {
            let value = start + 4..<end(ofValueAt: start)
            if compare(value, greatest) > 0 {
                greatest = value
            } else if compare(value, least) < 0 {
                least = value
            }
            start = value.upperBound
        }
        return bound(least)...bound(greatest)
    }

    private func bound(_ value: Range<Int>) -> Bound {
        var kept: [UInt8] = []
        for index in value.prefix(ColumnStatistics.keptByteCount) {
            kept.append(bytes.integer(at: index))
        }
        return .bytes(kept)
    }
}
