import ClusterShares
import KafkaProtocol
import Syscalls

/// The records of a share partition between their first delivery and their end, as a state machine (KIP-932).
///
///     available → acquired → acknowledged
///         ↑          ↓  ↘
///         └─── delayed    archiving → archived
///
/// A record that is rejected, or has used up its deliveries, cannot be brought back. So it waits among the ``giveUps`` until
/// this broker has confirmed that it knows the group's latest delivery limit and dead-letter topic.
///
/// Locks and delays are not stored, so a new leader begins each delay anew. All other changes gather until ``takeChanges(stateEpoch:)``.
struct InFlightRecords: Sendable {
    /// Records that are about to be given up; meanwhile they are not delivered, and the store does not hear of them.
    struct GiveUp: Sendable {
        let offsets: Range<Int64>
        let isRejected: Bool
        /// The revision that was returned for the acknowledgement which has caused it; nil if no response waits.
        var request: Int?
    }

    var rules: DeliveryRules
    private(set) var giveUps: [GiveUp] = []
    private(set) var records: RecordRuns
    /// A number that rises with each change that must be stored.
    private(set) var revision: Int = 0
    /// How many records have used up their deliveries; the owner takes the count.
    var exhaustedCount: Int = 0
    private var changes: [StateBatch] = []

    init(start: Int64, _ batches: [StateBatch], _ rules: DeliveryRules) {
        self.rules = rules
        records = RecordRuns(start: start)
        for batch in batches where batch.firstOffset <= batch.lastOffset {
            records.update(batch.offsets) { offsets, delivery in
                // A limit that was lowered leaves a record one more delivery.
                delivery.count = min(max(batch.deliveryCount, 0), .max - 1)
                delivery.batchSize = Int32(clamping: offsets.count)
                delivery.phase =
                    switch batch.state {
                    case .available, .acquired: .available
                    case .acknowledged: .acknowledged
                    case .archiving: .archiving
                    case .archived: .archived
                    }
            }
        }
        records.tidy()
    }

    var byteCount: Int {
        records.runs.capacity * MemoryLayout<RecordRuns.Run>.stride
            + changes.capacity * MemoryLayout<StateBatch>.stride
            + giveUps.capacity * MemoryLayout<GiveUp>.stride
    }

    // MARK: Acquiring

    /// How many records may be delivered for the first time.
    ///
    /// Kafka counts all records from the oldest unfinished one on. With delays, that record would stop the queue while
    /// it waits, so finished records do not count then. Half of the runs always count, which bounds the memory.
    private var room: Int64 {
        let span = records.end - records.start
        guard rules.backoffMs > 0 else { return rules.maxLocks - span }
        return rules.maxLocks - max(span - records.finishedCount, Int64(records.runs.count / 2))
    }

    /// Where the next delivery begins; nil while too many records are in flight.
    var next: Int64? {
        records.firstAvailable < records.end || room > 0 ? records.firstAvailable : nil
    }

    /// The offsets to read for so many records, with those between them that are not available.
    func offsets(for count: Int64) -> Range<Int64>? {
        guard let first = next else { return nil }
        var offset = first
        var end = first
        var wanted = count
        while wanted > 0, offset - first < rules.maxLocks {
            let run = records.run(from: offset)
            let limit = offset < records.end ? Int64(run.offsets.count) : room
            if run.delivery.phase == .available, limit > 0 {
                end = offset + min(wanted, limit)
                wanted -= end - offset
            }
            offset = run.offsets.upperBound
        }
        return first..<end
    }

    /// Locks records of the batches that were read for some offsets; the other offsets have no records.
    mutating func acquire(
        _ batches: [Range<Int64>], readFor offsets: Range<Int64>, _ demand: Demand, now: Instant
    ) -> [AcquiredRange] {
        var choice = Acquisition(
            from: max(offsets.lowerBound, records.start), demand, room: room, rules)
        if batches.allSatisfy({ choice.take($0, of: records) }) {
            choice.skip(to: offsets.upperBound)
        }
        for offsets in choice.empty {
            change(offsets) { $0.phase == .available ? .archived : nil }
        }
        let lock = rules.lock(for: demand.owner, now: now)
        for range in choice.ranges {
            records.update(range.offsets) { _, delivery in
                precondition(
                    delivery.phase == .available, "a record is delivered that is not available")
                if delivery.count == 0 { delivery.batchSize = Int32(clamping: range.offsets.count) }
                delivery.phase = lock
                delivery.count = range.deliveryCount
            }
        }
        records.tidy()
        return choice.ranges
    }

