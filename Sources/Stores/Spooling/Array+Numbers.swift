import Bytes

extension [UInt8] {
    /// Encodes each number as eight bytes, big-endian.
    package init(numbers: [Int64]) {
        self = unsafe numbers.map { $0.bigEndian }.withUnsafeBytes { unsafe [UInt8]($0) }
    }

    /// Decodes the number with this index; 0 after the end.
    package func number(_ index: Int) -> Int64 {
        var reader = ByteReader(unsafe span.bytes)
        reader.skip(8 * index)
        return reader.read(Int64.self)
    }
}
