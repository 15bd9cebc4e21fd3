extension RawSpan {
    /// The number whose lowest byte is at `offset`.
    ///
    /// All its bytes must be inside the span.
    @inlinable @inline(__always)
    package func littleEndian<Number: FixedWidthInteger & BitwiseCopyable>(
        _: Number.Type, at offset: Int
    ) -> Number {
        let isInside = offset >= 0 && offset <= byteCount &- MemoryLayout<Number>.size
        precondition(isInside)
        return Number(
            littleEndian: unsafe unsafeLoadUnaligned(
                fromUncheckedByteOffset: offset, as: Number.self))
    }
}
