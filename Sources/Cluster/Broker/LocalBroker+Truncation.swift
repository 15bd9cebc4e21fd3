import ClusterAlerts
import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// Records that followers remove because their leader does not have them.
extension LocalBroker {
    static var truncationTasks: [PeriodicTask] {
        [
            PeriodicTask { broker, _ in broker.truncateFollowers() },
            PeriodicTask(everyMs: 1000) { broker, round in
                for directory in broker.reconciler.directories where directory.isOnline {
                    directory.cutRecords.expire(
                        now: round.trustedTime, areNeeded: broker.replicasOutOfSync > 0)
                }
            },
        ]
    }

    /// Does the truncations that wait, all with one change of the checkpoints.
    ///
    /// The thread that writes checkpoints calls it, so that none of them is written meanwhile.
    func truncateFollowers() {
        let truncations = reconciler.fetchers.context.takeTruncations().filter { !refuse($0) }
        guard !truncations.isEmpty else { return }
        for each in truncations
        where each.replica.prepareTruncation(at: each.divergence, from: each.position) {
            cleaning.withLock { $0.hasNews = true }
        }
        let owesCleanedOffsets = cleaning.withLock { $0.hasNews }
        // Without the checkpoints the next start could take what is removed for damage.
        let used = replicas.inUse
        let stored = reconciler.directories.filter { directory in
            // The thread that syncs a log on a disk that hangs would never let go of it.
            directory.isOnline && reconciler.disks.health(of: directory).trouble != .hanging
                && (!owesCleanedOffsets || storeCleanedOffsets(in: directory))
                && storeCheckpoints(of: reconciler.share(of: directory, in: used), in: directory)
        }
        for each in truncations {
            let isDone =
                stored.contains { $0 === reconciler.directory(of: each.replica) } && truncate(each)
            if isDone {
                each.done()
            } else if each.replica.status.isOnline {
                reconciler.fetchers.context.postpone(each)
            }
        }
    }

    /// Refuses a truncation of committed records, and has the controller depose the leader.
    ///
    /// Below `strom.cluster.version` 1 nothing tells whether an unclean election has allowed it.
    ///
    /// - Returns: whether it is refused.
    private func refuse(_ truncation: Truncation) -> Bool {
        let replica = truncation.replica
        guard image.clusterVersion >= 1,
            let refusal = replica.refusal(of: truncation.divergence, from: truncation.position)
        else { return false }
        if reconciler.undecided.withLock({ $0.note(refusal: refusal.report, of: refusal.leader) }) {
            brokerLog.log.error(
                "a follower refuses to remove committed records that its leader does not have",
                [
                    "partition": "\(replica.partition)", "leader": "\(refusal.leader)",
                    "from": "\(refusal.records.lowerBound)", "to": "\(refusal.records.upperBound)",
                ])
            answerController()
        }
        return true
    }

    /// Copies what a truncation removes: the high watermark that a start finds may be some seconds old.
    private func keepCutRecords(of truncation: Truncation) {
        let replica = truncation.replica
        guard let directory = reconciler.directory(of: replica),
            let (view, start) = replica.records(
                cutAt: truncation.divergence, from: truncation.position)
        else { return }
        let folder = directory.cutRecords.keep(
            view, from: start, of: replica.partition, now: reconciler.fetchers.context.wallTime,
            unless: { isStopping })
        brokerLog.log.info(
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
        guard !isStopping else { return false }
        do throws(LogError) {
            let lost = try replica.truncate(
                at: truncation.divergence, from: truncation.position,
                now: reconciler.fetchers.context.wallTime)
            if let lost {
                brokerLog.log.warning(
                    "a follower removed committed records that its leader does not have",
                    [
                        "partition": "\(replica.partition)", "from": "\(lost.lowerBound)",
                        "to": "\(lost.upperBound)",
                    ])
            }
            return true
        } catch {
            reconciler.noteIfInterrupted(replica)
            reconciler.faults.logFault(of: replica)
            return false
        }
    }
}
