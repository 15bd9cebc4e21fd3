import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls

/// A diskless partition during one leader epoch on this broker.
///
/// It is not Sendable by itself: only the service's serial queue uses its variables.
final class LedPartition: @unchecked Sendable {
    enum Stage: Equatable {
        /// Its next span has no seal yet, or no replay has taken it up.
        case waiting
        case replaying
        case leading
        /// The objects are those that the resignation names.
        case resigned(Range<Int64>)
    }

    /// The entries of one segment, which the tier takes all at once.
    struct Run {
        let firstObject: Int64
        let began: Instant
        var position: WalPosition
        var byteCount: Int = 0
        var isClosed: Bool = false
    }

    let replica: Replica
    let key: PartitionKey
    let epoch: LeaderEpoch
    let began: Instant
    /// What the tier had when the epoch began; only a leader can change that.
    let tier: TierPointer?
    /// Whether an unclean election has begun the epoch.
    let acceptsLoss: Bool
    var stage: Stage
    /// The spans that are still to be replayed.
    var spans: [WalSpan]
    /// How far the replay has come; nil before the log was emptied.
    var replayed: WalPosition?
    /// The size of the replayed batches, until the tier has them.
    var replayedBytes: Int = 0
    var lostObject: DisklessImage.LostObject?
    /// Set while the replay fails.
    var outage: Outage?
    /// How far the log is in objects of this broker's WAL, confirmed or not, and the number after the last of them.
    var packed: WalPosition = WalPosition()
    private var endObject: Int64 = 0
    /// The bytes that are not packed yet; nil unless the partition is in the writer's queue.
    var queuedBytes: Int?
    /// What the WAL has and the tier lacks, oldest first.
    private(set) var runs: [Run] = []
    /// Set while clients are refused, because the partition has taken its share of the cache.
    private(set) var fullSince: Instant?
    /// When a handover stops waiting for the tier; nil before one was asked for.
    private var handoverDue: Instant?

    /// A stop gives a handover three seconds, and the controller five.
    private static let maxTieringMs: Int64 = 2000

    init(_ replica: Replica, _ partition: PartitionImage, at now: Instant) {
        self.replica = replica
        key = PartitionKey(replica)
        epoch = partition.leaderEpoch
        began = now
        tier = partition.tier
        acceptsLoss = partition.leaderRecoveryState == PartitionImage.isRecovering
        spans = partition.diskless?.spans ?? []
        stage = replica.awaitsReplay ? .waiting : .leading
    }

    var awaitsReplay: Bool { stage == .waiting || stage == .replaying }

    /// Whether it leads, and waits neither for a successor nor for room.
    var isSettled: Bool { stage == .leading && handoverDue == nil && fullSince == nil }

    /// The run of the active segment, if that has records.
    var openRun: Run? { runs.last.flatMap { $0.isClosed ? nil : $0 } }

    /// The size of the batches that must stay in the cache, because the tier lacks them.
    var untieredBytes: Int {
        runs.reduce(replayedBytes + max(queuedBytes ?? 0, 0)) { $0 + $1.byteCount }
    }

    var hasOpenTransaction: Bool {
        let status: Replica.Status = replica.status
        return status.lastStableOffset < status.highWatermark
    }

    func setFull(_ isFull: Bool, at now: Instant) {
        guard isFull != (fullSince != nil) else { return }
        fullSince = isFull ? now : nil
        replica.setCacheFull(isFull)
    }

    /// Notes that an entry of the object `number` has brought the WAL to `position`.
    func notePacked(
        _ position: WalPosition, byteCount: Int, beginsSegment: Bool, in number: Int64,
        at now: Instant
    ) {
        precondition(stage == .leading, "a partition that does not lead writes to the WAL")
        precondition(number + 1 >= endObject, "an entry is packed into an earlier object")
        if beginsSegment || runs.isEmpty {
            runs.append(Run(firstObject: number, began: now, position: position))
        }
        runs[runs.count - 1].position = position
        runs[runs.count - 1].byteCount += byteCount
        packed = position
        endObject = number + 1
    }

    /// Forgets the entries that a committed pointer covers.
    func follow(_ pointer: TierPointer?) {
        runs.removeAll { $0.position.isCovered(by: pointer) }
        if replayed?.isCovered(by: pointer) == true { replayedBytes = 0 }
    }

    /// Closes the active segment, so that the tier takes it; the next round tries again if the disk refuses.
    func roll() {
        guard openRun != nil,
            (try? replica.withLog { log throws(LogError) in try log.roll() }) != nil
        else { return }
        runs[runs.count - 1].isClosed = true
        replica.requestSync()
    }

    /// Returns whether the leader should take no more writes, now that it has a successor.
    ///
    /// Clients wait during the successor's replay. So a long span is first given to the tier, while they are still served.
    func prepareHandover(leaving maxObjects: Int64, at now: Instant) -> Bool {
        if handoverDue == nil {
            let isLong: Bool = objectCount > maxObjects
            if isLong { roll() }
            handoverDue = now.advanced(byMilliseconds: isLong ? Self.maxTieringMs : 0)
        }
        return objectCount <= maxObjects || handoverDue ?? now <= now
    }

    /// How many objects a successor would read.
    private var objectCount: Int64 { endObject - (runs.first?.firstObject ?? endObject) }

    /// Ends the epoch for good; all that was acknowledged lies before the object `confirmedEnd`.
    ///
    /// The range begins with the first entry that the tier lacks. It leaves out unconfirmed objects, which may never
    /// reach the store, and which the next leader would then take for lost.
    func resign(confirmedEnd: Int64) {
        replica.resign()
        let end: Int64 = min(endObject, confirmedEnd)
        stage = .resigned(min(runs.first?.firstObject ?? end, end)..<end)
    }
}
