import Syscalls
import Telemetry

/// Reads the files that a crash has left of a journal, and replays their entries into the page cache.
struct JournalRecovery {
    private(set) var full = FullJournalFiles()
    /// The names that have no file.
    private(set) var freeNames: [String] = []
    private(set) var replayed: [JournalKey: JournaledSegment] = [:]
    /// What the disk has refused.
    private(set) var unreplayed: [JournalKey: JournalReplay] = [:]

    /// So much room is left for the rest of the start: without that, nobody could delete a topic to make more.
    static let roomForStart = 1 << 20

    /// Nothing is found.
    init() {}

    /// Replays the journal of a disk, which the log calls `path`.
    ///
    /// At most `openSegments` stay open, and the others are synced.
    ///
    /// - Throws: what the disk refuses of the journal's own files.
    init(on disk: any Disk, at path: String, openSegments: Int, log: Log) throws(Errno) {
        var replays: [JournalKey: JournalReplay] = [:]
        for name in JournalFile.names {
            let found: JournalFile?
            do throws(Errno) {
                found = try JournalFile(opening: name, on: disk)
            } catch .notSupported {
                log.error(
                    "the journal is of a newer version, or damaged", ["file": "\(path)/\(name)"])
                throw .notSupported
            }
            guard var file = found else {
                freeNames.append(name)
                continue
            }
            let segments = try JournalReplay.read(&file, into: &replays)
            full.add(file, with: segments)
            guard file.skippedBytes > 0 else { continue }
            log.warning(
                "a part of the journal is torn or damaged; partitions with records there may end early or be offline",
                ["file": "\(path)/\(name)", "bytes": "\(file.skippedBytes)"])
        }
        guard !full.isEmpty else { return }
        // A process that was killed may have left a name that is not durable.
        try disk.syncDirectory("")
        let refusal = run(replays, on: disk, openSegments: openSegments)
        log.info("replayed the journal", ["directory": path, "segments": "\(replayed.count)"])
        guard let refusal else { return }
        log.error(
            "cannot replay the journal into some segments; their partitions are offline, and it stays off meanwhile",
            ["directory": path, "segments": "\(unreplayed.count)", "reason": "\(refusal)"])
    }

    /// - Returns: the last error, if there was one.
    private mutating func run(
        _ replays: [JournalKey: JournalReplay], on disk: any Disk, openSegments: Int
    ) -> Errno? {
        var refusal: Errno?
        for replay in replays.values.sorted(by: { $0.key < $1.key }) {
            do throws(Errno) {
                try replay.run(on: disk, leaving: Self.roomForStart)
                if replayed.count >= openSegments { try replay.segment.sync(withTimeout: false) }
                replayed[replay.key] = replay.segment
            } catch {
                (unreplayed[replay.key], refusal) = (replay, error)
            }
        }
        return refusal
    }
}
