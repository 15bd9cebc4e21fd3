import Bytes
import Syscalls

/// One of the two files of a journal, which is written again and again from its beginning.
///
/// Each time is a *lap*. Its random number is in the header and in each entry, so that what is left of the lap
/// before ends the entries.
///
/// Its writes bypass the page cache, which halves their CPU time. So each begins with the start of its first block
/// again, and fills its last block with zeros.
struct JournalFile: Sendable {
    let name: String
    let file: any DiskFile
    private(set) var lap: UInt64 = 0
    /// Where the next entry begins; 0 before the header is written.
    private(set) var position = 0
    /// The size of the file.
    private var size = 0
    /// The bytes between its entries that ``readEntries(_:)`` has found to be none.
    private(set) var skippedBytes = 0

    static let names = ["strom.journal.0", "strom.journal.1"]
    /// At most so many bytes of entries are written before a sync.
    static let largestWrite = 1 << 20
    /// The letters "STJL".
    private static let magic: UInt32 = 0x5354_4A4C
    private static let version: UInt32 = 1
    private static let headerBytes = 16
    private static let blockSize = 4096
    /// So many zeros follow a small write that makes the file larger: a sync within the file takes half the time.
    private static let growthStep = 256 << 10
    private static let smallWrite = 32 << 10

    /// Makes an empty file; its name is durable on return.
    init(creating name: String, on disk: any Disk) throws(Errno) {
        self.name = name
        file = try disk.open(name, .truncate)
        try file.sync()
        try disk.syncDirectory("")
    }

    /// Opens a file that a crash has left; nil if there is none.
    ///
    /// - Throws: `.notSupported` for a file of a later version.
    init?(opening name: String, on disk: any Disk) throws(Errno) {
        self.name = name
        do throws(Errno) { file = try disk.open(name, .write) } catch .noSuchFile { return nil }
        size = try file.size()
        let header = try file.bytes(in: 0..<Self.headerBytes)
        var reader = ByteReader(unsafe header.span.bytes)
        guard header.count == Self.headerBytes, reader.read(UInt32.self) == Self.magic else {
            return
        }
        guard reader.read(UInt32.self) <= Self.version else { throw .notSupported }
        lap = reader.read(UInt64.self)
        position = Self.headerBytes
    }

    // MARK: Writing

    /// Begins a lap; no segment may need the entries of the last one.
    mutating func begin(lap: UInt64) {
        (self.lap, position) = (lap, 0)
        file.bypassCache(true)
    }

    /// Where the next write begins.
    private var blockStart: Int { position - position % Self.blockSize }

    /// Makes the buffer of the last write ready for the entries of the next one.
    ///
    /// - Returns: how many bytes it may hold, if the file is to have at most `limit`.
    func prepare(_ buffer: inout ByteBuffer, limit: Int) -> Int {
        let room = min(limit - blockStart, Self.largestWrite)
        buffer.consume(buffer.count - (position - blockStart))
        buffer.align(to: Self.blockSize, reserving: room + Self.blockSize)
        if position == 0 {
            buffer.append(Self.magic)
            buffer.append(Self.version)
            buffer.append(lap)
        }
        return room
    }

    /// Whether a write of a buffer with so many bytes would make the file larger.
    func grows(with byteCount: Int) -> Bool { blockStart + byteCount > size }

    /// Writes the entries of a buffer; zeros behind them make the file at most `limit` bytes large.
    mutating func write(_ buffer: inout ByteBuffer, limit: Int) throws(Errno) {
        let (start, count) = (blockStart, buffer.count)
        var padded = (count + Self.blockSize - 1) / Self.blockSize * Self.blockSize
        if grows(with: count), count <= Self.smallWrite { padded += Self.growthStep }
        buffer.append(upTo: min(padded, limit - start) - count) { zeros in
            unsafe zeros.withUnsafeMutableBytes {
                unsafe $0.initializeMemory(as: UInt8.self, repeating: 0).count
            }
        }
        defer { buffer.truncate(to: count) }
        try file.write(buffer.bytes, at: start)
        (position, size) = (start + count, max(size, start + buffer.count))
    }

    /// Spares the next start the replay of entries that no segment needs; it would do no harm.
    func eraseHeader() {
        file.bypassCache(false)
        try? file.write([UInt8](repeating: 0, count: Self.headerBytes), at: 0)
    }

    // MARK: Reading

    /// Reads the entries of an opened file, each with the position of its end.
    ///
    /// It goes on behind a damaged entry, which so costs the records of one log and not of all.
    mutating func readEntries(_ take: (JournalEntry, _ end: Int) -> Void) throws(Errno) {
        guard position > 0 else { return }
        var buffer = ByteBuffer()
        while true {
            if buffer.count < Self.largestWrite, position + buffer.count < size {
                let (file, start) = (file, position + buffer.count)
                try buffer.append(upTo: min(2 * Self.largestWrite, size - start)) {
                    room throws(Errno) in try file.read(into: &room, at: start)
                }
            }
            guard
                let (gap, entry) = JournalEntry.first(
                    in: buffer.bytes, within: Self.largestWrite / 2, lap: lap)
            else { return }
            buffer.consume(gap + entry.byteCount)
            position += gap + entry.byteCount
            skippedBytes += gap
            take(entry, position)
        }
    }

    /// Makes durable what ``readEntries(_:)`` has found.
    ///
    /// The last write is repeated: if its sync has failed, its pages look clean and are on no disk (ST3).
    func secure() throws(Errno) {
        let end = min(max(position, Self.headerBytes), size)
        let start = max(0, end - Self.largestWrite - Self.headerBytes)
        do throws(Errno) {
            try file.write(try file.bytes(in: start..<end), at: start)
        } catch {
            guard error.isFullDisk else { throw error }
        }
        try file.sync()
    }
}
