import Administration
import KafkaClient
import KafkaProtocol
package import RecordText

/// One page of a topic's records: its partitions, each in the order of its offsets, merged by time.
package final class TopicScan {
    /// Why a page ends.
    package enum Stop: String {
        case end, limit, bytes, time
    }

    /// The JSON of the records, with commas between them.
    package private(set) var records: [UInt8] = []
    /// The partitions that could not be read to the end of the page.
    package private(set) var failures: [(partition: Int32, error: any Error)] = []
    /// Where the page begins.
    package private(set) var start: ScanCursor
    private let tools: PartitionScan.Tools
    private var scans: [PartitionScan] = []
    /// Those with more to give; the next one is last.
    private var queue: [PartitionScan] = []
    private var wanted: Int
    private var waitingBytes: Int = 0
    private var isThrottled: Bool = false
    private var hasMoved: Bool = false

    /// A page ends with the record that takes it over this size; as much again may wait to be merged.
    private static let largestPage: Int = 4 << 20

    package init(
        from cursor: ScanCursor, isBackward: Bool, limit: Int, _ source: RecordSource,
        _ lens: RecordLens,
        _ writer: RecordWriter, _ budget: ScanBudget
    ) {
        (start, wanted) = (cursor, limit)
        tools = .init(
            source: source, lens: lens, writer: writer, budget: budget, isBackward: isBackward)
        // All records of an added partition lie behind the cursor.
        while start.offsets.count < source.leaders.partitions.count { start.offsets.append(.zero) }
    }

    /// Where the page ends.
    package var cursor: ScanCursor {
        var cursor = start
        for scan in scans { cursor.offsets[Int(scan.partition)] = scan.position }
        return cursor
    }

    /// How many offsets are left.
    package var remaining: Int { scans.reduce(0) { $0 &+ $1.remaining } }

    /// Fills the page from partitions that exist.
    ///
    /// A spent budget stops it only when the cursor has moved.
    package func run(_ partitions: [Int32], isFirstPage: Bool) throws -> Stop {
        open(partitions, isLate: !isFirstPage && !tools.isBackward)
        let budget = tools.budget
        var stop = Stop.end
        while let scan = queue.popLast() {
            guard wanted > 0 else { return .limit }
            guard records.count < Self.largestPage else { return .bytes }
            if let text = scan.takeMatch() {
                if !records.isEmpty { records.append(UInt8(ascii: ",")) }
                records += text
                (wanted, waitingBytes) = (wanted - 1, waitingBytes - text.count)
            } else if failures.contains(where: { $0.partition == scan.partition }) {
                continue
            } else if isThrottled || (hasMoved ? budget.isSpent : budget.isOverdue) {
                stop = isThrottled || budget.isLate || !hasMoved ? .time : .bytes
                continue
            } else {
                try advance(scan)
            }
            enqueue(scan)
        }
        return stop
    }

    private func open(_ partitions: [Int32], isLate: Bool) {
        let (origin, back) = start.origin(isLate: isLate)
        let (leaders, isolation) = (tools.source.leaders, tools.source.isolation)
        let ranges = leaders.ranges(of: partitions, isolation)
        var timed: [Int32: Result<Offset, ClientError>] = [:]
        if case .time(let time) = origin {
            let open = partitions.filter {
                start.offsets[Int($0)] < .zero && (try? ranges[$0]?.get()) != nil
            }
            timed = leaders.offsets(.atOrAfter(time.milliseconds), of: open, isolation)
        }
        let quota = wanted / max(1, partitions.count) + 1
        for partition in partitions {
            do {
                guard let range = try ranges[partition]?.get() else { continue }
                var offset = start.offsets[Int(partition)]
                if offset < .zero {
                    offset = try timed[partition]?.get() ?? origin.offset(in: range)
                    if back > 0 { offset = max(range.lowerBound, offset.advanced(by: -back)) }
                } else if isLate, offset > range.upperBound, origin != .offset(offset.rawValue) {
                    throw ClientError.refused(
                        .offsetOutOfRange, subject: "partition \(partition) of \(leaders.name)",
                        message:
                            "the cursor is at \(offset), but the log ends at \(range.upperBound)")
                }
                start.offsets[Int(partition)] = offset
                scans.append(PartitionScan(partition, at: offset, in: range, quota: quota, tools))
            } catch {
                failures.append((partition, error))
            }
        }
        for scan in scans.reversed() { enqueue(scan) }
    }

    private func enqueue(_ scan: PartitionScan) {
        guard scan.remaining > 0 else { return }
        let rank = scan.rank
        var (low, high) = (0, queue.count)
        while low < high {
            let middle = (low + high) / 2
            if queue[middle].rank > rank { low = middle + 1 } else { high = middle }
        }
        queue.insert(scan, at: low)
    }

    private func advance(_ scan: PartitionScan) throws {
        let before = scan.position
        do {
            try advanceOrRetry(scan)
        } catch ClientError.refused(.throttlingQuotaExceeded, _, _) {
            isThrottled = true
        } catch {
            if case ClientError.refused(.topicAuthorizationFailed, _, _) = error { throw error }
            failures.append((scan.partition, error))
        }
        waitingBytes += scan.byteCount
        hasMoved = hasMoved || scan.byteCount > 0 || scan.position != before
        tools.budget.lookAtClock()
        try tools.source.memory.need(3 * (records.count + waitingBytes), for: .page)
    }

    /// Tries once more if the leader has changed, or retention has passed the place.
    private func advanceOrRetry(_ scan: PartitionScan) throws {
        let room = min(Self.largestPage - waitingBytes, Self.largestPage / 4)
        do {
            try scan.advance(wanting: wanted, room: room)
        } catch ClientError.refused(let code, _, _)
            where code == .offsetOutOfRange || code == .notLeaderOrFollower
        {
            let ranges = tools.source.leaders.ranges(of: [scan.partition], tools.source.isolation)
            scan.range = try ranges[scan.partition]?.get() ?? scan.range
            if scan.remaining > 0 { try scan.advance(wanting: wanted, room: room) }
        }
    }
}

extension Place {
    /// The offset in a partition that has no record of the time.
    fileprivate func offset(in range: Range<Offset>) -> Offset {
        switch self {
        case .beginning: range.lowerBound
        case .end, .time: range.upperBound
        case .offset(let number): Offset(rawValue: number)
        case .beforeEnd(let count): max(range.lowerBound, range.upperBound.advanced(by: -count))
        }
    }
}
