import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls

/// Renames the folders of removed replicas without blocking the broker.
///
/// A log's folder is renamed as soon as no checkpoint writes to it, and the sync queue makes the rename durable. Until
/// then no new log may use the old name: after a power loss it could be mistaken for the old log, which the checkpoints
/// still list. Nor are the old files deleted yet, because they could reappear without their topic id.
final class Retirements: Sendable {
    let syncTicket: SyncQueue.Ticket = SyncQueue.Ticket()
    private let disk: any Disk
    private let retired: RetiredDirectories
    private let state = Lock(State())

    private struct State {
        /// The partitions whose folder names are not free yet, each with the callbacks that wait for it.
        var places: [TopicPartition: [@Sendable () -> Void]] = [:]
        /// The logs that may have to wait for a checkpoint.
        var waiting: [(replica: Replica, hadPast: Bool)] = []
        var unsynced: [Renamed] = []
        /// How many entries of `unsynced` the running sync covers.
        var syncing = 0
        weak var syncs: SyncQueue?
    }

    private typealias Renamed = (partition: TopicPartition, name: String)

    init(on disk: any Disk, _ retired: RetiredDirectories) {
        self.disk = disk
        self.retired = retired
    }

    /// Starts to retire a replica that is out of service; `hadPast` is whether checkpoints may list its log.
    func retire(_ replica: Replica, hadPast: Bool) {
        state.withLock { state in
            // A replica that was itself still waiting for the folder name has nothing on the disk.
            guard state.places[replica.partition] == nil else { return }
            state.places[replica.partition] = []
            state.waiting.append((replica, hadPast))
            state.syncs = replica.syncs
        }
        proceed()
    }

    /// Renames the directories to which no checkpoint writes; called again when one has ended.
    func proceed() {
        for (replica, hadPast) in state.withLock({ $0.waiting }) where !replica.isBeingWritten {
            let isMine = state.withLock { state in
                let place = state.waiting.firstIndex { $0.replica === replica }
                return place.map { state.waiting.remove(at: $0) } != nil
            }
            guard isMine else { continue }
            let partition = replica.partition
            guard let name = retired.retire(partition, of: replica.topicID, hadPast: hadPast) else {
                free(partition)
                continue
            }
            state.withLock { $0.unsynced.append((partition, name)) }
            replica.syncs.add(self)
        }
    }

    /// Whether a log may be opened at the place of a partition.
    func isFree(_ partition: TopicPartition) -> Bool {
        state.withLock { $0.places[partition] == nil }
    }

    /// Calls `body` when the place of a partition is free: at once, or on a thread of the queue of
    /// syncs.
    func whenFree(_ partition: TopicPartition, _ body: @escaping @Sendable () -> Void) {
        let waits = state.withLock { $0.places[partition]?.append(body) != nil }
        if !waits { body() }
    }

    private func free(_ partition: TopicPartition) {
        for body in state.withLock({ $0.places.removeValue(forKey: partition) ?? [] }) { body() }
    }
}

extension Retirements: Syncable {
    var syncedDisk: (any Disk)? { disk }

    func takeSyncWork() -> SyncWork? {
        let count = state.withLock { state in
            state.syncing = state.unsynced.count
            return state.syncing
        }
        guard count > 0 else { return nil }
        return SyncWork(end: .zero, generation: 0, files: [], directories: [""], of: disk)
    }

    /// Frees the folder names that the sync covered.
    ///
    /// They are freed even if it failed, because the first sync of a new log will meet the same faulty disk.
    func synced(_ result: SyncResult) {
        guard !result.isPostponed else {
            state.withLock { $0.syncs }?.add(self, afterMs: 0)
            return
        }
        let done = state.withLock { state in
            defer { state.unsynced.removeFirst(state.syncing) }
            return Array(state.unsynced.prefix(state.syncing))
        }
        for (partition, name) in done {
            retired.removeLater(name)
            free(partition)
        }
    }
}

extension Replica {
    /// Whether a checkpoint writes to its directory; what it writes later would end up in that of the next log.
    fileprivate var isBeingWritten: Bool { state.withLock { $0.isBeingWritten } }
}
