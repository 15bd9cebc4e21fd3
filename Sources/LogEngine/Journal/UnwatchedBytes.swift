import Bytes
import Syscalls

/// Bytes of a segment that wait for their write-back while no descriptor may be open to learn of its failure.
///
/// After such a failure their pages look clean, or are gone. So before a sync they are read, compared with their
/// checksum, and written again (ST3).
struct UnwatchedBytes: Sendable {
    private(set) var range: Range<Int>
    private var checksum: UInt32 = 0

    /// The limit on the bytes that are read at once.
    static let maxCount: Int = 1 << 20

    init(at position: Int) { range = position..<position }

    mutating func append(_ bytes: RawSpan) {
        checksum = CRC32C.checksum(bytes, continuing: checksum)
        range = range.lowerBound..<range.upperBound + bytes.byteCount
    }

    /// - Throws: `.inputOutput` if the file has lost them.
    func writeAgain(in file: any DiskFile) throws(Errno) {
        let bytes: [UInt8] = try file.bytes(in: range)
        guard bytes.count == range.count, CRC32C.checksum(unsafe bytes.span.bytes) == checksum
        else { throw .inputOutput }
        try file.write(bytes, at: range.lowerBound)
    }
}
