package import KafkaProtocol
package import Syscalls

/// Finds the records that a data directory has only in its journal; it changes nothing.
package struct JournalTails {
    /// For each folder, from the first offset that its segments lack to the last one.
    package private(set) var missing: [String: ClosedRange<Offset>] = [:]
    /// The folders with entries, whether their segments lack them or not.
    package private(set) var known: Set<String> = []
    /// Whether a part of the journal cannot be read, so that any folder with a key may lack more.
    package private(set) var hasHoles: Bool = false

    /// Whether a folder has a key, so that a journal may have entries for it.
    package static func hasKey(_ folder: String, on disk: any Disk) -> Bool {
        (try? LogFiles(in: folder, on: disk))?.journalKeys.isEmpty == false
    }

    /// Compares the journal of a disk with one of its folders, or with all of them.
    package init(of folder: String?, on disk: any Disk) throws(Errno) {
        let length: Int = (try? MetaProperties.load(from: disk))?.journalFileBytes ?? 0
        for name in JournalFile.names {
            let file: any DiskFile
            do throws(Errno) { file = try disk.open(name, .read) } catch .noSuchFile { continue }
            var entries: [JournalKey: [JournalScan.Found]] = [:]
            let contents: JournalContents = try JournalContents(of: file, length: length) { found in
                guard folder == nil || found.entry.directory == folder else { return }
                entries[found.entry.key, default: []].append(found)
            }
            if !contents.holes.isEmpty { hasHoles = true }
            for ofSegment in entries.values { try compare(ofSegment, in: file, on: disk) }
        }
    }

    private mutating func compare(
        _ entries: [JournalScan.Found], in journal: any DiskFile, on disk: any Disk
    ) throws(Errno) {
        let first: JournalEntry = entries[0].entry
        let segment: JournaledSegment = JournaledSegment(
            key: first.key, directory: first.directory, baseOffset: first.baseOffset, on: disk)
        guard let file = try segment.open(.read) else { return }
        known.insert(first.directory)
        for found in entries {
            let bytes: [UInt8] = try found.bytes(in: journal)
            let stored: [UInt8] = try file.bytes(in: found.entry.range)
            var start: Int = 0
            while bytes != stored,
                let header = unsafe RecordBatchHeader(bytes.span.bytes, at: start),
                header.byteCount >= RecordBatchHeader.byteCount,
                header.byteCount <= bytes.count - start, header.baseOffset <= header.lastOffset
            {
                let batch: Range<Int> = start..<start + header.byteCount
                if bytes[batch] != stored[batch.clamped(to: stored.indices)] {
                    note(header.baseOffset...header.lastOffset, of: first.directory)
                }
                start = batch.upperBound
            }
        }
    }

    private mutating func note(_ offsets: ClosedRange<Offset>, of folder: String) {
        let before: ClosedRange<Offset> = missing[folder] ?? offsets
        let first: Offset = min(before.lowerBound, offsets.lowerBound)
        missing[folder] = first...max(before.upperBound, offsets.upperBound)
    }
}
