import LogEngine
import Syscalls

/// What `strom log dump` says about records that are in a journal, and not in the segments that it prints.
enum JournalNotices {
    /// The notices for a data directory, a partition's folder or a segment.
    static func lines(for target: DumpTarget) -> [String] {
        let disk: PosixDisk = PosixDisk(root: target.root)
        guard !JournalTails.hasKey("", on: disk) else {
            guard target.name.isEmpty || target.name.hasSuffix(".log") else { return [] }
            let folder: Substring? = FileSystem.absolutePath(target.root).split(separator: "/").last
            return lines(of: folder.map(String.init), in: PosixDisk(root: "\(target.root)/.."))
        }
        return target.name.isEmpty ? lines(of: nil, in: disk) : []
    }

    /// Without a folder, all those of the data directory are looked at.
    private static func lines(of folder: String?, in disk: PosixDisk) -> [String] {
        guard let tails = try? JournalTails(of: folder, on: disk), !tails.hasHoles else {
            return [
                "the data directory has a journal that cannot be read in full; segments may lack their newest records"
            ]
        }
        let missing: [String] = tails.missing.sorted { $0.key < $1.key }.map { name, offsets in
            "the data directory has a journal with offsets \(offsets.lowerBound) to \(offsets.upperBound) "
                + "of \(name), which are not shown; the broker writes them into the segment, at the latest when it starts"
        }
        let folders: [String] = folder.map { [$0] } ?? ((try? disk.list("")) ?? []).map(\.name)
        let moved: [String] = foreign(among: folders.filter { !tails.known.contains($0) }, in: disk)
        return missing
            + moved.map {
                "if \($0) was moved here after a crash, the journal of its former data directory may have more records"
            }
    }

    /// The folders with a key of which the checkpoints know nothing.
    private static func foreign(among folders: [String], in disk: PosixDisk) -> [String] {
        let rows: OffsetCheckpoint? = try? OffsetCheckpoint.load(.recoveryPoint, from: disk)
        return folders.filter { name in
            guard let partition = TopicPartition(directoryName: name) else { return false }
            return rows?.offsets[partition] == nil && JournalTails.hasKey(name, on: disk)
        }
    }
}