    /// Takes back locks whose records never reached their owner; the deliveries do not count.
    mutating func undo(_ ranges: [AcquiredRange], of owner: LockOwner) {
        for range in ranges {
            records.update(range.offsets) { _, delivery in
                guard delivery.owner == owner, delivery.count == range.deliveryCount else { return }
                delivery.phase = .available
                delivery.count = delivery.count - 1
            }
        }
        records.tidy()
    }

    // MARK: Ending deliveries

    /// Applies all verdicts, or none; those before the start are ignored.
    ///
    /// - Returns: the revision that must be stored before the member gets its response.
    @discardableResult
    mutating func acknowledge(_ verdicts: [RecordVerdict], by owner: LockOwner, now: Instant)
        throws(ShareFailure) -> Int
    {
        guard rules.allowsRenewal || !verdicts.contains(where: { $0.kind == .renew }) else {
            throw ShareFailure(
                .invalidRecordState, "Renewing acquisition locks is not enabled for the group.")
        }
        for verdict in verdicts { try check(verdict.offsets, areHeldBy: owner) }
        let rules = rules
        let firstNew: Int = giveUps.count
        for verdict in verdicts {
            switch verdict.kind {
            case .gap: change(verdict.offsets) { _ in .archived }
            case .accept: change(verdict.offsets) { _ in .acknowledged }
            case .reject: giveUp(verdict.offsets, isRejected: true) { _ in true }
            case .release: release(verdict.offsets, now: now) { _ in true }
            case .renew:
                records.update(verdict.offsets) { $1.phase = rules.lock(for: owner, now: now) }
            }
        }
        records.tidy()
        guard giveUps.count > firstNew else { return revision }
        // No other request gets this revision, so only this one waits for the decision.
        let own: Int = revision + 1
        revision += 2
        for index in firstNew..<giveUps.count { giveUps[index].request = own }
        return own
    }

    /// Decides about the first ``giveUps`` by the present rules, and returns them.
    mutating func decide(giveUps count: Int, now: Instant) -> [GiveUp] {
        let rules: DeliveryRules = rules
        let decided: [GiveUp] = Array(giveUps.prefix(count))
        giveUps = Array(giveUps.dropFirst(count))
        for giveUp in decided {
            let before: Int = changes.count
            change(giveUp.offsets) { delivery in
                guard delivery.phase == .archiving else { return nil }
                return giveUp.isRejected || delivery.count >= rules.deliveryLimit
                    ? rules.undeliverable : rules.rest(after: delivery.count, now: now)
            }
            for batch in changes[before...] where !giveUp.isRejected && batch.state != .available {
                exhaustedCount += batch.offsets.count
            }
        }
        records.tidy()
        return decided
    }

    private func check(_ offsets: Range<Int64>, areHeldBy owner: LockOwner) throws(ShareFailure) {
        guard offsets.upperBound <= records.end else {
            throw ShareFailure(
                records.runs.isEmpty ? .invalidRecordState : .invalidRequest,
                "The offsets from \(records.end) on were not acquired.")
        }
        var offset = max(offsets.lowerBound, records.start)
        while offset < offsets.upperBound {
            let run = records.run(from: offset)
            guard run.delivery.owner == owner else {
                throw ShareFailure(
                    .invalidRecordState, "The member does not hold the lock of offset \(offset).")
            }
            offset = run.offsets.upperBound
        }
    }

    /// Releases all records that a member holds.
    mutating func release(allOf owner: LockOwner, now: Instant) {
        release(records.start..<records.end, now: now) { $0.owner == owner }
        records.tidy()
    }

    /// Extends all locks of a member.
    mutating func extendLocks(of owner: LockOwner, byMilliseconds milliseconds: Int64) {
        records.update(records.start..<records.end) { _, delivery in
            guard delivery.owner == owner else { return }
            delivery.phase = .acquired(
                by: owner, until: delivery.deadline.advanced(byMilliseconds: milliseconds))
        }
        records.tidy()
    }

