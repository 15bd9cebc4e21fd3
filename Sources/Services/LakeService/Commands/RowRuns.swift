import Encoding

/// Rows of one partition and leader epoch, whose offsets follow each other.
struct RowRun: Equatable, Sendable {
    let partition: Int32
    let epoch: Int32
    var start: Int64
    var end: Int64

    var count: Int64 { end - start }

    /// The part with these offsets; nil if there is none.
    func clamped(to offsets: Range<Int64>) -> RowRun? {
        let part = (start..<end).clamped(to: offsets)
        return part.isEmpty
            ? nil
            : RowRun(
                partition: partition, epoch: epoch, start: part.lowerBound, end: part.upperBound)
    }
}

extension [RowRun] {
    /// Adds a row, to the last run if it continues that.
    mutating func append(row offset: Int64, of partition: Int32, in epoch: Int32) {
        if let last, last.end == offset, last.partition == partition, last.epoch == epoch {
            self[count - 1].end += 1
        } else {
            append(RowRun(partition: partition, epoch: epoch, start: offset, end: offset + 1))
        }
    }
}

/// A table's rows in a window of partitions and offsets.
///
/// The window shrinks when it has too many runs, so a table of any size is compared in bounded memory.
struct RowRuns {
    /// A partition and an offset, in this order.
    struct RowPosition: Comparable, Sendable {
        let partition: Int32
        let offset: Int64

        static let first = RowPosition(partition: 0, offset: 0)
        static let last = RowPosition(partition: .max, offset: .max)

        static func < (left: RowPosition, right: RowPosition) -> Bool {
            (left.partition, left.offset) < (right.partition, right.offset)
        }
    }

    private(set) var window: Range<RowPosition>
    /// After ``join()`` they are in the order of partition, epoch and offset, and do not overlap.
    private(set) var runs: [RowRun] = []
    private let maxRuns: Int

    init(from start: RowPosition, maxRuns: Int) {
        window = start..<RowPosition.last
        self.maxRuns = maxRuns
    }

    var byteCount: Int { runs.capacity * MemoryLayout<RowRun>.stride }

    /// The offsets of a partition that lie in the window.
    func offsets(of partition: Int32) -> Range<Int64> {
        let first = window.lowerBound
        let last = window.upperBound
        guard (first.partition...last.partition).contains(partition) else { return 0..<0 }
        let start = partition == first.partition ? first.offset : 0
        return start..<(partition == last.partition ? last.offset : .max)
    }

    /// Notes a row, if it lies in the window.
    mutating func add(row offset: Int64, of partition: Int32, in epoch: Int32) {
        guard offset >= 0, offset < .max,
            window.contains(RowPosition(partition: partition, offset: offset))
        else { return }
        runs.append(row: offset, of: partition, in: epoch)
        guard runs.count >= maxRuns, runs.count % maxRuns == 0 else { return }
        let middle = runs.map { RowPosition(partition: $0.partition, offset: $0.start) }.sorted()[
            runs.count / 2]
        guard middle > window.lowerBound else { return }
        window = window.lowerBound..<middle
        runs = runs.compactMap { [self] in $0.clamped(to: offsets(of: $0.partition)) }
    }

    /// Sorts and joins the runs, and returns how many rows have repeated others.
    mutating func join() -> Int64 {
        runs.sort { ($0.partition, $0.epoch, $0.start) < ($1.partition, $1.epoch, $1.start) }
        var joined: [RowRun] = []
        var repeated = Int64(0)
        for run in runs {
            if let last = joined.last, last.partition == run.partition, last.epoch == run.epoch,
                run.start <= last.end
            {
                repeated += min(last.end, run.end) - run.start
                joined[joined.count - 1].end = max(last.end, run.end)
            } else {
                joined.append(run)
            }
        }
        runs = joined
        return repeated
    }

    /// How many rows of a partition have these offsets, and at least this epoch.
    func count(in partition: Int32, at offsets: Range<Int64>, since epoch: Int32 = .min) -> Int64 {
        runs[first(notBefore: partition, epoch, .min)...].prefix { $0.partition == partition }
            .reduce(0) { $0 + ($1.clamped(to: offsets)?.count ?? 0) }
    }

    /// Returns how many rows of another run are among these.
    func count(of other: RowRun) -> Int64 {
        runs[first(notBefore: other.partition, other.epoch, other.start)...]
            .prefix {
                $0.partition == other.partition && $0.epoch == other.epoch && $0.start < other.end
            }
            .reduce(0) { $0 + ($1.clamped(to: other.start..<other.end)?.count ?? 0) }
    }

    private func first(notBefore partition: Int32, _ epoch: Int32, _ offset: Int64) -> Int {
        runs.partitionPoint { ($0.partition, $0.epoch, $0.end) <= (partition, epoch, offset) }
    }
}
