package import Bytes
import ClusterMetadata
package import Configuration
package import EventLoop
package import KafkaProtocol
package import LogEngine
import Syscalls

/// One partition on this broker: its log, its role as leader or follower, and its high watermark.
///
/// As the leader it appends batches, tracks its followers, and raises the high watermark when all in-sync replicas have
/// a record. As a follower it appends what the leader sends, and truncates where the logs diverge.
///
/// Any event loop may call it, and one lock guards its state. Waiting loops and the sync threads are notified only
/// after that lock is released.
///
/// - `Backing`: whether disks or a write-ahead log make its records durable, and all that depends on that
/// - `Replica+Opening`: its log is found on the disk
/// - `Replica+Reopening`: its log is opened again after a shortage
/// - `Replica+Leading`: appends of producers and coordinators
/// - `Replica+Committing`: syncs, the high watermark, and the wake-up of producers
/// - `Replica+Followers`: what the leader knows of them, the in-sync set
/// - `Replica+Pace`: followers that are held out because they are slow
/// - `Replica+Following`: what a follower fetches
/// - `Replica+Elections`: what the controller needs to know before it chooses a leader
/// - `Replica+Truncation`: what a follower removes
/// - `Replica+Reading`, `Replica+Lookup`: fetches; offsets by time and by epoch
/// - `Replica+Waiting`: readers and coordinators that wait for an advance
/// - `Replica+Maintenance`: changes of role and configuration, retention
/// - `Replica+Checkpoints`: what the next start is told of the log
/// - `Replica+Compaction`: rounds of compaction, whose swaps take the lock
/// - `Replica+Purges`: tombstones and markers that compaction removes while a copy lacks them
/// - `Replica+Holds`, `Replica+FutureTimes`: what keeps retention and compaction waiting
/// - `Replica+Continuity`, `Replica+Index`: what tables and indexes must know of the log's past
/// - `Replica+Transactions`: the producers that the log knows
/// - `Replica+Repair`: damaged batches that another broker has whole
/// - `Replica+Quorum`: the metadata log, where Raft decides what is committed
/// - `Replica+Closure`: the refusals of a cluster that is closed for a switch
/// - `Replica+Mirroring`: copies of another cluster's batches, and the first own batch after them
/// - `Replica+Deriving`: merged tables and the children of a rescaling, and the logs that they are derived from
/// - `Replica+Moving`: another data directory
/// - `Replica+Deletion`: deletion of records, and of the topic
/// - the folder `Tier`: what the object store holds; how a service fills it
/// - the folder `Diskless`: a write-ahead log in the object store takes the place of disks and followers
package final class Replica: Sendable {
    package let topicID: Uuid
    package let partition: TopicPartition
    package let syncs: SyncQueue
    package let syncTicket: SyncQueue.Ticket = SyncQueue.Ticket()
    package let state: ReplicaLock
    /// Changes with everything that a follower may be told.
    package let changeCount: ChangeCount

    /// The state that the lock guards.
    ///
    /// The compiler would copy all of it for some reads, on the way of each record.
    package struct State: ~Copyable {
        /// Nil where it failed to open.
        package var log: PartitionLog?
        /// The files of the data directory that it is in; nil if it is in none.
        var files: OpenFiles?
        /// The copy of the log while it moves to another data directory.
        var copy: Copy?
        /// What was known of a log that failed to open; the checkpoints go on saying it.
        var unopened: LogHistory?
        /// The partition's part in the object store; nil where it has none.
        var tier: ReplicaTier? { didSet { if tier?.log == nil { usage.begin() } } }
        /// Records before it were deleted, as the checkpoint says or clients have asked for since.
        var recordedStart = Offset.zero
        /// The position of the last hold on records; nil before the first.
        var heldPosition: (any HeldPosition)?
        /// A reader still needs the tombstones from this offset on.
        var heldTombstones: Offset = Offset(rawValue: .max)
        /// The table of this input has committed the changes before this offset; only a leader learns of it.
        var mergedEnd: Offset = .zero
        var mergedRowBytes: Int = 0
        var writeAdmission: WriteAdmission = .open
        var closure: ClusterClosure?
        /// Whether a rescaling of the topic was ever begun; the reads of other topics look no further.
        var hasScaling: Bool
        /// Compaction has removed the moved keys of a rescaling to so many partitions, up to an offset.
        var swept: (count: Int, end: Offset)?
        package var service: Service { didSet { usage.noteFault() } }
        /// A checkpoint is writing to the log's directory, without the lock.
        package var isBeingWritten = false
        var role = Role.following(leader: -1, epoch: .none)
        /// The last epoch that this broker has led to its end, and what it had committed by then.
        var lastLed: EpochEnd?
        /// An epoch that is over, although no image has said so yet.
        var endedEpoch: LeaderEpoch?
        var configuration: TopicConfiguration
        let backing: Backing
        /// Who must have a record before it is committed; nobody for the metadata log, where Raft decides.
        package var inSync = InSyncSet()
        var leaderAcks: LeaderAcks = LeaderAcks()
        /// With fewer members in sync acks=all is rejected, and nothing is committed.
        var minInsyncReplicas = 1
        /// Until then acks=all is accepted with fewer members, because others are about to join.
        var expectsReturnsUntil: Timestamp?
        /// Whether the leader was elected from outside the in-sync set, and the controller waits to hear that it leads.
        var isRecovering = false
        /// What it has to do before it says so.
        package var recovery: LeaderRecovery = LeaderRecovery()
        /// The partition epoch in which there are former members: nothing is committed without them.
        var unconfirmedEpoch: Int32?
        /// The epoch of the partition's last unclean election.
        var uncleanEpoch = LeaderEpoch.none
        /// See ``PartitionImage/openedEpoch``.
        var openedEpoch: LeaderEpoch = LeaderEpoch.none
        /// See ``PartitionImage/lossCount``.
        var lossCount: Int32 = 0
        /// Whether a member of the in-sync set has fetched in this epoch since the log went out of service.
        var hasSuccessor = false
        /// Whether other brokers have copies, so that what is not committed may be truncated.
        var isShared = false
        /// Whether the disk is too full to hold records for a reader.
        var isShortOfRoom: Bool = false
        /// What consumers see ends here; it never goes back in an epoch.
        var highWatermark: Offset = .zero
        /// All before it is on this broker's disk.
        var syncedEnd: Offset = .zero
        /// How much readers were given: what a fetch that waits for more looks at.
        var progress = ReplicaProgress()
        /// Somebody waits for it to get so far, and not only for the high watermark.
        var durableGoal: Offset?
        /// What the queue of syncs was asked for and has not taken up.
        var syncRequest: LogSyncRequest?
        /// The start that the checkpoint on the disk has: what was deleted before it stays deleted.
        var durableStart: Offset = .zero
        /// The log as it was opened; one that is still so has nothing to write when it is closed.
        var opened = Extent()
        /// See ``AbandonedHistory``.
        package var isOfAbandonedHistory = false
        /// Whether the last append found no room on the disk.
        var isFull = false
        /// Whether one has found none since ``DiskWatch`` has looked.
        package var wasRefused = false { didSet { if wasRefused { usage.noteFault() } } }
        /// The first error of a reader who came to a batch that cannot be read; nil where nobody has.
        var unreadable: LogError? { didSet { if unreadable != nil { usage.begin() } } }
        /// What the operator was told last.
        var reportedFault: Fault?
        /// How far the log was compacted; nil where it never was.
        var cleanedTo: Offset?
        /// Why the last round of compaction failed; nil where it did not.
        var compactionFailure: LogError?
        /// The loops that are told of the next advance.
        var watchers: LoopWatches = LoopWatches()
        /// The loops that are told when the last stable offset has reached the goal.
        var stableWatchers: LoopWatches = LoopWatches()
        var stableGoal = Offset(rawValue: .max)
        var followerWatches: FollowerWatches = FollowerWatches()
        /// Until a truncation is done: the highest recovery point and start that the checkpoints may have.
        var checkpointLimits: (promise: Offset, start: Offset)?
        /// What was appended as the leader, since the broker started.
        var appended = Appended()
        /// Whether periodic tasks have to look at it.
        var usage = ReplicaUsage()
        /// Learns of every sync.
        weak var observer: (any ReplicaObserver)?

        init(_ configuration: TopicConfiguration, service: Service = .online) {
            self.configuration = configuration
            self.service = service
            hasScaling = configuration.definition.state.scaling != nil
            backing = Backing(configuration)
        }
    }

    /// What an operator should know of a replica.
    package enum Fault: Equatable {
        case outOfService(LogError)
        case full
        case unreadable(LogError)
        case uncompacted(LogError)
        case noStore
        case recovered

        /// What has happened, in words.
        var sentence: String {
            switch self {
            case .outOfService(.damaged(let damage)): "\(damage)"
            case .outOfService(let error): "the log of a partition is out of service: \(error)"
            case .full: "the disk is full; partitions reject records until there is room"
            case .unreadable(let error): "a record of a partition cannot be read: \(error)"
            case .uncompacted(let error): "cannot compact the log of a partition: \(error)"
            case .noStore:
                "cannot read the old records of a partition; set strom.tier as on the other nodes"
            case .recovered: "a partition accepts records again"
            }
        }
    }

    /// From where to where a log reaches, in how many segments.
    struct Extent: Equatable {
        var start = Offset.zero
        var end = Offset.zero
        var segmentCount = 0
    }

    /// Whether the log can be used.
    package enum Service {
        case online
        /// The log is unusable: the disk has failed, or its contents are damaged.
        case failed(LogError)
        /// A shortage has ended the opening or a truncation halfway; the log is to be opened again.
        case interrupted(LogError)
        case deleted

        /// The state of a log that `error` has left half opened or half cut.
        init(after error: LogError) {
            self = error.isShortage ? .interrupted(error) : .failed(error)
        }

        /// Why the log is out of service, unless it was deleted.
        package var failure: LogError? {
            switch self {
            case .failed(let error), .interrupted(let error): error
            case .online, .deleted: nil
            }
        }
    }

    /// What this broker is to the partition.
    enum Role {
        /// `start` is where the log ended when the epoch began.
        case leading(epoch: LeaderEpoch, start: Offset)
        /// `leader` is -1 if there is none.
        case following(leader: Int32, epoch: LeaderEpoch)
    }

    init(
        topicID: Uuid, partition: TopicPartition, syncs: SyncQueue, state: consuming sending State
    ) {
        self.topicID = topicID
        self.partition = partition
        self.syncs = syncs
        changeCount = state.followerWatches.changes
        self.state = ReplicaLock(state)
    }

    /// The files of the data directory that it is in; nil if it is in none.
    package var files: OpenFiles? { state.withLock { $0.files } }

    /// The newest epoch of the partition that this broker knows.
    package var leaderEpoch: LeaderEpoch { state.withLock { $0.leaderEpoch } }

    /// The other broker that leads, as far as this one knows; nil if this one does.
    package var successor: (id: Int32, epoch: LeaderEpoch)? {
        state.withLock { state in
            if case .following(let leader, let epoch) = state.role { (leader, epoch) } else { nil }
        }
    }

    /// Records that were appended.
    package struct Appended: Sendable {
        package var records: Int64 = 0
        package var bytes: Int64 = 0
    }

    /// A snapshot of a replica's offsets and size.
    package struct Status: Sendable {
        /// False where the log is out of service.
        package let isOnline: Bool
        package let isLeader: Bool
        package let leaderEpoch: LeaderEpoch
        package let startOffset: Offset
        package let endOffset: Offset
        package let highWatermark: Offset
        package let lastStableOffset: Offset
        /// All records before it are on the disk, or in the object store if the partition is diskless.
        package let syncedEnd: Offset
        /// All before it is on the disk, and the next start need not look through it.
        package let recoveryPoint: Offset
        /// Bytes of the log's segments (DescribeLogDirs).
        package let byteCount: Int64
        package let appended: Appended
    }

    /// How the log is kept now.
    package var configuration: TopicConfiguration {
        state.withLock { $0.configuration }
    }

    /// Why the log is out of service, if it is.
    package var failure: LogError? { state.withLock { $0.service.failure } }

    /// How the replica stands now.
    package var status: Status {
        state.withLock { state in
            Status(
                isOnline: state.isOnline, isLeader: state.isLeading,
                leaderEpoch: state.leaderEpoch, startOffset: state.startOffset,
                endOffset: state.endOffset, highWatermark: state.highWatermark,
                lastStableOffset: state.lastStableOffset,
                syncedEnd: state.durableEnd, recoveryPoint: state.log?.recoveryPoint ?? .zero,
                byteCount: Int64(state.log?.size ?? 0), appended: state.appended)
        }
    }
}

