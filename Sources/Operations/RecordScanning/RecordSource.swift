package import KafkaClient
package import KafkaProtocol
package import RecordText
import UserInput

/// Fetches the records of a topic, and reserves memory before each response is read or decompressed.
package struct RecordSource {
    package let leaders: TopicLeaders
    let isolation: IsolationLevel
    let memory: ReservedMemory

    package init(_ leaders: TopicLeaders, _ isolation: IsolationLevel, _ memory: ReservedMemory) {
        self.leaders = leaders
        self.isolation = isolation
        self.memory = memory
    }

    /// Calls `body` with the record at an offset, if there is one.
    package func find(
        _ offset: Offset, in partition: Int32,
        _ body: (RecordPosition, borrowing Record) throws -> Void
    ) throws {
        guard
            try leaders.ranges(of: [partition], isolation)[partition]?.get().contains(offset)
                == true
        else { return }
        try fetch(partition, from: offset, maxBytes: 1) { fetched in
            try read(fetched, offset..<offset.advanced(by: 1)) { place, record in
                try body(place, record)
                return false
            }
        }
    }

    /// Looks up a place in the partitions that have these logs.
    func offsets(at place: OffsetSpecifier, in logs: [Int32: Range<Offset>]) -> [Int32: Result<
        Offset, ClientError
    >] {
        let offsets = logs.mapValues { Result<Offset, ClientError>.success(place.offset(in: $0)) }
        guard case .time(let time) = place else { return offsets }
        let timed = leaders.offsets(
            .atOrAfter(time.milliseconds), of: logs.keys.sorted(), isolation)
        return offsets.merging(timed) { $1 }
    }

    /// Throws if the offsets behind an open transaction have a committed record, or if the budget ends before that is known.
    func requireNoneCommitted(
        in unstable: Range<Offset>, of partition: Int32, _ budget: ScanBudget
    ) throws {
        let heldBack: ClientError = .refused(
            .offsetNotAvailable, subject: "partition \(partition) of \(leaders.name)",
            message:
                "a transaction that is open at offset \(unstable.lowerBound) holds back later records; "
                + "ask again, or end before it with isolation=read_committed")
        let end: Offset = try leaders.client.committedEnd(
            in: unstable, of: PartitionName(leaders.name, partition),
            admits: { [memory] in (try? memory.need($0, for: .fetched)) != nil }
        ) { end in
            guard end == unstable.lowerBound, !budget.isOverdue else { throw heldBack }
        }
        guard end == unstable.lowerBound else { throw heldBack }
    }

    /// Calls `body` with at least one batch; `offset` must be before the partition's end.
    func fetch(
        _ partition: Int32, from offset: Offset, maxBytes: Int, in epoch: LeaderEpoch = .none,
        _ body: (borrowing FetchedRecords) throws -> Void
    ) throws {
        var lack: (any Error)?
        var isDone = false
        // Only a fetch of committed records names the aborted transactions, so it is tried first, without waiting.
        var level = IsolationLevel.readCommitted
        // Retries empty responses, which occur under a quota and while the leader loads from tiered storage.
        for attempt in 0..<5 where !isDone {
            do {
                try leaders.ask(partition) {
                    let fetched = try leaders.client.fetch(
                        topic: leaders.name, partition: partition, from: offset,
                        maxWaitMs: attempt == 0 ? 0 : 250,
                        maxBytes: Int32(maxBytes), isolation: level, currentEpoch: epoch,
                        knownPartitionCount: leaders.partitions.count
                    ) { size in
                        do { try memory.need(size, for: .fetched) } catch { lack = error }
                        return lack == nil
                    }
                    if fetched.isUnstable { level = isolation }
                    isDone = !fetched.isEmpty
                    if isDone { try body(fetched) }
                }
            } catch {
                throw lack ?? error
            }
        }
        guard !isDone else { return }
        throw ClientError.refused(
            leaders.client.quotaRemainingMs > 0 ? .throttlingQuotaExceeded : .offsetNotAvailable,
            subject: "partition \(partition) of \(leaders.name)",
            message: "the leader does not give the record at offset \(offset) now")
    }

    /// Passes the fetched records in a range to `body` until it returns false; returns the offset to continue from.
    @discardableResult
    func read(
        _ fetched: borrowing FetchedRecords, _ range: Range<Offset>,
        _ body: (RecordPosition, borrowing Record) throws -> Bool
    ) throws -> Offset {
        try fetched.read(range, marks: isolation == .readUncommitted, reserving: memory, body)
    }
}

extension OffsetSpecifier {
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
