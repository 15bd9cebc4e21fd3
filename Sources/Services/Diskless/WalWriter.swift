import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import LogTier
import ObjectStorage
import ServiceToolkit
import Syscalls
import Telemetry

/// Uploads the new batches of a broker's diskless partitions as numbered objects, and confirms them in order.
///
/// The controller may close the WAL without this broker's knowledge. It then stores a fence, and lists the objects. The
/// writer does the opposite: it stores an object, and then looks for the fence. If there is none, the controller's list
/// will have the object, so its records may be acknowledged (ZD3).
///
/// It is not Sendable by itself: only the service's serial queue uses it.
final class WalWriter: @unchecked Sendable {
    let id: Uuid
    /// The partitions whose leader epochs belong to this WAL.
    var partitions: [PartitionKey: LedPartition] = [:]
    /// Nothing is uploaded before this node has recognized the store.
    var isStoreKnown: Bool = false
    /// Whether the writer has seen the fence, or an image without its WAL.
    private(set) var isClosed: Bool = false
    /// The number of the first unconfirmed object.
    private(set) var confirmedEnd: Int64 = 0
    private var unconfirmed: [WalObject] = []
    /// The partitions that may have something new, in the order of their turns.
    private var queue: [LedPartition] = []
    private var nextDeparture: Instant
    /// The next departure if a producer can send nothing before it.
    private var earlyDeparture: Instant
    /// When the next timer ends.
    private var timer: Instant?
    private let context: WalContext
    private let inbox: WalInbox
    private let settings: DisklessConfiguration

    /// How long the last upload has taken.
    private var lastUploadMs: Int64 = 0

    /// An upload that takes less is never a straggler.
    private static let minStragglerMs: Int64 = 1000

    init(_ id: Uuid, _ context: WalContext, _ inbox: WalInbox) {
        self.id = id
        self.context = context
        self.inbox = inbox
        settings = context.runner.broker.configuration.diskless
        nextDeparture = context.runner.now
        earlyDeparture = nextDeparture
    }

    /// The wait of the oldest unconfirmed object.
    var outage: Outage? { unconfirmed.first?.outage }

    /// Whether it is open, and has nothing to pack or to confirm.
    var isIdle: Bool { !isClosed && queue.isEmpty && unconfirmed.isEmpty }

    /// The first object with an entry that the tier lacks.
    ///
    /// A failover replays from here, so one quiet partition with an open segment holds it back for all. That is why
    /// ``rollSegments()`` closes segments by their age.
    var floor: Int64 {
        partitions.values.reduce(confirmedEnd) { min($0, $1.runs.first?.firstObject ?? $0) }
    }

    func enqueue(_ partition: LedPartition, byteCount: Int = 0) {
        if partition.queuedBytes == nil { queue.append(partition) }
        partition.queuedBytes = (partition.queuedBytes ?? 0) + byteCount
    }

    /// Confirms nothing more, and sends the waiting clients to the next leaders.
    func close() {
        context.runner.preconditionOnQueue()
        isClosed = true
        for partition in partitions.values { partition.resign(confirmedEnd: confirmedEnd) }
        for object in unconfirmed { context.memory.enter(-object.bytes.count) }
        unconfirmed = []
        queue = []
        countBacklog()
    }

    // MARK: Packing

    /// Begins the uploads that are due, and arranges to be called again.
    ///
    /// The interval counts from the previous object, so the first record after a pause leaves at once.
    func proceed() {
        context.runner.preconditionOnQueue()
        guard !isClosed else { return }
        let (growth, isAwaited) = inbox.takeGrowth()
        for (key, count) in growth {
            if let partition = partitions[key] { enqueue(partition, byteCount: count) }
        }
        if isAwaited { nextDeparture = earlyDeparture }
        let now: Instant = context.runner.now
        while hasRoom, now >= nextDeparture || queuedBytes >= settings.maxBufferBytes,
            let object = WalObject(
                confirmedEnd + Int64(unconfirmed.count), of: id, confirmedEnd: confirmedEnd,
                from: &queue,
                maxBytes: settings.maxBufferBytes, at: now, noting: (context.places, context.folder)
            )
        {
            nextDeparture = now.advanced(byMilliseconds: settings.commitIntervalMs)
            earlyDeparture = now.advanced(byMilliseconds: settings.commitIntervalMs / 2)
            unconfirmed.append(object)
            precondition(
                unconfirmed.count <= WalLimits.maxUnconfirmed,
                "more objects are unconfirmed than a seal expects")
            context.memory.enter(object.bytes.count)
            context.runner.startHere { [self] in try await upload(object) }
        }
        repeatStraggler(at: now)
        countBacklog()
        context.room.limitTransactions(in: partitions.values, at: now)
        waitForWork(at: now)
    }