extension Replica.State {
    /// Where the partition begins: perhaps in the object store.
    var startOffset: Offset {
        guard let log else { return unopened?.logStart ?? .zero }
        let start: Offset = tier?.startOffset(before: log.startOffset) ?? log.startOffset
        return max(start, hiddenEnd)
    }

    /// The end of what may be told of: the log's own, but for what it holds.
    package var endOffset: Offset { log?.writtenEnd ?? .zero }

    var isOnline: Bool {
        if case .online = service { true } else { false }
    }

    package var isLeading: Bool {
        if case .leading = role { true } else { false }
    }

    var leaderEpoch: LeaderEpoch {
        switch role {
        case .leading(let epoch, _), .following(_, let epoch): epoch
        }
    }

    var extent: Replica.Extent {
        .init(start: startOffset, end: endOffset, segmentCount: log?.segmentCount ?? 0)
    }

    /// The end for readers of committed transactions: the first offset of one that is open, or
    /// whose marker is not below the high watermark (T-13).
    var lastStableOffset: Offset {
        log?.lastStableOffset(highWatermark: highWatermark) ?? highWatermark
    }

    /// The loops to tell that something other than the high watermark has changed: all readers look again.
    mutating func takeWatchers() -> [LoopWatch] {
        progress.noteChange()
        return takeClientWatchers() + followerWatches.take()
    }

