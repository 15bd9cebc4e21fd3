import Bytes
import Syscalls

/// One of the two files of the ``Journal``, the write-ahead log that lets many partitions share one sync.
///
/// The file holds a header and then entries, each a copy of bytes that were appended to a segment. It is reused: each
/// pass from its beginning is a *lap*. A lap's random number is in the header and in each entry, so recovery stops at
/// the leftovers of the previous lap.
///
/// Writes bypass the page cache, which halves their CPU time, but requires whole blocks. So each write repeats the
/// beginning of its first block, and pads its last block with zeros.
///
/// A file never lacks a header, and has its full length before the first entry of a lap. So no interrupted write leaves
/// one that is too short, and such a file is known to be damaged.
struct JournalFile: Sendable {
    let name: String
    let file: any DiskFile
    private(set) var lap: UInt64 = 0
    /// Where the next entry begins; 0 before the header of a lap is written.
    private(set) var position = 0
    /// Where the written blocks end; during a lap, a hole follows them.
    private(set) var size = 0

    static let names = ["strom.journal.0", "strom.journal.1"]
    /// The limit on the bytes of entries that are written between two syncs.
    static let maxWriteBytes = 1 << 20
    /// The letters "STJL".
    private static let magic: UInt32 = 0x5354_4A4C
    private static let version: UInt32 = 1
    static let headerBytes = 16
    /// The alignment that writes need to bypass the page cache.
    private static let blockSize = 4096
    /// The zeros that are preallocated after a small write that extends the file.
    ///
    /// A sync that allocates no blocks takes half the time.
    private static let growthStep = 256 << 10
    /// Only writes up to this size are followed by ``growthStep`` zeros; larger ones would use them up too soon.
    private static let smallWrite = 32 << 10

    /// Makes a file with an empty lap; it is durable on return.
    init(creating name: String, lap: UInt64, on disk: any Disk) throws(Errno) {
        let empty: ByteBuffer = Self.emptyLap(lap)
        let bytes: [UInt8] = unsafe empty.bytes.withUnsafeBytes { unsafe Array($0) }
        try CheckpointFile.replace(name, with: bytes, on: disk)
        self.name = name
        file = try disk.open(name, .write)
        size = bytes.count
    }

    /// Opens a file that a crash has left; nil if there is none.
    init?(opening name: String, on disk: any Disk) throws(Errno) {
        self.name = name
        do throws(Errno) { file = try disk.open(name, .write) } catch .noSuchFile { return nil }
        size = try file.size()
    }

    /// Returns the lap number from the header at the front of `bytes`; nil if there is no valid header.
    ///
    /// Later format versions must be even and below 256, so that one flipped bit cannot turn version 1 into one.
    ///
    /// - Throws: `.notSupported` for a later version.
    static func lap(inHeader bytes: [UInt8]) throws(Errno) -> UInt64? {
        var reader = ByteReader(unsafe bytes.span.bytes)
        guard bytes.count >= headerBytes, reader.read(UInt32.self) == magic else { return nil }
        let found = reader.read(UInt32.self)
        guard !(2..<256).contains(found) || !found.isMultiple(of: 2) else { throw .notSupported }
        return found == version ? reader.read(UInt64.self) : nil
    }

    // MARK: Writing

    /// Begins a lap in a file that is new or ``clear(lap:keepingRoom:)`` has cleared.
    mutating func begin(lap: UInt64) {
        self.lap = lap
        position = 0
        file.bypassCache(true)
    }

    /// Gives the file the length that it has during a lap, without taking room; it must be synced before a write.
    mutating func extend(to limit: Int) throws(Errno) {
        try file.truncate(to: limit)
        size = min(size, limit)
    }

    /// Where the next write begins.
    private var blockStart: Int { position - position % Self.blockSize }

