import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls

/// The records that followers have removed from their logs, kept for a day while the disk has room.
///
/// Each truncation has a folder `<topic>-<partition>.cut-<milliseconds>-stray` with segments that `strom log dump`
/// reads. Apache Kafka and older builds pass over a folder of that name.
final class CutRecords: Sendable {
    private let disk: any Disk
    /// The oldest first; nil until the data directory was listed.
    private let folders = Lock<[Folder]?>(nil)

    private struct Folder {
        let name: String
        let time: Int64
    }

    static let keptMs: Int64 = 24 * 3_600_000
    private static let mark = ".cut-"
    /// Bounds the bytes that are copied in one step.
    private static let chunkBytes = 1 << 20

    init(on disk: any Disk) {
        self.disk = disk
    }

    /// Copies the batches of a log from `start` on; durable on return.
    ///
    /// - Returns: the name of the folder; nil if the disk has no room or refuses, or the broker stops.
    func keep(
        _ log: LogView, from start: Offset, of partition: TopicPartition, now: Timestamp,
        unless isStopping: () -> Bool
    ) -> String? {
        guard hasRoom(for: 0), let known = list() else { return nil }
        // Two truncations of a log may fall into the same millisecond.
        let time = max(now.rawValue, (known.last?.time ?? -1) + 1)
        let name =
            "\(RetiredName.stem(of: partition))\(Self.mark)\(time)\(RetiredName.Kind.stray.rawValue)"
        let isKept = (try? copy(log, from: start, to: name, unless: isStopping)) == true
        if isKept || (try? disk.removeTree(name)) == nil {
            folders.withLock { $0?.append(Folder(name: name, time: time)) }
        }
        return isKept ? name : nil
    }

    /// Removes folders that are a day old, and then the oldest ones while the disk is short of space.
    ///
    /// Age alone removes nothing while `areNeeded` is true, which means that replicas of this broker have not caught
    /// up.
    func expire(now: Timestamp, areNeeded: @autoclosure () -> Bool = false) {
        while let oldest = list()?.first,
            oldest.time <= now.rawValue - Self.keptMs && !areNeeded() || !hasRoom(for: 0),
            (try? disk.removeTree(oldest.name)) != nil
        {
            folders.withLock { $0?.removeAll { $0.name == oldest.name } }
        }
    }

    /// - Returns: false if it was broken off.
    private func copy(
        _ log: LogView, from start: Offset, to folder: String, unless isStopping: () -> Bool
    ) throws -> Bool {
        try disk.makeDirectory(folder)
        var next = start
        var size = 0
        var file: (any DiskFile)?
        while let (batches, end) = try log.slice(
            from: next, upTo: log.endOffset, maxBytes: Self.chunkBytes, wholeFirstBatch: true)
        {
            guard hasRoom(for: batches.count), !isStopping() else { return false }
            if file == nil || size + batches.count > min(disk.maxFileBytes, 1 << 30) {
                try file?.sync()
                file = try disk.open("\(folder)/\(SegmentName.name(of: next, .log))", .truncate)
                size = 0
            }
            try file?.write(
                batches.file.bytes(in: batches.offset..<batches.offset + batches.count), at: size)
            next = end
            size = size + batches.count
        }
        try file?.sync()
        try disk.syncDirectory(folder)
        try disk.syncDirectory("")
        return true
    }

    /// Whether a tenth of the disk, or a gibibyte, stays free for the logs.
    private func hasRoom(for byteCount: Int) -> Bool {
        guard let (total, available) = try? disk.space() else { return true }
        return available - Int64(byteCount) >= min(total / 10, 1 << 30)
    }

    /// The folders; nil if the data directory cannot be listed now.
    private func list() -> [Folder]? {
        if let known = folders.withLock({ $0 }) { return known }
        guard let entries = try? disk.list("") else { return nil }
        let found = entries.filter(\.isDirectory).compactMap { entry in
            Self.time(in: entry.name).map { Folder(name: entry.name, time: $0) }
        }.sorted { $0.time < $1.time }
        folders.withLock { $0 = found }
        return found
    }

    /// The time in the name of a folder; nil for any other name.
    static func time(in name: String) -> Int64? {
        guard let stem = RetiredName.stem(in: name, .stray) else { return nil }
        let rest = name.dropFirst(stem.count).dropLast(RetiredName.Kind.stray.rawValue.count)
        return rest.hasPrefix(mark) ? Int64(rest.dropFirst(mark.count)) : nil
    }
}
