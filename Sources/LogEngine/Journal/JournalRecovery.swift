import Syscalls
import Telemetry

/// Replays a journal into the segments at startup.
///
/// After a crash, acknowledged records may be durable only in the journal. Recovery writes them back into their
/// segments, in the page cache, and keeps the journal files until those segments are synced. If one segment cannot be
/// written, its partition stays offline and the others are still replayed.
struct JournalRecovery {
    private(set) var full = FullJournalFiles()
    /// The names that have no file.
    private(set) var freeNames: [String] = []
    private(set) var replayed: [JournalKey: JournaledSegment] = [:]
    /// The replays that failed with a disk error.
    private(set) var unreplayed: [JournalKey: JournalReplay] = [:]
    private(set) var damage: JournalDamage?
    private(set) var moved: MovedEntries = MovedEntries()
    /// Whether the directory should have a journal and one of its files is missing, so that any entry may be lost.
    private(set) var isLost: Bool = false
    /// How many bytes at the end of any segment may have had journal entries that were lost without a trace.
    private(set) var doubtedBytes = 0

    /// The segment bytes in doubt after an apparently torn write, which may really be the loss of the last blocks.
    private static let tornBytes = 512 << 10
    /// The free space that replay leaves, so that the broker can finish starting and a topic can be deleted.
    static let roomForStart = 1 << 20

    /// An empty result: nothing to replay.
    init() {}

    /// Replays the journal of a disk; `path` names the disk in log messages.
    ///
    /// At most `openSegments` replayed segments stay open until their sync. `others` are the node's other data
    /// directories.
    ///
    /// - Throws: disk errors on the journal's own files. Errors on segments are recorded in ``unreplayed``.
    init(
        on disk: any Disk, at path: String, beside others: [any Disk], openSegments: Int, log: Log
    ) throws(Errno) {
        var replays: [JournalKey: JournalReplay] = [:]
        var damaged: [(file: JournalFile, contents: JournalContents)] = []
        let properties: MetaProperties? = try? MetaProperties.load(from: disk)
        for name in JournalFile.names {
            guard var file = try JournalFile(opening: name, on: disk) else {
                freeNames.append(name)
                continue
            }
            let contents: JournalContents
            do throws(Errno) {
                contents = try JournalReplay.read(
                    &file, length: properties?.journalFileBytes ?? 0, into: &replays, on: disk)
            } catch .notSupported {
                log.error("the journal is of a newer version", ["file": "\(path)/\(name)"])
                throw .notSupported
            }
            var segments: [JournalKey: JournaledSegment] = [:]
            for key in contents.ends.keys { segments[key] = replays[key]?.segment }
            full.add(file, with: segments)
            try noteTears(in: contents, log: log)
            if contents.isDamaged { damaged.append((file, contents)) }
        }
        let count: Int = properties?.hasSecondJournalFile == true ? 2 : 1
        if JournalFile.names.prefix(count).contains(where: freeNames.contains),
            properties?.hasJournal == true
        {
            isLost = true
            doubtedBytes = .max
        }
        if !damaged.isEmpty {
            damage = try JournalDamage(of: damaged, replays: replays, on: disk, at: path, log: log)
        }
        guard !full.isEmpty else { return }
        // A process that was killed may have left a name that is not durable.
        try disk.syncDirectory("")
        let all: [JournalReplay] = replays.values.sorted { $0.key < $1.key }
        moved = try MovedEntries(all, of: disk, into: others, log: log)
        let refusal = run(all, on: disk, openSegments: openSegments)
        log.info("replayed the journal", ["directory": path, "segments": "\(replayed.count)"])
        guard let refusal else { return }
        log.error(
            "cannot replay the journal into some segments; their partitions are offline, and it stays off meanwhile",
            ["directory": path, "segments": "\(unreplayed.count)", "reason": "\(refusal)"])
    }

    private mutating func noteTears(in contents: JournalContents, log: Log) throws(Errno) {
        if contents.lap == nil { doubtedBytes = .max }
        for tear in contents.tears {
            doubtedBytes = max(doubtedBytes, Self.tornBytes)
            for claim in try contents.claims(in: tear) {
                log.warning(
                    "the last write to the journal is torn; a partition may end before the records that it had there",
                    ["partition": claim.entry.directory])
            }
        }
    }

    /// - Returns: the last error, if there was one.
    private mutating func run(
        _ replays: [JournalReplay], on disk: any Disk, openSegments: Int
    ) -> Errno? {
        var refusal: Errno?
        for replay in replays {
            do throws(Errno) {
                try replay.run(
                    on: disk, leaving: Self.roomForStart, keepsFile: replayed.count < openSegments)
                replayed[replay.key] = replay.segment
            } catch {
                unreplayed[replay.key] = replay
                refusal = error
            }
        }
        return refusal
    }
}
