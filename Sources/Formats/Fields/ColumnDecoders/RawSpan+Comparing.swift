import Encoding
import SchemaCore

extension RawSpan {
    /// Whether the bytes are those of a word.
    @inline(__always) func spells(_ word: StaticString) -> Bool {
        guard byteCount == word.utf8CodeUnitCount else { return false }
        for index in 0..<byteCount where unsafe self[at: index] != word.utf8Start[index] {
            return false
        }
        return true
    }

    /// Whether two ranges have the same bytes; inside their whole spans, even short ones are compared as words.
    @inline(always) func has(at own: Range<Int>, _ range: Range<Int>, of other: RawSpan) -> Bool {
        var rest = own.upperBound &- own.lowerBound
        guard rest == range.upperBound &- range.lowerBound else { return false }
        while rest > 0 {
            let difference =
                word(at: own.upperBound &- rest) ^ other.word(at: range.upperBound &- rest)
            if difference != 0 { return difference.trailingZeroBitCount / 8 >= rest }
            rest &-= 8
        }
        return true
    }

    @inline(__always) func begins(with other: RawSpan) -> Bool {
        guard byteCount >= other.byteCount else { return false }
        var index = 0
        while index <= other.byteCount &- 8,
            littleEndian(UInt64.self, at: index) == other.littleEndian(UInt64.self, at: index)
        {
            index &+= 8
        }
        while index < other.byteCount, self[at: index] == other[at: index] { index &+= 1 }
        return index == other.byteCount
    }
}
