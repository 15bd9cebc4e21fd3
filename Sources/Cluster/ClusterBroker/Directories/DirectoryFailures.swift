import ClusterController
import ClusterMetadata
import ClusterRaft
import ClusterReplication
import Configuration
import LogEngine
import Syscalls
import Telemetry

/// Takes failed data directories out of service (KIP-112).
///
/// The replicas in a failed directory go offline, and the controller is told so that it can move their leaderships. The
/// broker stops if the metadata directory is removed, if no directory for partitions is left, or if the controller
/// cannot be told in time.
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
                core.reopener.reopenInterrupted(in: core.image, now: round.wallTime)
            },
        ]
    }

    /// Takes a directory out of service if one of its logs has failed with a disk error.
    ///
    /// The directory of the metadata log is exempt, because the broker cannot run without it. In that directory, only
    /// the failed log goes offline.
    private func checkDirectories(now: Instant) {
        guard core.storage.directories.count > 1 else { return }
        for replica in core.replicas.all {
            guard case .disk(let error)? = replica.failure, !replica.isInterrupted,
                let directory = core.storage.directory(of: replica),
                directory !== core.storage.directories[0], directory.fail(error, at: now)
            else { continue }
            takeOffline(directory, because: error)
        }
        reportFailures(now: now)
    }

    /// Detects removed directories; writes to their open files still succeed, so no log would report an error.
    private func findRemovedDirectories(now: Instant) {
        for directory in core.storage.directories
        where directory.isOnline && directory.findRemoval() {
            if directory === core.storage.directories[0] {
                let reason = "The data directory \(directory.path) was removed"
                core.storage.failure.withLock { $0 = $0 ?? .storage(reason) }
            } else if directory.fail(.noSuchFile, at: now) {
                takeOffline(directory, because: .noSuchFile)
            }
        }
    }

    private func takeOffline(_ directory: HostedDirectory, because error: Errno) {
        core.brokerLog.log.error(
            "a data directory has failed; its partitions are offline until the broker is started again",
            ["directory": directory.path, "reason": "\(error)"])
        for replica in core.replicas.all where core.storage.directory(of: replica) === directory {
            replica.fail(.disk(error))
            _ = replica.takeFault()
        }
        core.member.note(offline: directory.id)
    }

    /// Reports failed directories to the controller, and stops the broker if it cannot continue.
    ///
    /// A broker that runs alone calls its own controller here. In a cluster, the heartbeats carry the report.
    private func reportFailures(now: Instant) {
        let failed = core.storage.directories.filter { !$0.isOnline }
        guard !failed.isEmpty else { return }
        if core.member.isIdle, core.controller.isActive {
            do throws(ClusterError) {
                _ = try core.controller.takeOffline(
                    failed.map(\.id), of: core.nodeID, epoch: core.epoch, now: core.quorum.wallTime)
                core.member.noteOfflineReported()
            } catch {
                // The next round tries again.
            }
        }
        guard core.storage.failure.withLock({ $0 }) == nil else { return }
        if !core.storage.directories.contains(where: { $0.takesPartitions && $0.isOnline }) {
            core.storage.failure.withLock { $0 = .storage("All data directories have failed") }
        }
        let timeoutMs = core.configuration.logs.directoryFailureTimeoutMs
        let isLate = failed.contains {
            now.milliseconds(since: $0.failure?.since ?? now) > timeoutMs
        }
        if isLate, !core.member.hasReportedOffline {
            core.storage.failure.withLock {
                $0 = .storage("The controller cannot be told of a failed data directory")
            }
        }
    }
}
