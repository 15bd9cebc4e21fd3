import Syscalls

/// The journal entries that recovery found for one segment, and the code that writes them back into it.
///
/// Only positions are kept in memory; the bytes are read from the journal again during the replay. Entries are valid
/// only while their key file exists in the log's directory. A log removes that file before it truncates a segment, so a
/// replay cannot bring truncated records back.
struct JournalReplay: Sendable {
    let segment: JournaledSegment
    private var pieces: [Piece] = []

    /// The bytes of an entry.
    private struct Piece {
        let file: any DiskFile
        let found: JournalScan.Found

        /// Where they belong in the segment.
        var range: Range<Int> { found.entry.range }
    }

    /// Adjacent entries are merged into writes of about this size.
    private static let maxWriteBytes = 1 << 20

    var key: JournalKey { segment.key }

    /// Where the bytes of its entries end in the segment.
    var end: Int { pieces.reduce(0) { max($0, $1.range.upperBound) } }

    /// Adds the entries of a file to the replays, and makes them durable.
    static func read(
        _ journal: inout JournalFile, length: Int,
        into replays: inout [JournalKey: JournalReplay], on disk: any Disk
    ) throws(Errno) -> JournalContents {
        let file = journal.file
        let contents = try JournalContents(of: file, length: length) { found in
            let entry = found.entry
            let piece = Piece(file: file, found: found)
            replays[entry.key, default: JournalReplay(of: entry, on: disk)].pieces.append(piece)
        }
        try journal.secure(upTo: contents.end)
        return contents
    }

    private init(of entry: JournalEntry, on disk: any Disk) {
        segment = JournaledSegment(
            key: entry.key, directory: entry.directory, baseOffset: entry.baseOffset, on: disk)
    }

    /// The same entries, for the folder of the same name on another disk.
    func moved(to disk: any Disk) -> JournalReplay {
        var replay: JournalReplay = JournalReplay(of: pieces[0].found.entry, on: disk)
        replay.pieces = pieces
        return replay
    }

    /// Whether the key file was removed, which invalidates the entries.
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
    /// Existing bytes are overwritten: after a failed sync they can look right in the cache and not be on disk (ST3).
    ///
    /// - Throws: `.noSpace` also if the segment must grow, and that would leave less than `room` bytes free.
    func run(on disk: any Disk, leaving room: Int, keepsFile: Bool = true) throws(Errno) {
        guard let file = try segment.open() else { return }
        let growth = end - (try file.size())
        if growth > 0, room > 0, try disk.space().available < growth + room { throw .noSpace }
        var start = 0
        var bytes: [UInt8] = []
        func write() throws(Errno) {
            try file.write(bytes, at: start)
            segment.noteEntry(
                unsafe bytes.span.bytes, at: start, in: file, lap: 0, keepsFile: keepsFile)
        }
        for piece in pieces.sorted(by: { $0.range.lowerBound < $1.range.lowerBound }) {
            if piece.range.lowerBound != start + bytes.count || bytes.count >= Self.maxWriteBytes {
                if !bytes.isEmpty { try write() }
                start = piece.range.lowerBound
                bytes = []
            }
            bytes += try piece.found.bytes(in: piece.file)
        }
        try write()
    }
}
