import Bytes

extension [UInt8] {
    /// Eight bytes for each, the highest first.
    init(numbers: [Int64]) {
        self = unsafe numbers.map { $0.bigEndian }.withUnsafeBytes { unsafe [UInt8]($0) }
    }

    /// One of those; 0 behind the end.
    func number(_ index: Int) -> Int64 {
        var reader = ByteReader(unsafe span.bytes)
        reader.skip(8 * index)
        return reader.read(Int64.self)
    }
}
