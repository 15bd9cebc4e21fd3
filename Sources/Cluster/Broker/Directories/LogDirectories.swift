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
package import Syscalls
import Telemetry

/// The data directories of a broker: their failures, and which replica is in which (KIP-112, KIP-858).
package final class LogDirectories: Sendable {
    private let core: BrokerCore
    private let mover: DirectoryMover

    init(_ core: BrokerCore, mover: DirectoryMover) {
        self.core = core
        self.mover = mover
    }

    /// Looks for directories that have failed, and for logs that can be opened again.
    var tasks: [PeriodicTask] {
        [
            PeriodicTask(everyMs: 2000, first: 0) { [self] _, round in
                findRemovedDirectories(now: round.now)
            },
            PeriodicTask(everyMs: 1000) { [self] _, round in
                checkDirectories(now: round.now)
                core.reconciler.reopenInterrupted(in: core.image, now: round.wallTime)
            },
        ]
    }

    /// Tells the controller where replicas are.
    var assignmentTasks: [PeriodicTask] {
        [PeriodicTask { [self] _, round in assignReplicas(now: round.wallTime) }]
    }

    // MARK: Failures

    /// Takes a directory out of service if the disk has refused one of its logs.
    ///
    /// The directory of the metadata log is no such case: its other logs go on without the one that has failed, and
    /// without the metadata log the broker stops.
    private func checkDirectories(now: Instant) {
        guard core.reconciler.directories.count > 1 else { return }
        for replica in core.replicas.all {
            guard case .disk(let error)? = replica.failure, !replica.isInterrupted,
                let directory = core.reconciler.directory(of: replica),
                directory !== core.reconciler.directories[0], directory.fail(error, at: now)
            else { continue }
            takeOffline(directory, because: error)
        }
        reportFailures(now: now)
    }

    /// Open files take writes after their directory was removed, and no log would notice.
    private func findRemovedDirectories(now: Instant) {
        for directory in core.reconciler.directories
        where directory.isOnline && directory.findRemoval() {
            if directory === core.reconciler.directories[0] {
                let reason = "The data directory \(directory.path) was removed"
                core.reconciler.failure.withLock { $0 = $0 ?? .storage(reason) }
            } else if directory.fail(.noSuchFile, at: now) {
                takeOffline(directory, because: .noSuchFile)
            }
        }
    }

    private func takeOffline(_ directory: HostedDirectory, because error: Errno) {
        core.brokerLog.log.error(
            "a data directory has failed; its partitions are offline until the broker is started again",
            ["directory": directory.path, "reason": "\(error)"])
        for replica in core.replicas.all where core.reconciler.directory(of: replica) === directory
        {
            replica.fail(.disk(error))
            _ = replica.takeFault()
        }
        core.member.note(offline: directory.id)
    }

    /// Gives up the leaderships in failed directories; heartbeats tell another node's controller.
    private func reportFailures(now: Instant) {
        let failed = core.reconciler.directories.filter { !$0.isOnline }
        guard !failed.isEmpty else { return }
        if core.member.isIdle, core.controller.isActive {
            do throws(ClusterError) {
                _ = try core.controller.takeOffline(
                    failed.map(\.id), of: core.nodeID, epoch: core.epoch, now: core.quorum.wallTime)
                core.member.noteOfflineTold()
            } catch {
                // The next round tries again.
            }
        }
        guard core.reconciler.failure.withLock({ $0 }) == nil else { return }
        if !core.reconciler.directories.contains(where: { $0.takesPartitions && $0.isOnline }) {
            core.reconciler.failure.withLock { $0 = .storage("All data directories have failed") }
        }
        let timeoutMs = core.configuration.logs.directoryFailureTimeoutMs
        let isLate = failed.contains {
            now.milliseconds(since: $0.failure?.since ?? now) > timeoutMs
        }
        if isLate, !core.member.hasToldOffline {
            core.reconciler.failure.withLock {
                $0 = .storage("The controller cannot be told of a failed data directory")
            }
        }
    }

    // MARK: Assignments

    /// Tells the controller in which directories replicas are, where it does not know that.
    func assignReplicas(now: Timestamp) {
        let (node, epoch, image) = (core.nodeID, core.epoch, core.image)
        guard epoch >= 0, !core.reconciler.assignments.withLock({ $0.isEmpty || $0.isUnderWay })
        else {
            return
        }
        let request = core.reconciler.assignments.withLock { assignments in
            assignments.drop(knownBy: image, on: node)
            let request = assignments.request(by: node, epoch: epoch)
            assignments.isUnderWay = request != nil
            return request
        }
        guard let request else { return }
        guard !core.controller.isActive else {
            // What is refused is tried again in the next round.
            _ = try? core.controller.assignReplicas(request, now: now)
            return core.reconciler.assignments.withLock { $0.isUnderWay = false }
        }
        core.member.ask(request, of: core.quorum) { [weak self] _ in
            self?.core.reconciler.assignments.withLock { $0.isUnderWay = false }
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

    /// Keeps room on each disk for the next start; to be called once clients are served.
    package func reserveRoom() {
        for directory in core.reconciler.directories { Reserve(on: directory.files.disk).take() }
    }

    /// The bytes of the file system that holds the data directory; of several the one with the least free space.
    package func diskSpace() throws(Errno) -> (total: Int64, available: Int64) {
        let others = core.reconciler.directories.dropFirst().compactMap {
            try? $0.files.disk.space()
        }
        return others.reduce(try core.reconciler.files.disk.space()) {
            $1.available < $0.available ? $1 : $0
        }
    }

    /// All directories for partitions, in the order of the settings.
    package var statuses: [DirectoryStatus] {
        let replicas = core.replicas.all
        let moves = mover.moves
        let usable = core.reconciler.directories.filter(\.takesPartitions).map { directory in
            DirectoryStatus(
                path: directory.path, isOnline: directory.isOnline,
                space: try? directory.files.disk.space(),
                replicas: core.reconciler.share(of: directory, in: replicas),
                incoming: moves.filter { $0.target === directory }.compactMap { move in
                    move.replica.copyStatus.map { (move.replica, $0.byteCount, $0.lag) }
                })
        }
        let unusable = core.reconciler.unusable.map {
            DirectoryStatus(path: $0, isOnline: false, space: nil, replicas: [], incoming: [])
        }
        let order = core.configuration.dataDirectories
        func place(_ status: DirectoryStatus) -> Int { order.firstIndex(of: status.path) ?? -1 }
        return (usable + unusable).sorted { place($0) < place($1) }
    }
}
