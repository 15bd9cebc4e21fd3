import Bytes
import ClusterReplication
import LogEngine
import Syscalls
import Telemetry

/// The runtime state of one data directory of this broker (KIP-112).
///
/// Open files, checkpoints and pending deletions are kept per directory, so that one disk can fail while the others
/// keep working. A directory that has failed stays offline until the broker restarts.
final class HostedDirectory: Sendable {
    /// The path as the settings have it.
    let path: String
    /// Whether it can have partitions; otherwise it has only the metadata log.
    let takesPartitions: Bool
    let files: OpenFiles
    let retired: RetiredDirectories
    let retirements: Retirements
    let copies: MarkedCopies
    let cutRecords: CutRecords
    /// What its checkpoints said when the broker was started.
    let known: Lock<KnownLogs>
    /// What the checkpoints on the disk hold; nil if that is not known.
    let checkpoints = Lock<StoredCheckpoints?>(nil)
    let starts = Lock(StartsCheckpoint())
    private let state: Lock<State>

    private struct State {
        var id: Uuid
        /// The ids that it had before.
        var formerIDs: [Uuid]
        var replicaCount = 0
        var isCordoned: Bool = false
        /// Whether ``findRemoval()`` has seen `meta.properties`.
        var wasSeen = false
        var failure: (error: Errno, since: Instant)?
    }

    init(
        _ environment: LogDirectoryInfo, takesPartitions: Bool, openFiles: Int,
        within descriptors: DescriptorLimit, smallTail: Int,
        journal: Journal, brokerLog: BrokerLog
    ) throws(Errno) {
        path = environment.path
        self.takesPartitions = takesPartitions
        files = OpenFiles(
            on: environment.disk, limit: openFiles, within: descriptors, smallTail: smallTail,
            journal: journal)
        retired = RetiredDirectories(on: environment.disk, brokerLog: brokerLog)
        retirements = Retirements(on: environment.disk, retired)
        copies = MarkedCopies(on: environment.disk, retired)
        cutRecords = CutRecords(on: environment.disk)
        known = Lock(try KnownLogs(isClean: environment.wasStoppedClean, from: environment.disk))
        state = Lock(State(id: environment.id, formerIDs: environment.formerIDs))
    }

    /// The id in `meta.properties`.
    var id: Uuid { state.withLock { $0.id } }

    /// Gives the directory another id; the metadata may still name it by the old one.
    func rename(to id: Uuid) {
        state.withLock { state in
            guard state.id != id else { return }
            state.formerIDs.append(state.id)
            state.id = id
        }
    }

    /// Whether `id` is the current id of this directory or a former one.
    func isCalled(_ id: Uuid) -> Bool {
        state.withLock { $0.id == id || $0.formerIDs.contains(id) }
    }

    /// How many replicas are in it.
    var replicaCount: Int { state.withLock { $0.replicaCount } }

    func count(_ change: Int) { state.withLock { $0.replicaCount += change } }

    /// Whether it gets no new replicas (KIP-1066).
    var isCordoned: Bool {
        get { state.withLock { $0.isCordoned } }
        set { state.withLock { $0.isCordoned = newValue } }
    }

    /// Frees the partition's folder name if an unadopted copy, or the log of another topic with that name, occupies it.
    func clearPlace(for partition: TopicPartition, of topic: Uuid) throws(Errno) {
        guard retirements.isFree(partition) else { throw .inProgress }
        try copies.discard(partition)
        guard try retired.setAside(partition, unlessOf: topic) else { return }
        known.withLock { $0.forget(partition) }
    }

    // MARK: Failure

    /// Why it cannot be used, if so.
    var failure: (error: Errno, since: Instant)? { state.withLock { $0.failure } }

    var isOnline: Bool { failure == nil }

    /// Whether `meta.properties` has disappeared since an earlier call saw it.
    func findRemoval() -> Bool {
        do throws(Errno) {
            _ = try files.disk.open(MetaProperties.fileName, .read)
            state.withLock { $0.wasSeen = true }
            return false
        } catch {
            return error == .noSuchFile && state.withLock { $0.wasSeen }
        }
    }

    /// Notes that it cannot be used any more.
    ///
    /// - Returns: whether this is new.
    func fail(_ error: Errno, at now: Instant) -> Bool {
        state.withLock { state in
            guard state.failure == nil else { return false }
            state.failure = (error, now)
            return true
        }
    }
}
