import ClusterRaft
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import Syscalls

/// What is removed: old records, silent producers, files and directories that nobody needs.
extension LocalBroker {
    static func retentionTasks(_ configuration: BrokerConfiguration) -> [PeriodicTask] {
        let interval = configuration.logs.retentionCheckIntervalMs
        let first = min(configuration.logs.initialTaskDelayMs, interval)
        return [
            PeriodicTask(everyMs: interval, first: first) { broker, round in
                broker.applyRetention(now: round.trustedTime)
            },
            PeriodicTask(everyMs: interval, first: first) { broker, round in
                broker.reportFutureTimestamps(now: round.wallTime)
            },
            PeriodicTask { broker, round in
                let isOwed = broker.upkeep.withLock { upkeep in
                    defer { upkeep.owesRetention = false }
                    return upkeep.owesRetention
                }
                if isOwed { broker.applyRetention(now: round.trustedTime) }
            },
            PeriodicTask(everyMs: configuration.transactions.producerExpirationCheckIntervalMs) {
                broker, round in
                if round.trustsStamps { broker.expireProducers(now: round.trustedTime) }
            },
        ]
    }

    /// The directories of deleted topics go in every round.
    static var removalTasks: [PeriodicTask] {
        [
            PeriodicTask { broker, _ in
                // The checkpoints forget a log before its directory goes: see KnownLogs.
                for directory in broker.reconciler.directories where directory.isOnline {
                    directory.retired.removeDeleted(unless: { broker.isStopping }) {
                        let used = broker.reconciler.share(of: directory, in: broker.replicas.inUse)
                        return broker.storeCheckpoints(of: used, in: directory)
                            && broker.storeCleanedOffsets(in: directory)
                    }
                }
                broker.storeCleanedOffsets()
            }
        ]
    }

    private func applyRetention(now: Timestamp) {
        for replica in replicas.all {
            if isStopping { return }
            if replica.applyRetention(now: now) { upkeep.withLock { $0.owesRetention = true } }
        }
    }

    func removeExpiredFiles(of used: [Replica], now: Timestamp) {
        for replica in used {
            if isStopping { return }
            replica.removeExpiredFiles(now: now, from: replica.files?.disk ?? reconciler.files.disk)
        }
        quorum.log.removeExpiredFiles(now: now)
    }

    /// Reports partitions that retention cannot shorten.
    ///
    /// An hour is what clocks may differ by.
    private func reportFutureTimestamps(now: Timestamp) {
        let limit = Timestamp(rawValue: now.rawValue + RetentionClock.tolerance)
        var kept: [TopicPartition: Timestamp] = [:]
        for replica in replicas.inUse {
            if isStopping { return }
            if let timestamp = replica.timestampKeepingLog(after: limit) {
                kept[replica.partition] = timestamp
            }
        }
        reconciler.faults.keptByTimestamps(kept)
    }

    private func expireProducers(now: Timestamp) {
        let age = configuration(in: image).transactions.producerExpirationMs
        for replica in replicas.all {
            replica.expireProducers(after: age, now: now)
        }
    }
}
