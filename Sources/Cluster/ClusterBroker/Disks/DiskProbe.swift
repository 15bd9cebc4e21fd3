import LogEngine
import Syscalls

/// A test write that shows whether a disk works again after a write to a log has failed.
struct DiskProbe: Sendable {
    /// The directory of the log.
    let directory: String
    /// The room that it asks for.
    let byteCount: Int

    /// A start removes a file with this suffix from the directory of a log.
    private static let fileName = "probe.tmp"

    /// Creates a probe that reserves more than the largest batch, so that the next real write does not fail again.
    init(of partition: TopicPartition, maxBatchBytes: Int = 0) {
        directory = partition.description
        byteCount = max(4 << 20, 2 * min(maxBatchBytes, 128 << 20))
    }

    /// Reserves the room, and writes and syncs a page; the caller waits for the disk.
    func passes(on disk: any Disk) -> Bool {
        // It must not take the last room from the logs.
        if let space = try? disk.space(), space.available < byteCount { return false }
        do throws(Errno) {
            let file = try open(on: disk)
            try file.reserve(byteCount, at: 0)
            try file.write([UInt8](repeating: 0, count: 4096), at: 0)
            try file.sync()
            return true
        } catch {
            return false
        }
    }

    /// Creates and unlinks a file in the log's directory, or in the data directory if the log has none.
    private func open(on disk: any Disk) throws(Errno) -> any DiskFile {
        do throws(Errno) {
            return try open("\(directory)/\(Self.fileName)", on: disk)
        } catch .noSuchFile {
            return try open(Self.fileName, on: disk)
        }
    }

    private func open(_ path: String, on disk: any Disk) throws(Errno) -> any DiskFile {
        let file = try disk.open(path, .truncate)
        try disk.remove(path)
        return file
    }
}
