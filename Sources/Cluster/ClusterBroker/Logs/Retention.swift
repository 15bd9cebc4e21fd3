import ClusterReplication
import Configuration
import LogEngine
import Syscalls

/// The periodic tasks that delete old segments, expire idle producers, and remove the folders of deleted topics.
///
/// Deletion and expiry use the time of ``TrustedClock`` instead of the raw wall clock, which can jump. They
/// wait for the latest settings (``MetadataGate``), except in a full directory: a node that has no room for metadata
/// would never get them. Without a controller, they go on before a disk or the memory is full.
final class Retention: Sendable {
    private let core: BrokerCore
    private let checkpoints: Checkpoints
    private let cleaner: LogCleaner
    /// Whether the next round is to apply retention.
    private let isDue = Lock(false)
    private let gate: MetadataGate = MetadataGate()

    init(_ core: BrokerCore, checkpoints: Checkpoints, cleaner: LogCleaner) {
        self.core = core
        self.checkpoints = checkpoints
        self.cleaner = cleaner
    }

    var tasks: [PeriodicTask] {
        let interval = core.configuration.logs.retentionCheckIntervalMs
        let first = min(core.configuration.logs.initialTaskDelayMs, interval)
        let expiryMs: Int64 = core.configuration.transactions.producerExpirationCheckIntervalMs
        return [
            PeriodicTask(everyMs: interval, first: first) { [self] _ in applySoon() },
            PeriodicTask { [self] round in
                guard isDue.withLock({ $0 }), let round = gate.pass(round, on: core) else { return }
                isDue.withLock { $0 = false }
                applyRetention(to: core.replicas.all, now: round.trustedTime)
            },
            PeriodicTask(everyMs: 1000) { [self] round in
                guard isDue.withLock({ $0 }) else { return }
                applyRetention(
                    to: core.replicasInFullDirectories + core.replicasShortOfRoom,
                    now: round.trustedTime)
            },
            PeriodicTask(everyMs: interval, first: first) { [self] round in
                reportFutureTimestamps(now: round.wallTime)
            },
            PeriodicTask { [self] round in cleaner.advanceRequests(now: round.trustedTime) },
            PeriodicTask(everyMs: expiryMs) { [self] round in
                if core.hasLostController { expireProducers(in: round) }
            },
        ] + PeriodicTask.withLatestSettings(of: core, everyMs: expiryMs, expireProducers)
            + quickTasks
    }

    /// With `--testing`, topics with short limits need not wait for the usual checks.
    ///
    /// The other topics do wait, because tests write records with fixed old timestamps, and expect to read them.
    private var quickTasks: [PeriodicTask] {
        guard let interval = core.configuration.logs.quickCheckIntervalMs else { return [] }
        return PeriodicTask.withLatestSettings(of: core, everyMs: interval) { [self] in
            core.replicas.all.lazy.map(\.configuration).contains {
                $0.hasShortRetention || $0.hasShortSegments
            }
        } _: { [self] round in
            let all: [Replica] = core.replicas.all
            for replica in all where replica.configuration.hasShortRetention && !core.isStopping {
                _ = replica.applyRetention(now: round.trustedTime)
            }
            let compacted: [Replica] = all.filter {
                $0.configuration.isCompacted && $0.configuration.hasShortSegments
            }
            for replica in compacted where !core.isStopping {
                _ = try? replica.withLog { log throws(LogError) in
                    if log.isActiveOverdue(now: round.trustedTime) { try log.roll() }
                }
                // Compaction ends at the recovery point.
                replica.checkpoint()
            }
            cleaner.wake(for: compacted, now: round.trustedTime)
        }
    }

    /// Removes the folders of deleted topics in every round.
    var removalTasks: [PeriodicTask] {
        [
            PeriodicTask { [self] _ in
                // A log's checkpoint rows are removed before its folder is: see KnownLogs.
                for directory in core.storage.directories where directory.isOnline {
                    directory.retired.removeDeleted(unless: { core.isStopping }) {
                        let used = core.storage.share(of: directory, in: core.replicas.inUse)
                        return checkpoints.store(of: used, in: directory)
                            && cleaner.storeCleanedOffsets(in: directory)
                    }
                }
                cleaner.storeCleanedOffsets()
            }
        ]
    }

    /// Makes the next round apply retention.
    func applySoon() { isDue.withLock { $0 = true } }

    private func applyRetention(to replicas: [Replica], now: Timestamp) {
        for replica in replicas {
            if core.isStopping { return }
            if replica.applyRetention(now: now) { applySoon() }
        }
    }

    /// Reports partitions in which a timestamp in the future keeps retention from deleting segments.
    ///
    /// Timestamps up to an hour ahead are tolerated as clock skew.
    private func reportFutureTimestamps(now: Timestamp) {
        let limit = Timestamp(rawValue: now.rawValue + RetentionClock.tolerance)
        var kept: [TopicPartition: Timestamp] = [:]
        for replica in core.replicas.inUse {
            if core.isStopping { return }
            if let timestamp = replica.timestampKeepingLog(after: limit) {
                kept[replica.partition] = timestamp
            }
        }
        core.faults.keptByTimestamps(kept)
    }

    private func expireProducers(in round: SchedulerRound) {
        guard round.trustsStamps else { return }
        let age = core.settings.configuration(in: core.image).transactions.producerExpirationMs
        for replica in core.replicas.all {
            replica.expireProducers(after: age, now: round.trustedTime)
        }
    }
}
