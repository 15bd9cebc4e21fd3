import Syscalls

/// Remembers which offsets of which partitions the files of tables have.
///
/// A file has rows of many partitions, and a manifest only the bounds of them all. Without this, each page of a
/// partition that lags behind the others would open most files of the table.
final class FileOffsets: Sendable {
    /// The offsets of one partition in a file.
    struct Offsets {
        /// From the lowest to the highest.
        private(set) var extent: ClosedRange<Int64>
        /// The blocks in which they lie, so that a late record does not make a file cover all offsets before it.
        private var blocks: RangeSet<Int64> = RangeSet()

        private static let blockSize: Int64 = 256

        init(beginningWith offset: Int64) { extent = offset...offset }

        mutating func insert(_ offset: Int64) {
            extent = min(extent.lowerBound, offset)...max(extent.upperBound, offset)
            guard !blocks.contains(offset) else { return }
            let start: Int64 = offset - offset % Self.blockSize
            blocks.insert(contentsOf: start..<start + Self.blockSize)
        }

        /// All of them, and some of their neighbors.
        var ranges: RangeSet<Int64> { blocks.intersection(RangeSet(Range(extent))) }

        var byteCount: Int { 96 + 16 * blocks.ranges.count }
    }

    typealias Ranges = [Int64: Offsets]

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
            known.byteCount += ranges.values.reduce(256) { $0 + $1.byteCount }
        }
        return ranges
    }
}
