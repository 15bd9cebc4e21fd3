import Bytes
import KafkaProtocol

extension [UInt8] {
    /// Encodes each number as eight bytes, big-endian.
    package init(numbers: [Int64]) {
        self = unsafe numbers.map { $0.bigEndian }.withUnsafeBytes { unsafe [UInt8]($0) }
    }

    /// Decodes the number with this index; 0 after the end.
    @usableFromInline package func number(_ index: Int) -> Int64 {
        8 * index + 8 <= count ? unsafe span.bytes.integer(at: 8 * index, as: Int64.self) : 0
    }
}
