import ClusterReplication
import EventLoop
import KafkaProtocol
import Security
import Telemetry

/// The partitions of a consumer's fetch, which its connection keeps for the next one.
///
/// A consumer asks for all its partitions in every fetch, and most have nothing new. So each partition remembers what
/// its last reading found, and how often the replica's lock had been taken by then (``ClusterReplication/ReplicaLock``).
/// A partition that was at its end is *idle*. It is not read again until that count moves, the consumer asks something
/// else of it, or the loop's image or the client's principal changes. Its watch stays in place meanwhile.
///
/// A partition has a *slot*, which never changes, and a *position* in the current fetch. Clients rotate their lists,
/// so each slot remembers which one followed it, and is found without hashing. The object belongs to one loop.
final class FetchedPartitions {
    /// What the current fetch asks, by position.
    private(set) var targets: [FetchTarget]
    /// The replicas by slot; complete once all partitions were read without an error.
    private(set) var watched: [ObjectIdentifier]
    /// The positions that the last ``read(_:in:)`` has read, in ascending order; all others are idle.
    private(set) var readPositions: [Int] = []
    private let keys: [FetchSession.Key]
    private lazy var slotsByKey: [FetchSession.Key: Int] = Dictionary(
        uniqueKeysWithValues: zip(keys, keys.indices))
    private var slots: [Slot]
    private var replicas: [Replica?]
    /// The counts of the replicas' locks, and the values at which the partitions were idle; -1 for the others.
    private var uses: [ChangeCount]
    private var idleAt: [Int]
    private var slotsByPosition: [Int]
    private var fetchCount: Int = 0
    private var conditions: Conditions?
    private let ledger: MemoryLedger

    /// About what a partition takes here, beside its topic's name.
    private static let partitionByteCount: Int = 280
    /// The count of a partition without a replica.
    private static let noUses: ChangeCount = ChangeCount()

    /// The offsets that a response has for a partition without records.
    struct Ends {
        var highWatermark: Offset = .none
        var lastStableOffset: Offset = .none
        var logStartOffset: Offset = .none
    }

    private struct Slot {
        var question: Question
        var ends: Ends = Ends()
        var position: Int
        var next: Int
        /// The fetch that has named it last.
        var fetchCount: Int = 0
        /// The value of ``idleAt`` for which the loop watches it; -1 for none.
        var watchedAt: Int = -1
        /// See ``ClusterReplication/ReadResult/progress``.
        var progress: Int = 0
        var byteCount: Int = 0
        var awaitsTier: Bool = false
    }

    /// What the answer of a partition at its end depends on in the request.
    private struct Question: Equatable {
        let offset: Offset
        let currentLeaderEpoch: LeaderEpoch
        let lastFetchedEpoch: LeaderEpoch

        init(_ target: borrowing FetchTarget) {
            offset = target.offset
            currentLeaderEpoch = target.currentLeaderEpoch
            lastFetchedEpoch = target.lastFetchedEpoch
        }
    }

    /// What the answers of all partitions depend on.
    private struct Conditions: Equatable {
        let routingVersion: Int
        let principal: Principal?
        let isolation: ReadRequest.Isolation
        let replicaID: Int32
        let allowsFollower: Bool
        let rack: String
        let knownPartitionCount: Int32
        let passesOpenTransactions: Bool

        init(_ limits: FetchReading.Limits, in loop: LoopContext) {
            routingVersion = loop.routingVersion
            principal = limits.access?.client.principal
            isolation = limits.isolation
            replicaID = limits.replicaID
            allowsFollower = limits.allowsFollower
            rack = limits.rack
            knownPartitionCount = limits.knownPartitionCount
            passesOpenTransactions = limits.passesOpenTransactions
        }
    }

    /// Takes the partitions of a fetch that names each once, and enters their memory in the ledger.
    init(_ targets: [FetchTarget], _ ledger: MemoryLedger) {
        let count: Int = targets.count
        // A copy, because the caller's array is the loop's, and may have far more room.
        self.targets = targets.map { $0 }
        keys = targets.map { FetchSession.Key(topic: $0.topic, partition: $0.partition) }
        slots = targets.indices.map {
            Slot(question: Question(targets[$0]), position: $0, next: ($0 + 1) % count)
        }
        watched = Array(repeating: ObjectIdentifier(Self.noUses), count: count)
        replicas = Array(repeating: nil, count: count)
        uses = Array(repeating: Self.noUses, count: count)
        idleAt = Array(repeating: -1, count: count)
        slotsByPosition = Array(targets.indices)
        self.ledger = ledger
        ledger.enter(count * Self.partitionByteCount, in: .fetches)
    }

    deinit { ledger.enter(-keys.count * Self.partitionByteCount, in: .fetches) }
}

// MARK: - The next fetch

