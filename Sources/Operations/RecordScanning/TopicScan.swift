import Encoding
import KafkaClient
import KafkaProtocol
package import RecordText

/// One page of a topic's records, merged from its partitions by timestamp.
///
/// This is a k-way merge: each step takes the partition whose next record is earliest (latest, when reading backward),
/// and either emits its buffered match or fetches more. Records of one partition always keep the order of their
/// offsets. A partition that fails is reported and keeps its position in the cursor, so that the others go on and the
/// next page tries it again.
package final class TopicScan {
    /// Why a page ends.
    package enum Stop: String {
        case end, limit, bytes, time
    }

    /// The JSON of the records, with commas between them.
    package private(set) var records: [UInt8] = []
    /// The partitions that could not be read to the end of the page.
    package private(set) var failures: [(partition: Int32, error: any Error)] = []
    package private(set) var gaps: [ScanGap] = []
    /// Where the page begins.
    package private(set) var start: ScanCursor
    /// Whether a partition fails if the scan has come to an open transaction that holds back committed records.
    package var reportsHeldBack: Bool = false
    /// The offsets from the last stable one to the end, in partitions with an open transaction.
    private var unstable: [Int32: Range<Offset>] = [:]
    private let tools: PartitionScan.Tools
    private var scans: [PartitionScan] = []
    /// The partitions that have records left, sorted so that the next one is last.
    private var queue: [PartitionScan] = []
    private var wanted: Int
    private var waitingBytes: Int = 0
    private var isThrottled: Bool = false
    private var hasMoved: Bool = false

    /// A page ends with the record that takes it over this size; as much again may wait to be merged.
    private static let maxPageBytes: Int = 4 << 20

    /// With `countsLosses` the page's cursors note which log they are of.
    package init(
        from cursor: ScanCursor, isBackward: Bool, limit: Int, countsLosses: Bool,
        _ source: RecordSource,
        _ decoder: MaskingDecoder,
        _ writer: RecordWriter, _ budget: ScanBudget
    ) {
        start = cursor
        wanted = limit
        tools = .init(
            source: source, decoder: decoder, writer: writer, budget: budget, isBackward: isBackward
        )
        // A partition that was added since the cursor was made is read from its start.
        while start.offsets.count < source.leaders.partitions.count { start.offsets.append(.zero) }
        guard countsLosses || !start.versions.isEmpty else { return }
        while start.versions.count < start.offsets.count { start.versions.append(.unknown) }
    }

    /// Where the page ends.
    package var cursor: ScanCursor {
        var cursor = start
        for scan in scans { cursor.offsets[Int(scan.partition)] = scan.position }
        return cursor
    }

    /// How many offsets are left.
    package var remaining: Int { scans.reduce(0) { $0 &+ $1.remaining } }

    /// Fills the page.
    ///
    /// A spent budget stops it only when the cursor has moved.
    package func run(_ scope: ScanScope, isFirstPage: Bool) throws -> Stop {
        open(scope, isLate: !isFirstPage && !tools.isBackward)
        if tools.isBackward, isFirstPage { checkHeldBack(at: start) }
        defer { gaps += scans.compactMap(\.undecodable) }
        let budget = tools.budget
        var stop = Stop.end
        while let scan = queue.popLast() {
            guard wanted > 0 else { return .limit }
            guard records.count < Self.maxPageBytes else { return .bytes }
            if let text = scan.takeMatch() {
                if !records.isEmpty { records.append(UInt8(ascii: ",")) }
                records += text
                wanted = wanted - 1
                waitingBytes = waitingBytes - text.count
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
        if !tools.isBackward, stop == .end { checkHeldBack(at: cursor) }
        return stop
    }

    private func checkHeldBack(at cursor: ScanCursor) {
        for (partition, offsets) in unstable.sorted(by: { $0.key < $1.key })
        where cursor.offsets[Int(partition)] >= offsets.lowerBound {
            do {
                try tools.source.requireNoneCommitted(in: offsets, of: partition, tools.budget)
            } catch {
                failures.append((partition, error))
            }
        }
    }

    private func open(_ scope: ScanScope, isLate: Bool) {
        let partitions = scope.partitions
        let (origin, back) = start.origin(isLate: isLate)
        let leaders = tools.source.leaders
        let isolation = tools.source.isolation
        // The offsets must not be older than the versions that the cursor gets with them.
        let versions = leaders.versions
        // These ends are looked up first, so that they are beyond the others only if a transaction is open.
        let written =
            reportsHeldBack ? leaders.offsets(.end, of: partitions, .readUncommitted) : [:]
        let ranges = leaders.ranges(of: partitions, isolation)
        let logs = ranges.compactMapValues { try? $0.get() }
        for (partition, log) in logs {
            guard let end = try? written[partition]?.get(), end > log.upperBound else { continue }
            unstable[partition] = log.upperBound..<end
        }
        let origins = tools.source.offsets(
            at: origin, in: logs.filter { start.offsets[Int($0.key)] < .zero })
        let scopes = scope.offsets(
            in: logs, from: start, isBackward: tools.isBackward, tools.source)
        let quota = wanted / max(1, partitions.count) + 1
        for partition in partitions {
            do {
                guard let range = try ranges[partition]?.get(),
                    let offsets = try scopes[partition]?.get()
                else { continue }
                let version = try version(of: partition, since: versions[Int(partition)])
                var offset = try resumedOffset(of: partition, in: version)
                if let first = origins[partition] {
                    offset = try first.get()
                    if back > 0 { offset = max(range.lowerBound, offset.advanced(by: -back)) }
                    if origin != start.origin(isLate: false).place {
                        gaps.append(
                            ScanGap(reason: .late, partition: partition, from: .none, to: offset))
                    }
                } else if isLate, offset > range.upperBound, origin != .offset(offset.rawValue) {
                    throw ClientError.refused(
                        .offsetOutOfRange, subject: "partition \(partition) of \(leaders.name)",
                        message:
                            "the cursor is at \(offset), but the log ends at \(range.upperBound)")
                }
                start.offsets[Int(partition)] = offset
                let scan = PartitionScan(
                    partition, at: offset, wanting: offsets, scope.times(in: partition),
                    quota: quota, tools)
                if let gap = scan.fit(into: range), origins[partition] == nil { gaps.append(gap) }
                bind(scan, to: version)
                scans.append(scan)
            } catch {
                failures.append((partition, error))
            }
        }
        for scan in scans.reversed() { enqueue(scan) }
    }

    /// The partition's present version; throws if it has had a loss during this page, which the next one deals with.
    private func version(of partition: Int32, since earlier: LogVersion) throws -> LogVersion {
        let leaders = tools.source.leaders
        let present = leaders.versions[Int(partition)]
        guard present.lossCount == earlier.lossCount else {
            throw ClientError.refused(
                .offsetNotAvailable, subject: "partition \(partition) of \(leaders.name)",
                message: "it has just got a leader that may lack records")
        }
        return present
    }

    private func bind(_ scan: PartitionScan, to version: LogVersion) {
        guard !start.versions.isEmpty else { return }
        scan.epoch = version.epoch
        start.versions[Int(scan.partition)] = version
    }

    /// The cursor's offset in a partition, or after a loss of records the offset at which the logs may diverge.
    ///
    /// Every loss is reported, even if the offset stays: a backup that was declared late may have given the same epoch
    /// to other records.
    private func resumedOffset(of partition: Int32, in present: LogVersion) throws -> Offset {
        let leaders = tools.source.leaders
        let offset = start.offsets[Int(partition)]
        guard offset > .zero, !start.versions.isEmpty else { return offset }
        var own = start.versions[Int(partition)]
        let isCounted: Bool = own.lossCount != present.lossCount
        // After a restored backup the count may have come to the cursor's number again, in a later epoch.
        let isChosen: Bool = start.origin(isLate: false).place == .offset(offset.rawValue)
        guard isCounted || present.lossCount > 0 && own.epoch < present.epoch && !isChosen else {
            return offset
        }
        // Without an epoch it goes back to the records that came after the last loss.
        if own.epoch == .none { own = LogVersion(epoch: present.epoch, lossCount: own.lossCount) }
        var restart = offset
        try leaders.ask(partition) {
            restart = try leaders.client.restart(
                from: offset, of: own, in: PartitionName(leaders.name, partition),
                currentEpoch: present.epoch)
        }
        guard isCounted || restart < offset else { return offset }
        gaps.append(ScanGap(reason: .lost, partition: partition, from: offset, to: restart))
        return restart
    }

    private func enqueue(_ scan: PartitionScan) {
        guard scan.remaining > 0 else { return }
        let rank = scan.rank
        queue.insert(scan, at: queue.partitionPoint { $0.rank > rank })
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
        tools.budget.checkClock()
        try tools.source.memory.need(3 * (records.count + waitingBytes), for: .page)
    }

    /// Tries once more if the leader has changed, or retention has passed the place.
    private func advanceOrRetry(_ scan: PartitionScan) throws {
        let room = min(Self.maxPageBytes - waitingBytes, Self.maxPageBytes / 4)
        do {
            try scan.advance(wanting: wanted, room: room)
        } catch ClientError.refused(let code, _, _)
            where [
                .offsetOutOfRange, .notLeaderOrFollower, .fencedLeaderEpoch, .unknownLeaderEpoch,
            ].contains(code)
        {
            let leaders = tools.source.leaders
            let index = Int(scan.partition)
            // One wait brings the new epochs of all partitions.
            if code != .offsetOutOfRange, leaders.versions[index].epoch == scan.epoch {
                leaders.awaitLeaders()
            }
            let ranges = leaders.ranges(of: [scan.partition], tools.source.isolation)
            if !start.versions.isEmpty {
                bind(scan, to: try version(of: scan.partition, since: start.versions[index]))
            }
            if let log = try ranges[scan.partition]?.get(), let gap = scan.fit(into: log) {
                gaps.append(gap)
            }
            if scan.remaining > 0 { try scan.advance(wanting: wanted, room: room) }
        }
    }
}
