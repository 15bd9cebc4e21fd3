import ClusterReplication
import Syscalls
import Telemetry

/// Repairs a follower that has stopped asking for a partition, and tells the operator.
final class NeglectedReplicas: Sendable {
    private let core: BrokerCore
    /// The alerts, each with the time of its last repair.
    private let repairs: Lock<[String: (alert: NodeAlert, time: Instant)]> = Lock([:])

    /// Detection takes two audits, which at this interval is well within the default `replica.lag.time.max.ms`.
    private static let intervalMs: Int64 = 2500
    /// The repair takes no time, so the alert stays for long enough that monitoring sees it.
    private static let alertMs: Int64 = 600_000

    init(_ core: BrokerCore) { self.core = core }

    var tasks: [PeriodicTask] {
        [PeriodicTask(everyMs: Self.intervalMs) { [self] round in repair(at: round.now) }]
    }

    private func repair(at now: Instant) {
        guard core.isClustered else { return }
        let found: [NodeAlert] = core.fetchers.resumeNeglected().map(alert)
        let alerts: [NodeAlert] = repairs.withLock { repairs in
            for alert in found { repairs[alert.subject] = (alert, now) }
            repairs = repairs.filter { now.milliseconds(since: $1.time) < Self.alertMs }
            return repairs.values.map(\.alert)
        }
        core.brokerLog.keepAlerts(alerts, of: .neglectedReplica)
    }

    private func alert(for replica: Replica) -> NodeAlert {
        NodeAlert(
            .neglectedReplica, subject: "\(replica.partition)",
            problem: "node \(core.nodeID) had stopped copying \(replica.partition), "
                + "and has begun again",
            advice: "No record is lost. This is a bug in Strom; please report it with the "
                + "node's log. The alert ends after ten minutes.")
    }
}
