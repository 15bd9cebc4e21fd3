/// The two's complement with the highest byte first, in which Avro, Parquet and Iceberg store a decimal's digits.
extension Int128 {
    /// Reads bytes; nil if there are none or too many.
    @inlinable @inline(always) package init?(twosComplement bytes: RawSpan) {
        guard bytes.byteCount > 0 else { return nil }
        self = bytes[at: 0] < 0x80 ? 0 : -1
        for offset in 0..<bytes.byteCount {
            guard (self &<< 8) &>> 8 == self else { return nil }
            self = self &<< 8 | Int128(bytes[at: offset])
        }
    }

    /// How many bytes hold it with its sign.
    @inlinable package var minByteCount: Int {
        (128 - (self < 0 ? ~self : self).leadingZeroBitCount) / 8 + 1
    }

    /// Returns so many bytes, or else as few as hold it.
    package func bigEndianBytes(count: Int? = nil) -> [UInt8] {
        (0..<(count ?? minByteCount)).reversed().map { UInt8(truncatingIfNeeded: self >> (8 * $0)) }
    }
}