    /// Prepares the previous write's buffer for new entries, keeping only its last, partial block.
    ///
    /// - Returns: how many bytes the buffer may hold without the file exceeding `limit` bytes.
    func prepare(_ buffer: inout ByteBuffer, limit: Int) -> Int {
        let room = min(limit - blockStart, Self.maxWriteBytes)
        buffer.consume(buffer.count - (position - blockStart))
        buffer.align(to: Self.blockSize, reserving: room + Self.blockSize)
        if position == 0 { Self.appendHeader(lap: lap, to: &buffer) }
        return room - JournalEntry.headerBytes
    }

    private static func appendHeader(lap: UInt64, to buffer: inout ByteBuffer) {
        buffer.append(magic)
        buffer.append(version)
        buffer.append(lap)
    }

    private static func emptyLap(_ lap: UInt64) -> ByteBuffer {
        var buffer: ByteBuffer = ByteBuffer()
        appendHeader(lap: lap, to: &buffer)
        JournalEntry.appendEndMark(durableTo: 0, lap: lap, to: &buffer)
        return buffer
    }

    private static func wholeBlocks(_ byteCount: Int) -> Int {
        (byteCount + blockSize - 1) / blockSize * blockSize
    }

    /// Whether a write of a buffer with so many bytes would take more room on the disk.
    func grows(with byteCount: Int) -> Bool {
        blockStart + byteCount + JournalEntry.headerBytes > size
    }

    /// Writes the buffer's entries, an end mark and zero padding; the padding stops at file size `limit`.
    ///
    /// The previous write must have been synced, because the end mark declares all earlier entries durable.
    mutating func write(_ buffer: inout ByteBuffer, limit: Int) throws(Errno) {
        let start = blockStart
        let count = buffer.count
        JournalEntry.appendEndMark(durableTo: position, lap: lap, to: &buffer)
        var padded = Self.wholeBlocks(buffer.count)
        if grows(with: count), count <= Self.smallWrite { padded += Self.growthStep }
        buffer.append(upTo: min(padded, limit - start) - buffer.count) { zeros in
            unsafe zeros.withUnsafeMutableBytes {
                unsafe $0.initializeMemory(as: UInt8.self, repeating: 0).count
            }
        }
        defer { buffer.truncate(to: count) }
        try file.write(buffer.bytes, at: start)
        position = start + count
        size = max(size, start + buffer.count)
    }

    // MARK: Between laps

    /// Whether the file can begin a lap.
    var isCleared: Bool { position == 0 }

    /// Whether the file is cleared and truncated, so that no bytes of old entries remain.
    var isErased: Bool { isCleared && size <= Self.headerBytes + JournalEntry.headerBytes }

    /// Durably invalidates all entries by writing an empty lap; their segments must have been synced.
    ///
    /// The file is truncated after the empty lap. With `keepingRoom` the blocks of the previous lap stay allocated, for
    /// the next lap to overwrite.
    mutating func clear(lap: UInt64, keepingRoom: Bool) throws(Errno) {
        let buffer: ByteBuffer = Self.emptyLap(lap)
        let kept = keepingRoom ? Self.wholeBlocks(position + JournalEntry.headerBytes) : 0
        let end = max(min(kept, size), buffer.count)
        file.bypassCache(false)
        try file.write(buffer.bytes, at: 0)
        // Sync the new header first: a truncated file with the old header would look like a damaged lap.
        try file.syncWithoutTimeout()
        if end < (try file.size()) { try file.truncate(to: end) }
        position = 0
        size = end
    }

    // MARK: After a crash

    /// Makes durable the entries that recovery has read, which end at position `found`.
    ///
    /// The last write is repeated: if its sync failed, the kernel marked its pages clean without storing them (ST3).
    mutating func secure(upTo found: Int) throws(Errno) {
        position = found
        let end = min(found, size)
        let start = max(0, end - Self.maxWriteBytes - Self.headerBytes)
        do throws(Errno) {
            try file.write(try file.bytes(in: start..<end), at: start)
        } catch {
            guard error.isFullDisk else { throw error }
        }
        try file.sync()
    }
}
