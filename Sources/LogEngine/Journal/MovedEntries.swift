import Syscalls
import Telemetry

/// Replays a journal into the logs whose folders an operator has moved or copied to another data directory.
///
/// A folder takes its key along, and the key shows which entries belong to it. No other journal looks after these
/// bytes, so they are synced at once. The entries stay valid, and a start that is interrupted can do all of it again.
package struct MovedEntries: Sendable {
    /// The folders whose new disks have refused the entries; the journal must stay for the next start.
    package private(set) var refused: Set<String> = []
    /// The folders that have entries, and are in none of the data directories.
    package private(set) var homeless: Set<String> = []

    /// Nothing has moved.
    init() {}

    /// Replays the entries of the journal on `disk` wherever one of the `others` has their keys.
    init(
        _ replays: [JournalReplay], of disk: any Disk, into others: [any Disk], log: Log
    ) throws(Errno) {
        homeless = Set(replays.map(\.segment.directory))
        homeless.subtract(try disk.list("").map(\.name))
        for other in others {
            let names: [String]? = try? other.list("").map(\.name)
            let folders: Set<String>? = names.map(Set.init)
            homeless.subtract(folders ?? [])
            for replay in replays where folders?.contains(replay.segment.directory) != false {
                run(replay.moved(to: other), on: other, log: log)
            }
        }
    }

    private mutating func run(_ replay: JournalReplay, on disk: any Disk, log: Log) {
        let folder: String = replay.segment.directory
        do throws(Errno) {
            try replay.run(on: disk, leaving: JournalRecovery.roomForStart)
            guard try replay.segment.sync(withTimeout: false) != nil else { return }
            // A copy that was made while the broker ran may end before the first entry.
            try JournalCheck(baseOffset: replay.segment.baseOffset, size: replay.end)
                .store(in: folder, on: disk)
            try disk.syncDirectory("")
            log.info(
                "replayed the journal into a folder in another data directory",
                ["partition": folder])
        } catch {
            refused.insert(folder)
            log.error(
                "cannot replay the journal into a folder in another data directory; the journal stays off",
                ["partition": folder, "reason": "\(error)"])
        }
    }
}
