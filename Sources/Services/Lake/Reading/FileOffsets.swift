import Syscalls

/// Remembers which offsets of which partitions the files of tables have.
///
/// A file has rows of many partitions, and a manifest only the bounds of them all. Without this, each page of a
/// partition that lags behind the others would open most files of the table.
final class FileOffsets: Sendable {
    typealias Ranges = [Int64: ClosedRange<Int64>]

    private let known: Lock<(files: [String: Ranges], byteCount: Int)> = Lock(([:], 0))

    /// It forgets everything when it has reached this size.
    private static let maxBytes: Int = 4 << 20

    /// Returns the ranges of a file, which never changes.
    func ranges(of name: String, orRead read: () throws -> Ranges) rethrows -> Ranges {
        if let ranges = known.withLock({ $0.files[name] }) { return ranges }
        let ranges: Ranges = try read()
        known.withLock { known in
            if known.byteCount > Self.maxBytes { known = ([:], 0) }
            known.files[name] = ranges
            known.byteCount += 256 + 48 * ranges.count
        }
        return ranges
    }
}
