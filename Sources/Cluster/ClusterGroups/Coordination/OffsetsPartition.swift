package import KafkaProtocol
import Bytes
package import ClusterReplication
import LogEngine
import Syscalls
import Telemetry

/// The groups of one partition of `__consumer_offsets`, on the broker that leads it.
///
/// The partition's log is the only durable state. The lock is held while a step changes a group and appends its
/// records, so the log has the order of the changes. Each result comes with an offset, and the response is sent only
/// when the high watermark has reached it.
///
/// - `OffsetsPartition+Loading`: from the log to groups
/// - `OffsetsPartition+Members`: the classic protocol
/// - `OffsetsPartition+Changes`: how a step changes a group
/// - `OffsetsPartition+Waiting`: requests that wait for other members
/// - `OffsetsPartition+Consumers`: KIP-848
/// - `OffsetsPartition+Shares`: KIP-932
/// - `OffsetsPartition+Streams`: KIP-1071
/// - `OffsetsPartition+Offsets`: commits
/// - `OffsetsPartition+Transactions`: commits that wait for the end of a transaction
/// - `OffsetsPartition+Administration`: lists, descriptions, deletions
/// - `OffsetsPartition+Timeouts`: timeouts and expiry
/// - `OffsetsPartition+Memory`: what groups take, and that it stays within bounds
package final class OffsetsPartition: Sendable {
    package let replica: Replica
    /// The epoch in which this broker leads it.
    package let epoch: LeaderEpoch
    let settings: GroupConfiguration
    let memory: MemoryLedger
    let log: Log
    let state: Lock<State>

    init(
        replica: Replica, epoch: LeaderEpoch, topicsVersion: Int64, settings: GroupConfiguration,
        memory: MemoryLedger, log: Log
    ) {
        self.replica = replica
        self.epoch = epoch
        self.settings = settings
        self.memory = memory
        self.log = log
        state = Lock(State(topicsVersion: topicsVersion))
    }

    deinit {
        let (entered, loaded) = state.withLock { ($0.entered, $0.loaded) }
        memory.enter(-entered, in: .groups)
        memory.noteLoaded(-loaded, in: .groups)
    }

    /// The state that the lock guards.
    struct State {
        var phase = Phase.loading
        var groups = GroupTable()
        var offsets = GroupOffsets()
        /// Bytes of both that stand in the ledger.
        var entered = 0
        /// Bytes of both that lay in the log when it was read.
        var loaded = 0
        /// The requests that wait, until their connections take the answer or are gone.
        var waiting: [GroupTicket: PendingRequest] = [:]
        var lastTicket: UInt64 = 0
        /// No group has anything to do before.
        var nextDeadline = Instant.distantFuture
        /// Images from this version of the topics on have all that the share groups know, unless they are deleted.
        var topicsVersion: Int64 = -1
        /// The version of the topics for which the share groups have planned their state; nil if one may lack some.
        var sharesVersion: Int64?
    }

    enum Phase {
        case loading
        /// It could not be loaded; it is tried again.
        case unread
        case serving
        /// The broker leads the partition no more.
        case closed
    }

    /// The state that is looked at, once everything is loaded.
    func read<Value>(
        _ body: (State) throws(GroupError) -> sending Value
    ) throws(GroupError) -> sending Value {
        try state.withLock { state throws(GroupError) in
            try state.checkService()
            return try body(state)
        }
    }
}

extension OffsetsPartition.State {
    func checkService() throws(GroupError) {
        switch phase {
        case .loading: throw .loading
        case .unread, .closed: throw .notCoordinator
        case .serving: return
        }
    }

    mutating func newTicket() -> GroupTicket {
        lastTicket += 1
        return GroupTicket(rawValue: lastTicket)
    }

    /// Recomputes the earliest deadline of all groups.
    mutating func updateDeadline() {
        nextDeadline = groups.all.reduce(.distantFuture) { min($0, $1.group.nextDeadline) }
    }

    /// Brings the next deadline forward if this group's is earlier.
    mutating func noteDeadline(of group: Group) {
        nextDeadline = min(nextDeadline, group.nextDeadline)
    }
}

// MARK: - Writing

extension OffsetsPartition {
    /// Appends records as one batch, with the state's lock held.
    ///
    /// - Returns: the offset that must be committed; with no records, the end of the log as it is
    ///   known, since an answer may rest on what was written before.
    func write(
        _ records: [CoordinatorRecord], in transaction: TransactionalCommit? = nil, now: Timestamp
    ) throws(GroupError) -> Offset {
        guard !records.isEmpty else { return replica.status.endOffset }
        var batch = RecordBatchBuilder()
        transaction?.stamp(&batch.header)
        for record in records {
            record.append(to: &batch, now: now)
        }
        var buffer = ByteBuffer()
        let header = batch.finish(into: &buffer)
        var bytes = buffer.mutableBytes
        do throws(ReplicaError) {
            return try replica.append(
                &bytes, batchAt: 0..<bytes.byteCount, header: header, requiredAcks: -1, now: now,
                origin: .coordinator, transaction: transaction?.append
            ).end
        } catch {
            throw GroupError(error)
        }
    }

    /// Appends records that need not come into force together, as batches that the partition takes.
    ///
    /// - Returns: as ``write(_:in:now:)``.
    func writeInParts(
        _ records: [CoordinatorRecord], of groupID: String, now: Timestamp
    ) throws(GroupError) -> Offset {
        // A tombstone takes the names of its group and of its topic or member, and some bytes.
        let perBatch = max(1, (256 << 10) / (groupID.utf8.count + 512))
        var goal = try write([], now: now)
        for start in stride(from: 0, to: records.count, by: perBatch) {
            let end = min(start + perBatch, records.count)
            goal = try write(Array(records[start..<end]), now: now)
        }
        return goal
    }
}

extension GroupError {
    /// What a failed append of the coordinator means to its clients (as in Kafka).
    init(_ error: ReplicaError) {
        switch error {
        case .notEnoughReplicas, .closed: self = .notAvailable
        case .log(.batchTooLarge), .log(.largerThanSegment): self = .recordsTooLarge
        case .log(.producer(let error)): self = .producer(error)
        default: self = .notCoordinator
        }
    }
}
