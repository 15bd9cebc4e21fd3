import KafkaProtocol
package import Syscalls
import Telemetry

/// The damage that recovery found in a journal, attributed to the partitions that may have lost records.
///
/// An unreadable part of the journal (a *hole*) may have held the only durable copy of acknowledged records. To keep
/// such a loss from going unnoticed, each affected log gets a ``JournalCheck`` with the size that its segment must
/// have. A copy of each damaged file is kept.
package struct JournalDamage: Sendable {
    /// The directories of the logs whose entries were hit.
    package private(set) var hit: Set<String> = []
    /// The directories of the logs whose newest entries may have been in a hole whose contents are unknown.
    package private(set) var unsure: Set<String> = []
    /// Whether entries are lost; a header or a flipped bit is repaired.
    package let hasHoles: Bool
    /// Whether a copy of every damaged file was saved.
    package private(set) var isKept = true

    private static let copyMark = ".damaged-"

    /// A log whose directory has a journal key, so that the journal may hold entries for it.
    private struct KeyedLog {
        let directory: String
        let segments: [Offset]
        var check = JournalCheck()
    }

    /// The names of the copies of damaged files that recoveries have saved.
    package static func copies(on disk: any Disk) throws(Errno) -> [String] {
        try disk.list("").map(\.name).filter { name in
            JournalFile.names.contains { name.hasPrefix($0 + copyMark) }
        }
    }

    /// Keeps copies of the damaged files, and leaves a ``JournalCheck`` for each log that may lack bytes now.
    init(
        of files: [(file: JournalFile, contents: JournalContents)],
        replays: [JournalKey: JournalReplay], on disk: any Disk, at path: String, log: Log
    ) throws(Errno) {
        hasHoles = files.contains { !$0.contents.holes.isEmpty }
        var logs = hasHoles ? try Self.keyedLogs(on: disk) : [:]
        for (key, replay) in replays {
            logs[key]?.check = JournalCheck(baseOffset: replay.segment.baseOffset, size: replay.end)
        }
        for (file, contents) in files {
            let copy = keep(file, lap: contents.lap ?? 0, on: disk)
            log.error(
                "the journal is damaged", ["file": "\(path)/\(file.name)", "copy": copy ?? "none"])
            for entry in contents.repaired where !entry.isEndMark {
                hit.insert(entry.directory)
                log.warning(
                    "repaired a flipped bit in the journal", ["partition": entry.directory])
            }
            for hole in contents.holes { try attribute(hole, of: contents, to: &logs, log) }
        }
        for keyed in logs.values.sorted(by: { $0.directory < $1.directory }) {
            try keyed.check.store(in: keyed.directory, on: disk)
        }
        for directory in unsure.sorted() {
            log.warning(
                "a partition may lack its newest records; the damage hides whose entries it has hit",
                ["partition": directory])
        }
    }

    /// Raises the required segment size of each log whose entries were in the hole.
    private mutating func attribute(
        _ hole: Range<Int>, of contents: JournalContents, to logs: inout [JournalKey: KeyedLog],
        _ log: Log
    ) throws(Errno) {
        let end = min(hole.upperBound, contents.durableTo)
        var explained = 0
        for claim in try contents.claims(in: hole.lowerBound..<end) {
            let entry = claim.entry
            guard let keyed = logs[entry.key], keyed.segments.contains(entry.baseOffset) else {
                continue
            }
            logs[entry.key]?.check = JournalCheck(
                baseOffset: entry.baseOffset, size: max(keyed.check.size, entry.range.upperBound))
            explained += entry.byteCount
            guard hit.insert(keyed.directory).inserted else { continue }
            log.error(
                "the journal has lost records of a partition; it is damaged unless its segment has them",
                ["partition": keyed.directory])
        }
        guard hole.lowerBound + explained < end else { return }
        // A log with an entry after the hole is not in doubt: that entry gives the size its segment must have.
        for (key, keyed) in logs where contents.ends[key] ?? 0 <= hole.lowerBound {
            unsure.insert(keyed.directory)
        }
    }

    /// - Returns: the name of the copy; nil if it could not be written.
    private mutating func keep(_ file: JournalFile, lap: UInt64, on disk: any Disk) -> String? {
        let name = "\(file.name)\(Self.copyMark)\(lap)"
        do throws(Errno) {
            try TornTail(of: file.file, in: 0..<file.size).keep(as: name, on: disk)
            _ = try disk.open(name, .read)
            try disk.syncDirectory("")
            return name
        } catch {
            isKept = false
            return nil
        }
    }

    private static func keyedLogs(on disk: any Disk) throws(Errno) -> [JournalKey: KeyedLog] {
        var logs: [JournalKey: KeyedLog] = [:]
        for entry in try disk.list("")
        where entry.isDirectory && TopicPartition(directoryName: entry.name) != nil {
            guard let found = try LogFiles(in: entry.name, on: disk) else { continue }
            for key in found.journalKeys {
                logs[key] = KeyedLog(directory: entry.name, segments: found.segments)
            }
        }
        return logs
    }
}
