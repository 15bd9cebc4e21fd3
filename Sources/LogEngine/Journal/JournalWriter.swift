import Bytes
import Syscalls

/// Creates, writes and syncs the two files of a ``Journal``.
///
/// Its calls wait for the disk. It knows nothing of the segments whose bytes it writes.
struct JournalWriter: ~Copyable {
    /// Entries that one write has made durable.
    struct Written {
        let entryCount: Int
        /// Where the first of them begins in ``JournalWriter/buffer``.
        let start: Int
        let lap: UInt64
        /// How far the write has advanced the file.
        let byteCount: Int
    }

    /// The bytes of the last write.
    private(set) var buffer: ByteBuffer = ByteBuffer()
    /// The names that have no file yet.
    var freeNames: [String]
    private var file: JournalFile?
    private var hasRaisedFormat: Bool = false
    private let disk: any Disk
    private let fileBytes: Int

    init(on disk: any Disk, fileBytes: Int, freeNames: [String]) {
        self.disk = disk
        self.fileBytes = fileBytes
        self.freeNames = freeNames
    }

    var hasFile: Bool { file != nil }

    /// Whether the entry and an end mark fit into the file.
    func hasRoom(for growth: SegmentGrowth) -> Bool {
        let start: Int = file?.position ?? 0
        return start + JournalEntry.byteCount(for: growth) + JournalEntry.headerBytes <= fileBytes
    }

    /// Notes in the data directory that it has a journal; this must precede the first entry.
    mutating func raiseFormat() throws(Errno) {
        guard !hasRaisedFormat else { return }
        try checkSpace()
        try MetaProperties.note(
            journalFileBytes: fileBytes, hasSecondFile: !freeNames.contains(JournalFile.names[1]),
            on: disk)
        hasRaisedFormat = true
    }

    /// Creates the file of the first free name.
    mutating func createFile(lap: UInt64) throws(Errno) -> JournalFile {
        let file: JournalFile = try JournalFile(creating: freeNames[0], lap: lap, on: disk)
        if freeNames[0] == JournalFile.names[1] {
            try MetaProperties.note(journalFileBytes: fileBytes, hasSecondFile: true, on: disk)
        }
        freeNames.removeFirst()
        return file
    }

    mutating func begin(lap: UInt64, in next: JournalFile) {
        file = next
        file?.begin(lap: lap)
    }

    /// Gives up the file at the end of its lap.
    mutating func takeFile() -> JournalFile? { file.take() }

    /// Writes and syncs as many entries as fit into one write; nil if the first segment cannot be read.
    mutating func write(_ growths: ArraySlice<SegmentGrowth>) throws(Errno) -> Written? {
        guard var file = file else { return nil }
        let room: Int = file.prepare(&buffer, limit: fileBytes)
        let start: Int = buffer.count
        var count: Int = 0
        for growth in growths {
            guard buffer.count + JournalEntry.byteCount(for: growth) <= room,
                (try? JournalEntry.append(for: growth, lap: file.lap, to: &buffer)) != nil
            else { break }
            count += 1
        }
        guard count > 0 else { return nil }
        if file.grows(with: buffer.count) { try checkSpace() }
        let position: Int = file.position
        if position == 0 {
            try file.extend(to: fileBytes)
            try sync(file)
        }
        try file.write(&buffer, limit: fileBytes)
        try sync(file)
        self.file = file
        return Written(
            entryCount: count, start: start, lap: file.lap, byteCount: file.position - position)
    }

    /// Writes and syncs an end mark alone; the next entries overwrite it.
    mutating func writeEndMark() throws(Errno) {
        guard var file = file else { return }
        _ = file.prepare(&buffer, limit: fileBytes)
        try file.write(&buffer, limit: fileBytes)
        try sync(file)
    }

    /// After a failed sync the file's pages look clean and may be on no disk, so it is never used again (ST3).
    private func sync(_ file: JournalFile) throws(Errno) {
        do throws(Errno) {
            try file.file.syncWithoutTimeout()
        } catch {
            throw error == .inProgress ? error : .inputOutput
        }
    }

    /// The journal must not take the last room from the logs.
    private func checkSpace() throws(Errno) {
        guard try disk.space().available >= 4 * fileBytes else { throw .noSpace }
    }
}
