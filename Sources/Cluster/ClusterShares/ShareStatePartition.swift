import Bytes
import ClusterCoordination
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// One partition of `__share_group_state`, on the broker that leads it.
///
/// Its lock is held while a record is appended, so the log has the order of the changes.
final class ShareStatePartition: CoordinatedPartition {
    let replica: Replica
    let epoch: LeaderEpoch
    let settings: ShareConfiguration
    private let memory: MemoryLedger
    let state: Lock<State> = Lock(State())

    /// The state that the lock guards.
    struct State {
        /// Why it does not serve; nil if it does.
        var obstacle: ErrorCode? = .coordinatorLoadInProgress
        var table: ShareStateTable = ShareStateTable()
        /// The offset after the last record that was applied to the table.
        var end: Offset = .zero
        /// Bytes of the table when the log was read.
        var loadedByteCount: Int = 0
        var maintenance: Maintenance = Maintenance()
        /// The end of the newest image in which a call of a group coordinator was admitted.
        var admittingImageEnd: Offset = .zero

        /// Decides whether a call comes from the current coordinator of its group.
        ///
        /// A deposed coordinator must not delete or reset what its successor has stored. The successor is admitted only
        /// by an image that names it, and no older image counts afterwards. The next leader of this partition has a
        /// newer image too, so the epoch need not be stored. A caller that is ahead of the image tries again.
        mutating func admit(_ call: ShareStateCall, in image: MetadataImage) -> Bool {
            guard call.coordinatorEpoch != -1 else { return true }
            guard image.end >= admittingImageEnd,
                call.coordinatorEpoch == call.key.groupCoordinatorEpoch(in: image)
            else { return false }
            admittingImageEnd = image.end
            return true
        }
    }

    init(replica: Replica, epoch: LeaderEpoch, settings: ShareConfiguration, memory: MemoryLedger) {
        self.replica = replica
        self.epoch = epoch
        self.settings = settings
        self.memory = memory
    }

    /// Decides a call and appends its record; the goal is nil if the answer rests on no record.
    func perform(_ call: ShareStateCall, in image: MetadataImage, now: Timestamp) -> (
        ShareStateAnswer, CommitGoal?
    ) {
        let exists = call.key.exists(in: image)
        return state.withLock { state in
            if let obstacle = state.obstacle { return (ShareStateAnswer(obstacle), nil) }
            guard state.admit(call, in: image) else {
                return (.init(.coordinatorNotAvailable, "The group has another coordinator."), nil)
            }
            let (answer, record) = state.table.decide(call, exists: exists)
            // In a closed cluster no coordinator can store a newer state, so a read needs no record as its proof.
            let isFinal: Bool = call.kind == .read && replica.closure?.phase == .closed
            if let record, !isFinal, let refusal = write(record, &state, now: now) {
                return (refusal, nil)
            }
            state.table.note(call)
            if call.kind == .initialize { state.maintenance.topicsVersion = nil }
            return (answer, CommitGoal(state.end, in: replica, epoch: epoch))
        }
    }

    /// Appends a record and applies it; a snapshot follows when the key has enough updates.
    ///
    /// - Returns: why nothing has changed; nil if it is done.
    func write(_ record: ShareStateRecord, _ state: inout State, now: Timestamp)
        -> ShareStateAnswer?
    {
        let effect = state.table.effect(of: record, at: state.end)
        guard memory.mayKeep(effect.growth, in: .shares, isNew: record.kind == .snapshot) else {
            return .init(
                .policyViolation, "The memory for share groups is full (strom.memory.state.bytes).")
        }
        var batch = RecordBatchBuilder()
        record.append(to: &batch, now: now)
        do throws(ReplicaError) {
            guard let appended = try replica.append(batch, at: state.end, in: epoch, now: now)
            else {
                state.end = replica.status.endOffset
                return .init(.notCoordinator)
            }
            state.end = appended.end
        } catch {
            return switch error {
            case .notEnoughReplicas, .closed: .init(.coordinatorNotAvailable)
            case .log(.batchTooLarge), .log(.largerThanSegment):
                .init(.unknownServerError, "The state is larger than a record may be.")
            default: .init(.notCoordinator)
            }
        }
        state.table.apply(effect, to: record.key)
        memory.enter(effect.growth, in: .shares)
        if let entry = effect.entry, entry.updateCount >= max(settings.updatesPerSnapshot, 1) {
            // If the log refuses it, the next update tries again.
            _ = write(entry.snapshot(of: record.key), &state, now: now)
        }
        return nil
    }

    // MARK: Beginning and end

    func serveIfEmpty() -> Bool {
        let status = replica.status
        guard status.isOnline, status.startOffset == status.endOffset else { return false }
        serve(ShareStateTable(), readTo: status.endOffset)
        return true
    }

    func load(now: Instant) throws(LoadFailure) {
        var table = ShareStateTable()
        let end = try replica.replayRecords { key, value, offset in
            if let record = try ShareStateRecord(key: key, value: value) {
                table.apply(table.effect(of: record, at: offset), to: record.key)
            }
        }
        serve(table, readTo: end)
    }

    private func serve(_ table: ShareStateTable, readTo end: Offset) {
        state.withLock { state in
            guard state.obstacle == .coordinatorLoadInProgress else { return }
            state = State(obstacle: nil, table: table, end: end, loadedByteCount: table.byteCount)
            memory.enter(table.byteCount, in: .shares)
            memory.noteLoaded(table.byteCount, in: .shares)
        }
    }

    func close() {
        state.withLock { state in
            memory.enter(-state.table.byteCount, in: .shares)
            memory.noteLoaded(-state.loadedByteCount, in: .shares)
            state = State(obstacle: .notCoordinator)
        }
    }

    var isClosed: Bool { state.withLock { $0.obstacle == .notCoordinator } }
}
