import Syscalls

/// The entries that a start finds in a journal file, and whether missing ones are a torn write or damage (ST9).
///
/// Only the last write can be torn. An end mark shows where that write began. So do two entries of one segment, because
/// they never share a write. No write leaves a file that ends early.
struct JournalContents {
    /// Nil if nothing in the file tells it.
    private(set) var lap: UInt64?
    /// Where the last sound entry or end mark ends.
    private(set) var end = JournalFile.headerBytes
    /// Where the last entry with each key ends.
    private(set) var ends: [JournalKey: Int] = [:]
    /// The entries that had a flipped bit.
    private(set) var repaired: [JournalEntry] = []
    /// All before it is known to have been durable.
    private(set) var durableTo = 0
    /// The places where entries should lie, and no sound one does.
    private var gaps: [Range<Int>] = []
    private var hasDamagedHeader = false
    private let file: any DiskFile

    /// The gaps in what was durable.
    var holes: [Range<Int>] { gaps.filter { $0.lowerBound < durableTo } }

    /// The gaps in the last write, and all behind the last entry if no end mark follows it.
    var tears: [Range<Int>] { gaps.filter { $0.lowerBound >= durableTo } }

    var isDamaged: Bool { hasDamagedHeader || !repaired.isEmpty || !holes.isEmpty }

    /// Reads a journal file and passes each valid entry to `take`, including those that follow a damaged part.
    ///
    /// `length` is that of a file during a lap, if it is known.
    ///
    /// - Throws: `.notSupported` for a file of a later version.
    init(
        of file: any DiskFile, length: Int = 0, take: (JournalScan.Found) -> Void
    ) throws(Errno) {
        self.file = file
        let size = try file.size()
        let front = try file.bytes(in: 0..<JournalFile.headerBytes + JournalEntry.headerBytes)
        let stated = try JournalFile.lap(inHeader: front)
        lap = Self.confirms(front, stated) ? stated : try firstLap(size: size) ?? stated
        guard let lap else {
            // A torn first write leaves a header or zeros. Anything else has replaced entries of any log.
            if size > end, front.prefix(end).contains(where: { $0 != 0 }) {
                hasDamagedHeader = true
                durableTo = size
                gaps = [end..<size]
            }
            if size < length { noteMissingEnd(from: end, to: length) }
            return
        }
        let hasEndMark = try read(lap, size: size, length: length, take)
        guard lap != stated, !ends.isEmpty else { return }
        if front.prefix(JournalFile.headerBytes).contains(where: { $0 != 0 }) {
            hasDamagedHeader = true
        } else if hasEndMark {
            hasDamagedHeader = durableTo > 0
        } else if size >= length {
            // Version 0.2 erases the header of a file that no segment needs, and then may have torn the rest.
            durableTo = 0
        }
    }

    /// Whether the first entry has the lap of the header; no write can tear between the two.
    private static func confirms(_ front: [UInt8], _ lap: UInt64?) -> Bool {
        guard let lap, front.count == JournalFile.headerBytes + JournalEntry.headerBytes else {
            return false
        }
        let field = JournalEntry.lapField(in: unsafe front.span.bytes, at: JournalFile.headerBytes)
        return field == lap || field == ~lap
    }

    private func firstLap(size: Int) throws(Errno) -> UInt64? {
        var scan = JournalScan(file, size: size)
        return try scan.next(of: nil)?.entry.lap
    }

    /// - Returns: whether there is an end mark.
    private mutating func read(
        _ lap: UInt64, size: Int, length: Int, _ take: (JournalScan.Found) -> Void
    ) throws(Errno) -> Bool {
        var scan = JournalScan(file, size: size)
        var expected = end
        var isAtMark = false
        var hasEndMark = false
        // Entries lie behind an end mark only if the disk has lost the sector that replaced it.
        while let found = try scan.next(
            of: lap, within: isAtMark ? JournalFile.maxWriteBytes / 2 : .max)
        {
            if found.start > expected { gaps.append(expected..<found.start) }
            if found.flippedBit != nil { repaired.append(found.entry) }
            isAtMark = found.entry.isEndMark
            end = found.end
            expected = isAtMark ? found.start : found.end
            if isAtMark {
                durableTo = max(durableTo, found.entry.range.lowerBound)
                hasEndMark = true
            } else {
                durableTo = max(durableTo, ends.updateValue(end, forKey: found.entry.key) ?? 0)
                take(found)
            }
        }
        guard !isAtMark else { return true }
        if size < length {
            noteMissingEnd(from: expected, to: length)
        } else {
            gaps.append(expected..<max(expected, size))
        }
        return hasEndMark
    }

    /// Notes that the file was cut short, so that any part of the rest may have been durable.
    private mutating func noteMissingEnd(from start: Int, to length: Int) {
        gaps.removeAll { $0.lowerBound >= start }
        gaps.append(start..<max(start, length))
        durableTo = length
    }

    /// Parses the entry headers in a gap without verifying checksums, from its start up to the first implausible one.
    func claims(in gap: Range<Int>) throws(Errno) -> [JournalScan.Found] {
        var claims: [JournalScan.Found] = []
        while true {
            let start = claims.last?.end ?? gap.lowerBound
            let bytes = try file.bytes(
                in: start..<start + JournalEntry.headerBytes + JournalEntry.maxNameBytes)
            guard let entry = JournalEntry(claimedBy: unsafe bytes.span.bytes), entry.lap == lap,
                !entry.isEndMark, start + entry.byteCount <= gap.upperBound
            else { return claims }
            claims.append(JournalScan.Found(entry: entry, start: start, flippedBit: nil))
        }
    }
}
