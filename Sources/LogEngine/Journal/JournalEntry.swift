import Bytes
import KafkaProtocol
import Syscalls

/// Bytes of a segment, as a file of the journal has them (log-format.md, *The journal*).
struct JournalEntry {
    let key: JournalKey
    let directory: String
    let baseOffset: Offset
    /// Where the bytes belong in the segment.
    let range: Range<Int>
    /// The size of the entry, which ends with these bytes.
    let byteCount: Int

    /// The size of the fields before the name of the directory.
    private static let headerBytes = 38

    static func byteCount(for growth: SegmentGrowth) -> Int {
        headerBytes + growth.segment.directory.utf8.count + growth.range.count
    }

    /// Appends the entry for what a segment has got, with the bytes from its page cache.
    ///
    /// - Throws: what the segment's file refuses; then the buffer is as before.
    static func append(
        for growth: SegmentGrowth, lap: UInt64, to buffer: inout ByteBuffer
    ) throws(Errno) {
        let (start, segment, range) = (buffer.count, growth.segment, growth.range)
        buffer.append(UInt32(0))
        buffer.append(lap)
        buffer.append(segment.key.rawValue)
        buffer.append(segment.baseOffset.rawValue)
        buffer.append(UInt32(range.lowerBound))
        buffer.append(UInt32(range.count))
        buffer.append(UInt16(segment.directory.utf8.count))
        for byte in segment.directory.utf8 { buffer.append(byte) }
        do throws(Errno) {
            try buffer.append(upTo: range.count) { room throws(Errno) in
                let count = try growth.file.read(into: &room, at: range.lowerBound)
                guard count == range.count else { throw .inputOutput }
                return count
            }
        } catch {
            buffer.truncate(to: start)
            throw error
        }
        buffer.overwrite(at: start, with: CRC32C.checksum(buffer.bytes.extracting((start + 4)...)))
    }

    /// The first sound entry of this lap that begins within so many bytes, and where it begins.
    static func first(in bytes: RawSpan, within limit: Int, lap: UInt64) -> (Int, JournalEntry)? {
        for start in 0..<max(0, min(limit, bytes.byteCount - headerBytes)) {
            let found = unsafe bytes.unsafeLoadUnaligned(fromByteOffset: start + 4, as: UInt64.self)
            guard found == lap.bigEndian else { continue }
            if let entry = JournalEntry(atFrontOf: bytes.extracting(start...), lap: lap) {
                return (start, entry)
            }
        }
        return nil
    }

    /// The entry at the front of `bytes`; nil if they begin with no sound one of this lap.
    private init?(atFrontOf bytes: RawSpan, lap: UInt64) {
        var reader = ByteReader(bytes)
        let checksum = reader.read(UInt32.self)
        guard reader.read(UInt64.self) == lap else { return nil }
        key = JournalKey(rawValue: reader.read(UInt64.self))
        baseOffset = Offset(rawValue: reader.read(Int64.self))
        let position = Int(reader.read(UInt32.self))
        range = position..<position + Int(reader.read(UInt32.self))
        let nameEnd = Self.headerBytes + Int(reader.read(UInt16.self))
        byteCount = nameEnd + range.count
        guard !reader.failed, byteCount <= bytes.byteCount,
            CRC32C.checksum(bytes.extracting(4..<byteCount)) == checksum
        else { return nil }
        directory = unsafe bytes.extracting(Self.headerBytes..<nameEnd).withUnsafeBytes {
            unsafe String(decoding: $0, as: UTF8.self)
        }
    }
}
