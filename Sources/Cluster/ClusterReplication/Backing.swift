import Configuration
import KafkaProtocol
import LogEngine
import Syscalls

/// What makes the records of a replica durable.
///
/// It is fixed when the replica is made, because a topic keeps its kind. This file answers every question that depends
/// on it, so the rest of the replica does not ask which it is. It is an enum so that an append makes no dynamic call.
enum Backing {
    /// The disks of the in-sync replicas.
    case disks
    /// The broker's write-ahead log in the object store. The local log is a cache that lives for one leader epoch.
    case wal(ReplicaWal)

    init(_ configuration: TopicConfiguration) {
        self = configuration.definition.isDiskless ? .wal(ReplicaWal()) : .disks
    }

    /// Whether the next start opens the local log, which therefore needs checkpoints and an orderly close.
    var keepsLog: Bool { if case .disks = self { true } else { false } }

    /// The offset before which retention may drop local segments of any age.
    var evictableEnd: Offset { if case .wal(let wal) = self { wal.evictable.now } else { .zero } }

    /// Whether a leader must replay the records of earlier epochs before it serves this one.
    func mustReplay(before epoch: LeaderEpoch) -> Bool { !keepsLog && epoch.rawValue > 0 }
}

extension Replica {
    /// Whether a commit takes so long that a connection must be able to wait for several at once.
    package var commitsSlowly: Bool { state.withLock { !$0.backing.keepsLog } }

    /// Whether even recent records may be only in the tier.
    package var evictsEarly: Bool { state.withLock { !$0.backing.keepsLog } }

    /// The size of the partition's records in the object store; nil unless it is tiered, and this broker leads it.
    package var storedByteCount: Int64? {
        state.withLock { state in
            guard state.isLeading, state.isTiered, let log = state.log else { return nil }
            let pointer: TierPointer? = state.tier?.pointer
            guard !state.backing.keepsLog else { return pointer?.byteCount ?? 0 }
            // A write-ahead log has what the tier lacks.
            let copied: Int64 =
                log.closedByteCount(after: .zero)
                - log.closedByteCount(after: pointer?.endOffset ?? .zero)
            return (pointer?.byteCount ?? 0) + Int64(log.size) - copied
        }
    }

    /// Ends the commits that come from outside the local log, which goes out of service.
    func endCommits() {
        if state.withLock({ !$0.backing.keepsLog }) { resign() }
    }
}

// MARK: - What is durable

extension Replica.State {
    /// The records before this offset survive the end of this process.
    var durableEnd: Offset {
        switch backing {
        case .disks: syncedEnd
        case .wal(let wal): wal.confirmed.end
        }
    }

    /// The end of what this broker may count as replicated to itself.
    var acknowledgedEnd: Offset {
        switch backing {
        case .disks: configuration.durability == .sync ? syncedEnd : endOffset
        case .wal(let wal): wal.confirmed.end
        }
    }

    /// Whether the answer to a Produce waits for the high watermark, and not only for the write.
    func mustAwaitCommit(acks: Int16) -> Bool {
        switch backing {
        case .disks: acks == -1 && (configuration.durability == .sync || !inSync.isAlone)
        case .wal: acks != 0
        }
    }

    /// Whether a commit needs nobody else, and so does not show that this broker still leads.
    var commitsAlone: Bool { backing.keepsLog && inSync.isAlone }

    /// Decides what must happen to make the log's changes durable; nil if that was already requested.
    mutating func takeSyncRequest() -> LogSyncRequest? {
        if case .wal = backing, let count = takeWalGrowth() { return .upload(byteCount: count) }
        return takeDiskRequest()
    }

    /// Notes that somebody waits for ``durableEnd``, which an `async` topic is otherwise in no hurry to raise.
    mutating func hurry(to end: Offset) {
        if case .disks = backing { durableGoal = min(durableGoal ?? end, end) }
    }
}

// MARK: - When to serve

extension Replica.State {
    /// Whether the log is a copy of the partition; a cache is one only between its replay and its leader's resignation.
    var knowsPartition: Bool { backing.keepsLog || isLeading }

    /// Whether the log is a cache whose replay is given to the tier piece by piece, before the replica leads.
    var tiersReplay: Bool {
        if case .wal(let wal) = backing { wal.tiersReplay && !wal.isDraining } else { false }
    }

    /// Refuses a write during a handover, and that of a client while too much waits for the store or the tier.
    func checkWritable(by origin: AppendOrigin) throws(ReplicaError) {
        guard case .wal(let wal) = backing else { return }
        guard !wal.isDraining else { throw .notLeader(leader: -1, epoch: leaderEpoch) }
        if origin == .client, wal.isFull || wal.observer?.isFull == true {
            throw .notEnoughReplicas
        }
    }
}

// MARK: - What is deleted

extension Replica.State {
    /// The records before this offset are deleted, although the local log may still begin before it.
    var hiddenEnd: Offset { backing.keepsLog ? .zero : recordedStart }

    /// Removes deleted records from the local log.
    ///
    /// A cache only hides them. The tier must get each of its segments, since nothing else remembers its end and producers.
    func dropRecords(before offset: Offset, of log: PartitionLog) throws(LogError) {
        if case .disks = backing { try log.raiseStart(to: min(offset, log.endOffset)) }
    }

    /// Lets a mirror begin at its first batch; the next leader learns that start from the log, or from the write-ahead log.
    mutating func beginCopy(at offset: Offset, in log: PartitionLog) throws(LogError) {
        try log.raiseStart(to: offset)
        if case .wal = backing { recordedStart = offset }
    }

    /// See ``Replica/isStartDurable(at:)``.
    func isStartDurable(at offset: Offset) -> Bool {
        switch backing {
        case .disks: durableStart >= offset && inSync.haveDeleted(before: offset)
        case .wal(let wal):
            offset <= startOffset && min(offset, recordedStart) <= wal.confirmed.start
        }
    }
}
