import Configuration

/// What a plan may still copy to the disks of a broker.
///
/// What leaves the broker does not count: that move may come later, or fail.
package struct DiskRoom: Sendable {
    /// The bytes that a data directory may still take, and how many replicas it has.
    package typealias Directory = (bytes: Int64, replicas: Int)

    private var directories: [Directory]
    /// A broker puts a new replica into the directory that has the fewest.
    private var next: Int = 0
    /// Whether the replicas that were counted take a directory beyond the limit.
    package private(set) var isOverdrawn: Bool = false

    /// The room of a broker whose disks are unknown.
    package static let unlimited: DiskRoom = DiskRoom(bytes: .max)

    /// Room in one piece; `bytes` is negative for a disk that is beyond the limit.
    package init(bytes: Int64) { directories = [(bytes, 0)] }

    /// Room in several directories; unlimited if none is known.
    package init(_ directories: [Directory]) {
        self.directories = directories.isEmpty ? [(.max, 0)] : directories
        chooseNext()
    }

    /// Returns how many more bytes fit on a disk before `percent` of it is in use.
    package static func bytes(available: Int64, of total: Int64, upToPercent percent: Int64)
        -> Int64
    {
        available - total / 100 * (100 - percent)
    }

    /// What the copy of a log with so many bytes takes of a disk.
    ///
    /// It has a folder with small files, and indexes. From 1 MiB on it reserves room ahead while it grows.
    package static func footprint(of logBytes: Int64) -> Int64 {
        let bytes = min(max(logBytes, 0), 1 << 56)
        return bytes + bytes / 200 + (32 << 10) + (bytes < 1 << 20 ? 0 : min(bytes, 32 << 20))
    }

    /// Returns the disk space that a copy still needs after `copied` of the log's bytes have arrived.
    package static func rest(of logBytes: Int64, copied: Int64) -> Int64 {
        max(footprint(of: logBytes) - footprint(of: copied), 0)
    }

    /// Says that brokers lack room, without a capital and a period.
    package static func shortage(on brokers: [Int32]) -> String {
        let ids = brokers.sorted().map { "\($0)" }.joined(separator: ",")
        return (brokers.count == 1 ? "node \(ids) has" : "nodes \(ids) have")
            + " no room below \(BalanceConfiguration.diskSetting)"
    }

    /// Whether the next replica may have a log of this size.
    package func fits(_ logBytes: Int64) -> Bool {
        directories[next].bytes >= Self.footprint(of: logBytes)
    }

    /// Counts a new replica with a log of this size.
    package mutating func take(_ logBytes: Int64) {
        isOverdrawn = isOverdrawn || !fits(logBytes)
        directories[next].bytes = max(directories[next].bytes, -1) - Self.footprint(of: logBytes)
        directories[next].replicas += 1
        chooseNext()
    }

    private mutating func chooseNext() {
        let counts = directories.lazy.map { $0.replicas }
        next = counts.min().flatMap { counts.firstIndex(of: $0) } ?? 0
    }
}
