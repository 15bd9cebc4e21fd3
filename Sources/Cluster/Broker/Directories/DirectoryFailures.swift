import ClusterAlerts
import ClusterController
import ClusterMetadata
import ClusterRaft
import ClusterReplication
import Configuration
import LogEngine
import Syscalls
import Telemetry

/// Takes data directories that have failed out of service, and stops the broker if it cannot go on (KIP-112).
final class DirectoryFailures: Sendable {
    private let core: BrokerCore

    init(_ core: BrokerCore) {
        self.core = core
    }

    /// Looks for directories that have failed, and for logs that can be opened again.
    var tasks: [PeriodicTask] {
        [
            PeriodicTask(everyMs: 2000, first: 0) { [self] round in
                findRemovedDirectories(now: round.now)
            },
            PeriodicTask(everyMs: 1000) { [self] round in
                checkDirectories(now: round.now)
                core.reconciler.reopenInterrupted(in: core.image, now: round.wallTime)
            },
        ]
    }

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
}