    /// Ends the locks and the delays whose time is up.
    mutating func expire(now: Instant) {
        guard records.nextDeadline <= now else { return }
        release(records.start..<records.end, now: now) { $0.owner != nil && $0.deadline <= now }
        records.update(records.start..<records.end) {
            if $1.deadline <= now { $1.phase = .available }
        }
        records.tidy()
    }

    /// Delays the records that have failed, as if that had happened now.
    mutating func restartDelays(now: Instant) {
        let rules = rules
        records.update(records.start..<records.end) { _, delivery in
            guard delivery.phase == .available, delivery.count > 0 else { return }
            delivery.phase = rules.rest(after: delivery.count, now: now)
        }
        records.tidy()
    }

    /// Finishes records whose dead letters are written.
    mutating func archive(_ ranges: [Range<Int64>]) {
        for offsets in ranges { change(offsets) { _ in .archived } }
        records.tidy()
    }

    /// Forgets the records before the log's start.
    mutating func follow(logStart: Int64) {
        change(0..<logStart) { _ in .archived }
        records.tidy()
    }

    private mutating func release(
        _ offsets: Range<Int64>, now: Instant, where isMeant: (Delivery) -> Bool
    ) {
        let rules = rules
        change(offsets) { delivery in
            isMeant(delivery) && delivery.count < rules.deliveryLimit
                ? rules.rest(after: delivery.count, now: now) : nil
        }
        giveUp(offsets, isRejected: false) { $0.owner != nil && isMeant($0) }
    }

    private mutating func giveUp(
        _ offsets: Range<Int64>, isRejected: Bool, where isMeant: (Delivery) -> Bool
    ) {
        var all: [GiveUp] = exchange(&giveUps, with: [])
        records.update(offsets) { offsets, delivery in
            guard isMeant(delivery) else { return }
            delivery.phase = .archiving
            all.append(GiveUp(offsets: offsets, isRejected: isRejected))
        }
        giveUps = all
    }

    // MARK: Storing

    /// Gives runs the phase that `next` returns, and notes that for the store.
    private mutating func change(_ offsets: Range<Int64>, _ next: (Delivery) -> Delivery.Phase?) {
        var noted = exchange(&changes, with: [])
        let before = noted.count
        records.update(offsets) { offsets, delivery in
            guard let phase = next(delivery) else { return }
            delivery.phase = phase
            noted.append(StateBatch(offsets, delivery))
        }
        if noted.count > before { revision += 1 }
        changes = noted
    }

    /// Asks for a write, although nothing may have changed.
    mutating func touch() { revision += 1 }

    /// Removes and returns the changes that the coordinator lacks for the present ``revision``.
    mutating func takeChanges(stateEpoch: Int32) -> ShareState {
        var batches = changes.filter { $0.lastOffset >= records.start }
        for index in batches.indices {
            batches[index].firstOffset = max(batches[index].firstOffset, records.start)
        }
        changes.removeAll(keepingCapacity: changes.capacity <= 16)
        return ShareState(
            stateEpoch: stateEpoch, startOffset: records.start,
            deliveryCompleteCount: Int32(clamping: records.finishedCount), batches: batches)
    }

    /// Takes back changes that may not have been stored.
    mutating func putBack(_ batches: [StateBatch]) { changes = batches + changes }
}

extension DeliveryRules {
    fileprivate var undeliverable: Delivery.Phase { hasDeadLetters ? .archiving : .archived }

    fileprivate func lock(for owner: LockOwner, now: Instant) -> Delivery.Phase {
        .acquired(by: owner, until: now.advanced(byMilliseconds: lockMs))
    }

    fileprivate func rest(after deliveries: Int16, now: Instant) -> Delivery.Phase {
        let delay = delayMs(after: deliveries)
        return delay > 0 ? .delayed(until: now.advanced(byMilliseconds: delay)) : .available
    }
}

extension StateBatch {
    var offsets: Range<Int64> { firstOffset..<lastOffset + 1 }

    fileprivate init(_ offsets: Range<Int64>, _ delivery: Delivery) {
        let state: DeliveryState =
            switch delivery.phase {
            case .available, .delayed, .acquired: .available
            case .acknowledged: .acknowledged
            case .archiving: .archiving
            case .archived: .archived
            }
        self.init(
            firstOffset: offsets.lowerBound, lastOffset: offsets.upperBound - 1, state: state,
            deliveryCount: delivery.count)
    }
}