extension FetchedPartitions {
    /// Takes the order and the offsets of another fetch, if it names exactly these partitions, each once.
    ///
    /// After false, the object is of no use until a call has returned true.
    func recognize(_ targets: [FetchTarget]) -> Bool {
        guard targets.count == keys.count, var guess = slotsByPosition.first else { return false }
        fetchCount += 1
        let targets: Span<FetchTarget> = targets.span
        for position in targets.indices {
            guard let slot = slot(of: targets[position], near: guess),
                slots[slot].fetchCount != fetchCount
            else { return false }
            if position > 0 { slots[slotsByPosition[position - 1]].next = slot }
            slotsByPosition[position] = slot
            self.targets[position] = targets[position]
            slots[slot].fetchCount = fetchCount
            slots[slot].position = position
            let question: Question = Question(targets[position])
            if question != slots[slot].question {
                slots[slot].question = question
                idleAt[slot] = -1
            }
            guess = slots[slot].next
        }
        slots[slotsByPosition[keys.count - 1]].next = slotsByPosition[0]
        return true
    }

    @inline(__always) private func slot(of target: borrowing FetchTarget, near guess: Int) -> Int? {
        let slot: Int = keys[guess].partition == target.partition ? guess : slots[guess].next
        guard keys[slot].partition == target.partition, keys[slot].topic == target.topic else {
            return slotsByKey[FetchSession.Key(topic: target.topic, partition: target.partition)]
        }
        return slot
    }
}

// MARK: - Reading

extension FetchedPartitions {
    /// Reads the partitions that are not idle.
    ///
    /// The parts of the result belong to ``readPositions``, and the caller gives their array back to the loop.
    func read(_ limits: FetchReading.Limits, in loop: LoopContext) -> FetchReading {
        let current: Conditions = Conditions(limits, in: loop)
        if current != conditions {
            conditions = current
            for slot in slots.indices { (idleAt[slot], slots[slot].watchedAt) = (-1, -1) }
        }
        readPositions.removeAll(keepingCapacity: true)
        var rest: Range<Int> = slots.indices
        while let slot = ChangeCount.firstChanged(of: uses, since: idleAt, in: rest) {
            readPositions.append(slots[slot].position)
            rest = slot + 1..<rest.upperBound
        }
        readPositions.sort()
        var reading: FetchReading = FetchReading(in: loop)
        reading.parts = loop.fetchArrays.parts.take()
        reading.parts.reserveCapacity(readPositions.count)
        for position in readPositions {
            let part: FetchReading.Part = reading.read(targets[position], limits, in: loop)
            note(part, in: slotsByPosition[position], limits)
            reading.parts.append(part)
        }
        return reading
    }

    /// What the last reading of a partition has found.
    func ends(at position: Int) -> Ends { slots[slotsByPosition[position]].ends }

    private func note(
        _ part: borrowing FetchReading.Part, in slot: Int, _ limits: FetchReading.Limits
    ) {
        if let replica = part.replica, replica !== replicas[slot] {
            replicas[slot] = replica
            uses[slot] = replica.state.uses
            watched[slot] = ObjectIdentifier(replica)
            slots[slot].watchedAt = -1
        }
        slots[slot].ends = Ends(
            highWatermark: part.result.highWatermark,
            lastStableOffset: part.result.lastStableOffset,
            logStartOffset: part.result.logStartOffset)
        slots[slot].progress = part.result.progress
        slots[slot].byteCount = part.byteCount
        slots[slot].awaitsTier = part.result.awaitsTier
        let isIdle: Bool = limits.replicaID < 0 && part.preferredReplica == nil
        idleAt[slot] = isIdle ? part.result.idleAt ?? -1 : -1
    }
}

// MARK: - Waiting

extension FetchedPartitions {
    /// Arranges to wake the loop when a partition changes or, for read_committed, its last stable offset advances.
    ///
    /// - Returns: false if a partition has changed since it was read, so that the caller must read again.
    func watch(_ limits: FetchReading.Limits, in loop: LoopContext) -> Bool {
        for slot in slots.indices where idleAt[slot] < 0 || slots[slot].watchedAt != idleAt[slot] {
            guard watch(slot, limits, in: loop) else { return false }
        }
        return true
    }

    private func watch(_ slot: Int, _ limits: FetchReading.Limits, in loop: LoopContext) -> Bool {
        guard let replica = replicas[slot] else { return true }
        let goal: Offset = slots[slot].ends.lastStableOffset.advanced(by: 1)
        let waits: Bool =
            limits.seesCommittedOnly && !slots[slot].awaitsTier
            ? replica.watch(stableBefore: goal, tell: loop.mailbox)
            : replica.progress(tell: loop.mailbox) == slots[slot].progress
        slots[slot].watchedAt = waits ? idleAt[slot] : -1
        if !waits { idleAt[slot] = -1 }
        return waits
    }

    /// Counts the bytes that a partition has gained, and watches for its next advance.
    ///
    /// The log is read only for read_committed consumers.
    ///
    /// - Returns: nil where the fetch must read again.
    func countNewBytes(
        in slot: Int, _ limits: FetchReading.Limits, in loop: LoopContext
    ) -> Int? {
        let before: Slot = slots[slot]
        idleAt[slot] = -1
        guard limits.seesCommittedOnly else {
            guard let progress = replicas[slot]?.progress(tell: loop.mailbox) else { return nil }
            slots[slot].progress = progress
            return progress - before.progress
        }
        var reading: FetchReading = FetchReading(in: loop)
        note(reading.read(targets[before.position], limits, in: loop), in: slot, limits)
        guard !reading.isUrgent, watch(slot, limits, in: loop) else { return nil }
        return reading.byteCount - before.byteCount
    }
}