    /// The loops with requests that wait for anything but records to copy; they wait no more.
    mutating func takeClientWatchers() -> [LoopWatch] {
        guard !watchers.isEmpty || !stableWatchers.isEmpty else { return [] }
        for watch in stableWatchers.take() { watchers.insert(watch) }
        stableGoal = Offset(rawValue: .max)
        return watchers.take()
    }

    /// Refuses where the log cannot be used.
    func checkService() throws(ReplicaError) {
        guard knowsPartition, endedEpoch != leaderEpoch else {
            throw .notLeader(leader: -1, epoch: leaderEpoch)
        }
        switch service {
        case .online: return
        case .failed(let error), .interrupted(let error): throw .log(error)
        case .deleted: throw .notLeader(leader: -1, epoch: leaderEpoch)
        }
    }

    /// Refuses where this broker does not lead the partition, or cannot.
    func checkLeading() throws(ReplicaError) {
        try checkService()
        if case .following(let leader, let epoch) = role {
            throw .notLeader(leader: leader, epoch: epoch)
        }
    }

    /// Refuses a request with another leader epoch than ours; -1 is not compared (F-9).
    func check(_ currentLeaderEpoch: LeaderEpoch) throws(ReplicaError) {
        guard currentLeaderEpoch != .none else { return }
        guard currentLeaderEpoch >= leaderEpoch else {
            throw .fencedLeaderEpoch(epoch: leaderEpoch)
        }
        guard currentLeaderEpoch == leaderEpoch else { throw .unknownLeaderEpoch }
    }
}
