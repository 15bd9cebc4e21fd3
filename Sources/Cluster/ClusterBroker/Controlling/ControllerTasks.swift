import ClusterController
import ClusterMetadata
import ClusterRaft
import Configuration
import Syscalls
import Telemetry

/// What the active controller does from time to time.
enum ControllerTasks {
    /// Elects leaders, and gives internal topics their replicas.
    static func forLeaders(_ broker: BrokerCore) -> [PeriodicTask] {
        let replication = broker.configuration.replication
        let unclean = PeriodicTask(everyMs: replication.uncleanElectionIntervalMs) { round in
            guard broker.controller.isActive else { return }
            // A failed write is retried at the next interval, here and in the tasks below.
            try? broker.controller.electMissingLeaders(now: round.wallTime)
        }
        let preferred = PeriodicTask(everyMs: replication.leaderCheckIntervalMs) { round in
            guard broker.controller.isActive else { return }
            try? broker.controller.returnLeaders(now: round.wallTime)
        }
        let growth = PeriodicTask(everyMs: 1000) { round in
            guard broker.controller.isActive, broker.image.brokers.count > 1,
                !broker.image.isMigrating
            else { return }
            let decision = try? broker.controller.replicateInternalTopics(now: round.wallTime)
            for topic in decision?.value ?? [] {
                broker.brokerLog.log.info("an internal topic gets more replicas", ["topic": topic])
            }
        }
        let demotion = PeriodicTask(everyMs: 1000) { round in
            guard broker.controller.isActive, !broker.image.demotedNodes.isEmpty else { return }
            try? broker.controller.replaceDemotedLeaders(now: round.wallTime)
        }
        let holds: PeriodicTask = PeriodicTask(everyMs: 500) { _ in
            guard broker.controller.isActive, broker.controller.hasHoldsToReview else { return }
            broker.reviewHolds()
        }
        return [unclean, growth, demotion, holds] + (replication.returnsLeaders ? [preferred] : [])
    }

    /// Returns the task that raises a retired level of `strom.cluster.version`, and logs what it waits for.
    static func forLevel(_ broker: BrokerCore) -> [PeriodicTask] {
        let logged: Lock<String?> = Lock(nil)
        return [
            PeriodicTask { round in
                guard broker.image.awaitsUpgrade, broker.controller.isActive,
                    let reason = try? broker.controller.replaceRetiredLevel(
                        members: broker.quorum.members, now: round.wallTime),
                    logged.withLock({ exchange(&$0, with: reason) }) != reason
                else { return }
                broker.brokerLog.log.info("\(MetadataImage.awaitedUpgrade)", ["reason": reason])
            }
        ]
    }

    /// Returns the task that opens the topics again whose tables have not got their last records in time.
    static func forClosings(_ broker: BrokerCore) -> [PeriodicTask] {
        let firstSeen = Lock<[Int64: Instant]>([:])
        return [
            PeriodicTask(everyMs: 1000) { round in
                let all = broker.controller.isActive ? broker.image.closings.values.sorted() : []
                let times = firstSeen.withLock { seen in
                    let times = all.map { ($0, seen[$0] ?? round.now) }
                    seen = Dictionary(uniqueKeysWithValues: times)
                    return times
                }
                for (closing, since) in times
                where round.now.milliseconds(since: since) >= Controller.maxClosedMs {
                    try? broker.controller.reopen(after: closing, now: round.wallTime)
                }
            }
        ]
    }

    /// Returns the task that raises the alert of a closed cluster; only the controller has it, so that it is shown once.
    static func forClosure(_ broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask { _ in
                let closure: ClusterClosure? =
                    broker.controller.isActive ? broker.image.closure : nil
                broker.alerts.set(
                    closure?.alert.map { [$0] } ?? [], of: .closedCluster, log: broker.brokerLog.log
                )
            }
        ]
    }

    /// Returns the task that looks after the metadata in the object store.
    static func forArchive(_ broker: BrokerCore) -> [PeriodicTask] {
        guard let uploader = broker.quorum.uploader else { return [] }
        return [PeriodicTask { round in uploader.tend(broker.image, at: round.now, broker.alerts) }]
    }

    /// Returns the task that deletes expired delegation tokens.
    static func forTokens(_ broker: BrokerCore) -> [PeriodicTask] {
        let tokens = broker.configuration.tokens
        guard tokens.secret != nil else { return [] }
        return [
            PeriodicTask(everyMs: tokens.checkIntervalMs) { round in
                guard broker.controller.isActive else { return }
                // What cannot be written now is tried again in the next round.
                try? broker.controller.deleteTokens(now: round.wallTime)
            }
        ]
    }
}

extension BrokerCore {
    /// Whether this node keeps the metadata in the object store, and cannot upload it.
    package var isArchiveRefused: Bool { quorum.uploader?.isRefused == true }
}

extension ClusterClosure {
    /// Nil for a standby, which is as it should be.
    fileprivate var alert: NodeAlert? {
        guard phase != .standby else { return nil }
        let refusal: String = phase == .draining ? "begins no transactions" : "takes no writes"
        let (cause, advice): (String, String) =
            phase == .replaced
            ? (
                "cluster \(peer) has taken over after a failover",
                "Make it the standby: run `strom mirror reuse` again, and follow its advice."
            )
            : (
                "a switch to cluster \(peer) has not ended",
                "If strom mirror switch no longer runs, run it again with the same options, or add --cancel."
            )
        return NodeAlert(
            .closedCluster, subject: peer, problem: "the cluster \(refusal), because \(cause)",
            advice: advice, stopsWrites: true)
    }
}
