package import Bytes
import ClusterController
import ClusterMetadata
import ClusterRaft
import ClusterReplication
import Configuration
import LogEngine
import Syscalls
import Telemetry

/// Knows which data directories and logs of this node cannot store records, and tells the operator.
///
/// Only ``probe(at:)`` calls a disk, and only ``checkReplicas(_:in:at:)`` takes the locks of replicas. So heartbeats get
/// their report whatever hangs.
final class DiskWatch: Sendable {
    private let directories: [HostedDirectory]
    private let brokerLog: BrokerLog
    private let state: Lock<[Watched]>
    private let failedReplicas = Lock<Set<PartitionKey>>([])
    private let metadataRefusal = Lock<Instant?>(nil)
    fileprivate let unindexedTopics: Lock<Set<Uuid>> = Lock([])

    /// What is known of a directory.
    private struct Watched {
        var health = DirectoryHealth()
        /// What has to pass before it counts as having room.
        var probe: DiskProbe?
        /// The first of its logs that the disk has refused with an error.
        var failedLog: TopicPartition?
        var told: DiskFault?
    }

    /// The directory with the metadata log comes first.
    init(_ directories: [HostedDirectory], brokerLog: BrokerLog) {
        self.directories = directories
        self.brokerLog = brokerLog
        state = Lock(directories.map { _ in Watched() })
    }

    // MARK: What is known

    /// The health of a directory.
    func health(of directory: HostedDirectory) -> DirectoryHealth {
        let number = directories.firstIndex { $0 === directory } ?? 0
        return state.withLock { $0[number].health }
    }

    /// Why the directory with the metadata log cannot store records; nil if it can.
    var metadataFault: DiskFault? { state.withLock { $0[0].health.fault } }

    /// Whether any directory hangs.
    var isHanging: Bool { state.withLock { $0.contains { $0.health.fault == .hanging } } }

    /// The path of each directory, and its fault.
    var faults: [(path: String, fault: DiskFault?)] {
        zip(directories, state.withLock { $0 }).map { directory, watched in
            let hasFailed = !directory.isOnline || watched.failedLog != nil
            return (directory.path, watched.health.fault ?? (hasFailed ? .failed : nil))
        }
    }

    /// Looks at the pending calls, and returns the health of each directory.
    @discardableResult
    func observe(at now: Instant) -> [DirectoryHealth] {
        let calls = directories.map(\.files.disk.calls)
        return state.withLock { watched in
            for number in watched.indices { watched[number].health.observe(calls[number], at: now) }
            return watched.map(\.health)
        }
    }

    /// Looks at the pending calls, and returns what the controller is to know.
    ///
    /// A broker that cannot learn of changes can serve no partition, in whichever directory: `isCutOff` says so,
    /// and so does a metadata log that hangs.
    func report(at now: Instant, isCutOff: Bool) -> DiskReport {
        let healths = observe(at: now)
        var report = DiskReport(failedReplicas: failedReplicas.withLock { $0 })
        report.unindexedTopics = unindexedTopics.withLock { $0 }
        report.isMetadataDoubtful = healths[0].fault != nil || healths[0].isDoubtful(at: now)
        for (directory, health) in zip(directories, healths) where directory.takesPartitions {
            if health.fault != nil || healths[0].fault == .hanging || isCutOff {
                report.unwritable.insert(directory.id)
            } else if health.isDoubtful(at: now) || healths[0].isDoubtful(at: now) {
                report.doubtful.insert(directory.id)
            }
        }
        return report
    }

    // MARK: Finding out

    /// Looks for replicas that have found no room, or are out of service.
    func checkReplicas(_ replicas: [Replica], in storage: NodeStorage, at now: Instant) {
        var failed: Set<PartitionKey> = []
        var failedLogs = [TopicPartition?](repeating: nil, count: directories.count)
        for replica in replicas {
            let (wasRefused, failure) = replica.takeDiskEvents()
            guard wasRefused || failure != nil, failure != .disk(.inProgress) else { continue }
            let directory = storage.directory(of: replica)
            // The controller knows of directories that are missing or offline.
            guard let number = directories.firstIndex(where: { $0 === directory && $0.isOnline })
            else { continue }
            if wasRefused {
                let largest = replica.configuration.maxMessageBytes
                noteFull(number, DiskProbe(of: replica.partition, maxBatchBytes: largest), at: now)
            }
            guard let failure else { continue }
            failed.insert(PartitionKey(replica))
            if case .disk = failure, !failure.isShortage, failedLogs[number] == nil {
                failedLogs[number] = replica.partition
            }
        }
        failedReplicas.withLock { [failed] in $0 = failed }
        state.withLock { [failedLogs] watched in
            for number in watched.indices { watched[number].failedLog = failedLogs[number] }
        }
    }

    /// Notes that the metadata log has found no room; once for each time, since only its next record ends that.
    func noteFullMetadataLog(since: Instant, at now: Instant) {
        let known = metadataRefusal.withLock { known in
            defer { known = since }
            return known
        }
        guard known != since else { return }
        noteFull(0, DiskProbe(of: MetadataLog.partition), at: now)
    }

    private func noteFull(_ number: Int, _ probe: DiskProbe, at now: Instant) {
        state.withLock { watched in
            watched[number].health.note(isFull: true, at: now)
            if probe.byteCount > watched[number].probe?.byteCount ?? 0 {
                watched[number].probe = probe
            }
        }
    }

    /// Finds out whether full directories have room again; the caller waits for their disks.
    func probe(at now: Instant) {
        for (number, watched) in state.withLock({ $0 }).enumerated() {
            guard watched.health.fault == .full,
                watched.probe?.passes(on: directories[number].files.disk) == true
            else { continue }
            state.withLock { watched in
                watched[number].health.note(isFull: false, at: now)
                watched[number].probe = nil
            }
        }
    }

    // MARK: The operator

    /// Raises and clears the alerts, and logs what has changed.
    func logFaults(stopsWrites: (DiskFault, HostedDirectory) -> Bool) {
        for (number, (_, fault)) in faults.enumerated() {
            let (before, failedLog) = state.withLock { watched in
                defer { watched[number].told = fault }
                return (watched[number].told, watched[number].failedLog)
            }
            let directory = directories[number]
            if fault != before { brokerLog.tell(fault, after: before, of: directory) }
            guard let fault else { continue }
            brokerLog.alert(
                fault, of: directory, failedLog: failedLog,
                stopsWrites: stopsWrites(fault, directory))
        }
    }
}

extension BrokerCore {
    /// Tells the controller of the topics whose index is unfinished here, so that elections prefer other brokers.
    package func report(unindexedTopics topics: Set<Uuid>) {
        storage.disks.unindexedTopics.withLock { $0 = topics }
    }
}

extension Replica {
    /// Whether a write has found no room since the last call, and why the log is out of service.
    fileprivate func takeDiskEvents() -> (wasRefused: Bool, failure: LogError?) {
        state.withLock { state in
            defer { state.wasRefused = false }
            return (state.wasRefused, state.service.failure)
        }
    }
}
