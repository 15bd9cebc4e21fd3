import ClusterMetadata
import ClusterReplication
import LogEngine
import Syscalls
import Telemetry

/// Removes the records of followers that their leaders do not have.
///
/// The leader finds where the logs diverge (`Replica+Reading`), and the fetcher queues the work in ``FetcherContext``.
/// This type lowers the checkpoints and keeps a copy, and `Replica+Truncation` cuts the log.
final class FollowerTruncation: Sendable {
    private let core: BrokerCore
    private let checkpoints: Checkpoints
    private let cleaner: LogCleaner
    private let elections: ElectionReporter

    init(
        _ core: BrokerCore, checkpoints: Checkpoints, cleaner: LogCleaner,
        elections: ElectionReporter
    ) {
        self.core = core
        self.checkpoints = checkpoints
        self.cleaner = cleaner
        self.elections = elections
    }

    var tasks: [PeriodicTask] {
        [
            PeriodicTask { [self] _ in truncateFollowers() },
            PeriodicTask(everyMs: 1000) { [self] round in
                for directory in core.storage.directories where directory.isOnline {
                    directory.cutRecords.expire(
                        now: round.trustedTime, areNeeded: core.replicasOutOfSync > 0)
                }
            },
        ]
    }

    /// Does the truncations that wait, all with one change of the checkpoints.
    ///
    /// The thread that writes checkpoints calls it, so that none of them is written meanwhile.
    func truncateFollowers() {
        let truncations = core.fetchers.context.takeTruncations().filter { !refuse($0) }
        guard !truncations.isEmpty else { return }
        for each in truncations
        where each.replica.prepareTruncation(at: each.divergence, from: each.position) {
            cleaner.noteTruncation()
        }
        let owesCleanedOffsets = cleaner.isCheckpointDue
        // Without the checkpoints the next start could take what is removed for damage.
        let used = core.replicas.inUse
        let stored = core.storage.directories.filter { directory in
            // Skip hanging disks: a thread that is stuck in a sync would never release the log.
            directory.isOnline && core.storage.disks.health(of: directory).fault != .hanging
                && (!owesCleanedOffsets || cleaner.storeCleanedOffsets(in: directory))
                && checkpoints.store(
                    of: core.storage.share(of: directory, in: used), in: directory)
        }
        for each in truncations {
            let isDone =
                stored.contains { $0 === core.storage.directory(of: each.replica) }
                && truncate(each)
            if isDone {
                each.done()
            } else if each.replica.status.isOnline {
                core.fetchers.context.postpone(each)
            }
        }
    }

    /// Refuses a truncation of committed records, and asks the controller to depose the leader.
    ///
    /// Without `strom.cluster.version` nothing tells whether an unclean election has allowed it.
    ///
    /// - Returns: whether it is refused.
    private func refuse(_ truncation: Truncation) -> Bool {
        let replica = truncation.replica
        guard core.image.usesOwnRecords,
            let refusal = replica.refusal(of: truncation.divergence, from: truncation.position)
        else { return false }
        if core.undecided.withLock({
            $0.note(refusal: refusal.report, of: refusal.leader)
        }) {
            core.brokerLog.log.error(
                "a follower refuses to remove committed records that its leader does not have",
                [
                    "partition": "\(replica.partition)", "leader": "\(refusal.leader)",
                    "from": "\(refusal.records.lowerBound)", "to": "\(refusal.records.upperBound)",
                ])
            elections.answerController()
        }
        return true
    }

    /// Saves the records that a truncation removes, because the high watermark read at startup may be seconds old.
    private func keepCutRecords(of truncation: Truncation) {
        let replica = truncation.replica
        guard let directory = core.storage.directory(of: replica),
            let (view, start) = replica.records(
                cutAt: truncation.divergence, from: truncation.position)
        else { return }
        let folder = directory.cutRecords.keep(
            view, from: start, of: replica.partition,
            now: core.wallTime,
            unless: { core.isStopping })
        core.brokerLog.log.info(
            truncation.divergence.isPurge
                ? "a follower has missed a compaction, and copies its log anew"
                : "a follower removes records that its leader does not have",
            [
                "partition": "\(replica.partition)", "from": "\(start)", "to": "\(view.endOffset)",
                "copy": folder.map { "\(directory.path)/\($0)" } ?? "none",
            ])
    }

    /// - Returns: false if the disk has refused.
    private func truncate(_ truncation: Truncation) -> Bool {
        let replica = truncation.replica
        keepCutRecords(of: truncation)
        // The copy may have been broken off; the next start truncates.
        guard !core.isStopping else { return false }
        do throws(LogError) {
            let lost = try replica.truncate(
                at: truncation.divergence, from: truncation.position,
                now: core.wallTime)
            if let lost {
                core.brokerLog.log.warning(
                    "a follower removed committed records that its leader does not have",
                    [
                        "partition": "\(replica.partition)", "from": "\(lost.lowerBound)",
                        "to": "\(lost.upperBound)",
                    ])
            }
            return true
        } catch {
            core.reopener.noteIfInterrupted(replica)
            core.faults.logFault(of: replica)
            return false
        }
    }
}
