import Bytes
import Syscalls

/// Goes through the sound entries of a journal's file, and passes over all else.
struct JournalScan: ~Copyable {
    /// An entry, and where it lies in the file.
    struct Found {
        let entry: JournalEntry
        let start: Int
        /// The bit of the entry that the file has wrong.
        let flippedBit: Int?

        var end: Int { start + entry.byteCount }

        /// Reads the bytes that belong in the segment from the journal's file, and corrects the flipped bit.
        func bytes(in file: any DiskFile) throws(Errno) -> [UInt8] {
            let count: Int = entry.range.count
            var bytes: [UInt8] = try file.bytes(in: end - count..<end)
            guard bytes.count == count else { throw .inputOutput }
            let bit: Int = (flippedBit ?? -1) - 8 * (entry.byteCount - count)
            if bit >= 0 { bytes.flip(bit: bit) }
            return bytes
        }
    }

    private let file: any DiskFile
    private let size: Int
    /// The bytes from ``position`` on.
    private var buffer = ByteBuffer()
    private var position = JournalFile.headerBytes

    init(_ file: any DiskFile, size: Int) {
        self.file = file
        self.size = size
    }

    /// The next entry of a lap, or of any; nil if none begins within so many bytes.
    mutating func next(of lap: UInt64?, within distance: Int = .max) throws(Errno) -> Found? {
        let origin = position
        while position + JournalEntry.headerBytes <= size, position - origin < distance {
            try fill()
            let count = min(
                JournalFile.maxWriteBytes / 2, buffer.count - JournalEntry.headerBytes + 1)
            guard count > 0 else { return nil }
            if let found = first(of: lap, within: count, repairs: position == origin) {
                advance(by: found.end - position)
                return found
            }
            advance(by: count)
        }
        return nil
    }

    /// Returns the first entry that begins in the first `count` bytes of the buffer.
    ///
    /// With `repairs`, a flipped bit is corrected in an entry at the very front.
    private func first(of lap: UInt64?, within count: Int, repairs: Bool) -> Found? {
        let bytes = buffer.bytes
        for start in 0..<count {
            let field = JournalEntry.lapField(in: bytes, at: start)
            let isCandidate = if let lap { field == lap || field == ~lap } else { field != 0 }
            if isCandidate, let entry = JournalEntry(atFrontOf: bytes.extracting(start...)) {
                return Found(entry: entry, start: position + start, flippedBit: nil)
            }
            if start == 0, repairs, let lap,
                let (entry, bit) = JournalEntry.repaired(atFrontOf: bytes, lap: lap)
            {
                return Found(entry: entry, start: position, flippedBit: bit)
            }
        }
        return nil
    }

    private mutating func advance(by count: Int) {
        buffer.consume(count)
        position += count
    }

    private mutating func fill() throws(Errno) {
        let file = file
        let start = position + buffer.count
        guard buffer.count < JournalFile.maxWriteBytes, start < size else { return }
        try buffer.append(upTo: min(2 * JournalFile.maxWriteBytes, size - start)) {
            room throws(Errno) in try file.read(into: &room, at: start)
        }
    }
}