    /// Uploads the oldest object a second time if later ones wait for it, and it is far slower than they were.
    ///
    /// On a link that is too small all uploads are slow, and a second one would only take room from the others.
    private func repeatStraggler(at now: Instant) {
        guard let oldest = unconfirmed.first, !oldest.hasSecondAttempt,
            unconfirmed.contains(where: \.isStored),
            now.milliseconds(since: oldest.outage.since)
                >= max(Self.minStragglerMs, 3 * lastUploadMs)
        else { return }
        oldest.hasSecondAttempt = true
        context.runner.startHere { [self] in try await upload(oldest) }
    }

    private var hasRoom: Bool { isStoreKnown && unconfirmed.count < WalLimits.maxUnconfirmed }

    private var queuedBytes: Int { queue.reduce(0) { $0 + max($1.queuedBytes ?? 0, 0) } }

    private func countBacklog() {
        let byteCount: Int = unconfirmed.reduce(queuedBytes) { $0 + $1.bytes.count }
        inbox.setBacklog(byteCount)
        context.metrics.unconfirmedBytes.set(byteCount)
    }

    /// Has the first append wake an idle writer; one with a queue waits for its timer or for a full object.
    private func waitForWork(at now: Instant) {
        let missing: Int = settings.maxBufferBytes - (hasRoom ? queuedBytes : 0)
        inbox.setAlarm(atByteCount: queue.isEmpty ? 0 : missing) { [weak self] in
            guard let self else { return }
            context.runner.run { self.proceed() }
        }
        let due: Instant = nextDeparture
        guard !queue.isEmpty, hasRoom, timer ?? .distantFuture > due else { return }
        timer = due
        context.runner.broker.later(withinMs: due.milliseconds(since: now) + 1) {
            [weak self] in
            guard let self else { return }
            context.runner.run {
                if self.timer == due { self.timer = nil }
                self.proceed()
            }
        }
    }

    // MARK: Confirming

    /// Tries until the object is stored, because a skipped number would end the WAL.
    private func upload(_ object: WalObject) async throws {
        let key: String = context.folder.key(object.number, of: id)
        var failures: Int = 0
        while !isClosed, !object.isStored {
            do {
                let began: Instant = context.runner.now
                context.metrics.requests.add(1)
                try await context.call { try $0.putAndCheck(key, object.bytes) }.get()
                let isFenced: Bool = try await context.isFenced(id)
                guard !isClosed else { return }
                // The seal may or may not include this object, so its records must not be acknowledged.
                guard !isFenced else { return close() }
                object.isStored = true
                lastUploadMs = context.runner.now.milliseconds(since: began)
                confirmStored()
            } catch let error as ObjectStoreError {
                object.outage.note(error)
                failures += 1
                try await context.backOff(afterFailures: failures)
            }
        }
    }

    /// Confirms the stored objects at the front.
    ///
    /// Uploads end in any order, but a seal ends the WAL at its first gap. So an object behind a missing one is not
    /// durable yet.
    private func confirmStored() {
        context.runner.preconditionOnQueue()
        precondition(!isClosed, "a closed WAL confirms an object")
        while let object = unconfirmed.first, object.isStored {
            precondition(object.number == confirmedEnd, "an object is confirmed out of order")
            unconfirmed.removeFirst()
            confirmedEnd += 1
            for (replica, position) in object.positions { replica.confirm(position) }
            context.memory.enter(-object.bytes.count)
            context.metrics.objects.add(1)
            context.metrics.bytes.add(object.bytes.count)
            context.metrics.confirmationMs.add(
                Int(context.runner.now.milliseconds(since: object.outage.since)))
        }
        proceed()
    }

    // MARK: Staying short

    /// Closes the segments that would make a replay long, or fill the disk.
    func rollSegments() {
        context.runner.preconditionOnQueue()
        let now: Instant = context.runner.now
        let limits: WalLimits = context.limits
        var open: [(partition: LedPartition, byteCount: Int)] = []
        var floorAgeMs: Int64 = 0
        for partition in partitions.values {
            floorAgeMs = max(
                floorAgeMs, now.milliseconds(since: partition.runs.first?.began ?? now))
            guard let run = partition.openRun else { continue }
            if now.milliseconds(since: run.began) >= limits.maxSegmentMs
                || confirmedEnd - run.firstObject >= limits.maxSegmentObjects
            {
                partition.roll()
            } else {
                open.append((partition, run.byteCount))
            }
        }
        context.metrics.floorAgeMs.set(Int(floorAgeMs))
        let room: Int = min(limits.maxOpenBytes, context.room.forOpenSegments)
        var excess: Int = open.reduce(-room) { $0 + $1.byteCount }
        guard excess > 0 else { return }
        for (partition, byteCount) in open.sorted(by: { $0.byteCount > $1.byteCount })
        where excess > 0 {
            partition.roll()
            excess -= byteCount
        }
    }
}
