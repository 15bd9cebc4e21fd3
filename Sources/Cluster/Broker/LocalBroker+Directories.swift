import Bytes
import ClusterAlerts
import ClusterController
import ClusterMetadata
import ClusterRaft
package import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// A broker with several data directories (KIP-112, KIP-858).
extension LocalBroker {
    /// Looks for directories that have failed, and for logs that can be opened again.
    static var directoryTasks: [PeriodicTask] {
        [
            PeriodicTask(everyMs: 2000, first: 0) { broker, round in
                broker.findRemovedDirectories(now: round.now)
            },
            PeriodicTask(everyMs: 1000) { broker, round in
                broker.checkDirectories(now: round.now)
                broker.reconciler.reopenInterrupted(in: broker.image, now: round.wallTime)
            },
        ]
    }

    /// Tells the controller where replicas are.
    static var assignmentTasks: [PeriodicTask] {
        [PeriodicTask { broker, round in broker.assignReplicas(now: round.wallTime) }]
    }

    // MARK: Failures

    /// Takes a directory out of service if the disk has refused one of its logs.
    ///
    /// The directory of the metadata log is no such case: its other logs go on without the one that has failed, and
    /// without the metadata log the broker stops.
    private func checkDirectories(now: Instant) {
        guard reconciler.directories.count > 1 else { return }
        for replica in replicas.all {
            guard case .disk(let error)? = replica.failure, !replica.isInterrupted,
                let directory = reconciler.directory(of: replica),
                directory !== reconciler.directories[0], directory.fail(error, at: now)
            else { continue }
            takeOffline(directory, because: error)
        }
        reportFailures(now: now)
    }

    /// Open files take writes after their directory was removed, and no log would notice.
    private func findRemovedDirectories(now: Instant) {
        for directory in reconciler.directories where directory.isOnline && directory.findRemoval()
        {
            if directory === reconciler.directories[0] {
                let reason = "The data directory \(directory.path) was removed"
                reconciler.failure.withLock { $0 = $0 ?? .storage(reason) }
            } else if directory.fail(.noSuchFile, at: now) {
                takeOffline(directory, because: .noSuchFile)
            }
        }
    }

    private func takeOffline(_ directory: HostedDirectory, because error: Errno) {
        brokerLog.log.error(
            "a data directory has failed; its partitions are offline until the broker is started again",
            ["directory": directory.path, "reason": "\(error)"])
        for replica in replicas.all where reconciler.directory(of: replica) === directory {
            replica.fail(.disk(error))
            _ = replica.takeFault()
        }
        member.note(offline: directory.id)
    }

    /// Gives up the leaderships in failed directories; heartbeats tell another node's controller.
    private func reportFailures(now: Instant) {
        let failed = reconciler.directories.filter { !$0.isOnline }
        guard !failed.isEmpty else { return }
        if member.isIdle, controller.isActive {
            do throws(ClusterError) {
                _ = try controller.takeOffline(
                    failed.map(\.id), of: nodeID, epoch: epoch, now: quorum.wallTime)
                member.noteOfflineTold()
            } catch {
                // The next round tries again.
            }
        }
        guard reconciler.failure.withLock({ $0 }) == nil else { return }
        if !reconciler.directories.contains(where: { $0.takesPartitions && $0.isOnline }) {
            reconciler.failure.withLock { $0 = .storage("All data directories have failed") }
        }
        let timeoutMs = configuration.logs.directoryFailureTimeoutMs
        let isLate = failed.contains {
            now.milliseconds(since: $0.failure?.since ?? now) > timeoutMs
        }
        if isLate, !member.hasToldOffline {
            reconciler.failure.withLock {
                $0 = .storage("The controller cannot be told of a failed data directory")
            }
        }
    }

    // MARK: Assignments

    /// Tells the controller in which directories replicas are, where it does not know that.
    func assignReplicas(now: Timestamp) {
        let (node, epoch, image) = (nodeID, epoch, image)
        guard epoch >= 0, !reconciler.assignments.withLock({ $0.isEmpty || $0.isUnderWay }) else {
            return
        }
        let request = reconciler.assignments.withLock { assignments in
            assignments.drop(knownBy: image, on: node)
            let request = assignments.request(by: node, epoch: epoch)
            assignments.isUnderWay = request != nil
            return request
        }
        guard let request else { return }
        guard !controller.isActive else {
            // What is refused is tried again in the next round.
            _ = try? controller.assignReplicas(request, now: now)
            return reconciler.assignments.withLock { $0.isUnderWay = false }
        }
        member.ask(request, of: quorum) { [weak self] _ in
            self?.reconciler.assignments.withLock { $0.isUnderWay = false }
        }
    }

    // MARK: What clients are told

    /// A data directory as clients see it.
    package struct DirectoryStatus: Sendable {
        package let path: String
        package let isOnline: Bool
        /// The bytes of its file system; nil if they are not known.
        package let space: (total: Int64, available: Int64)?
        package let replicas: [Replica]
        /// Those that move to it from another directory, the bytes that are copied, and the records that are not.
        package let incoming: [(replica: Replica, byteCount: Int64, lag: Int64)]
    }

    /// All directories for partitions, in the order of the settings.
    package var directories: [DirectoryStatus] {
        let replicas = replicas.all
        let moves = moving.withLock { $0.all }
        let usable = reconciler.directories.filter(\.takesPartitions).map { directory in
            DirectoryStatus(
                path: directory.path, isOnline: directory.isOnline,
                space: try? directory.files.disk.space(),
                replicas: reconciler.share(of: directory, in: replicas),
                incoming: moves.filter { $0.target === directory }.compactMap { move in
                    move.replica.copyStatus.map { (move.replica, $0.byteCount, $0.lag) }
                })
        }
        let unusable = reconciler.unusable.map {
            DirectoryStatus(path: $0, isOnline: false, space: nil, replicas: [], incoming: [])
        }
        let order = configuration.dataDirectories
        func place(_ status: DirectoryStatus) -> Int { order.firstIndex(of: status.path) ?? -1 }
        return (usable + unusable).sorted { place($0) < place($1) }
    }
}
