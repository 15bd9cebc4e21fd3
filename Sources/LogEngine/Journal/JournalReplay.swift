import KafkaProtocol
import Syscalls

/// What a start finds in the journal for one segment.
struct JournalReplay: Sendable {
    let segment: JournaledSegment
    private var pieces: [Piece] = []

    /// The bytes of an entry.
    private struct Piece {
        let file: any DiskFile
        /// Where they end in the journal's file.
        let end: Int
        /// Where they belong in the segment.
        let range: Range<Int>
    }

    /// Neighbours share a write of at most about so many bytes.
    private static let largestWrite = 1 << 20

    var key: JournalKey { segment.key }

    /// Adds the entries of a file to the replays, and makes them durable.
    ///
    /// - Returns: the segments that have entries in it.
    static func read(
        _ journal: inout JournalFile, into replays: inout [JournalKey: JournalReplay]
    ) throws(Errno) -> [JournalKey: JournaledSegment] {
        let file = journal.file
        var segments: [JournalKey: JournaledSegment] = [:]
        try journal.readEntries { entry, end in
            replays[entry.key, default: JournalReplay(of: entry)].pieces
                .append(Piece(file: file, end: end, range: entry.range))
            segments[entry.key] = replays[entry.key]?.segment
        }
        try journal.secure()
        return segments
    }

    private init(of entry: JournalEntry) {
        segment = JournaledSegment(
            key: entry.key, directory: entry.directory, baseOffset: entry.baseOffset)
    }

    /// Whether the key is gone, so that the entries count no more.
    func isVoid(on disk: any Disk) -> Bool {
        do throws(Errno) {
            _ = try disk.open(segment.keyPath, .read)
            return false
        } catch {
            return error == .noSuchFile || error == .notDirectory
        }
    }

    /// Writes the bytes into the segment's page cache, unless the key or the segment is gone.
    ///
    /// It overwrites what is there: that may look right and be on no disk (ST3).
    ///
    /// - Throws: `.noSpace` also if the segment must grow, and that would leave less than `room` bytes free.
    func run(on disk: any Disk, leaving room: Int) throws(Errno) {
        let file: any DiskFile
        do throws(Errno) {
            _ = try disk.open(segment.keyPath, .read)
            file = try disk.open(segment.path, .write)
        } catch .noSuchFile, .notDirectory {
            return
        }
        let end = pieces.reduce(0) { max($0, $1.range.upperBound) }
        let growth = end - (try file.size())
        if growth > 0, room > 0, try disk.space().available < growth + room { throw .noSpace }
        var (start, bytes) = (0, [UInt8]())
        for piece in pieces.sorted(by: { $0.range.lowerBound < $1.range.lowerBound }) {
            if piece.range.lowerBound != start + bytes.count || bytes.count >= Self.largestWrite {
                if !bytes.isEmpty { try file.write(bytes, at: start) }
                (start, bytes) = (piece.range.lowerBound, [])
            }
            bytes += try piece.file.bytes(in: piece.end - piece.range.count..<piece.end)
        }
        try file.write(bytes, at: start)
        segment.noteEntry(endingAt: end, in: file)
    }
}
