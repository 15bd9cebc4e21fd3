import ClusterAlerts
import ClusterController
import ClusterMetadata
import Configuration
import Syscalls
import Telemetry

extension LocalBroker {
    /// Looks for silent brokers eight times in a session time, as Kafka does.
    static func sessionTasks(_ configuration: BrokerConfiguration) -> [PeriodicTask] {
        let interval = max(1, configuration.membership.sessionTimeoutMs / 8)
        return [
            PeriodicTask { broker, round in _ = broker.pauseDetector.check(at: round.now) },
            PeriodicTask { broker, round in broker.reviewRefusals(at: round.now) },
            PeriodicTask { broker, _ in broker.probeBrokers(in: broker.image) },
            PeriodicTask(everyMs: interval) { broker, round in
                guard broker.image.brokers.keys.contains(where: { $0 != broker.nodeID }) else {
                    return
                }
                // What cannot be written now is tried again in the next round.
                let fenced = try? broker.controller.fenceSilentBrokers(
                    hasPaused: round.hasPaused, at: round.now,
                    now: round.wallTime)
                for id in fenced ?? [] {
                    broker.brokerLog.log.warning(
                        "fenced a broker that sends no heartbeats", ["broker": "\(id)"])
                }
            },
        ]
    }
}
