import ClusterAlerts
import ClusterController
import ClusterMetadata
import Configuration
import KafkaProtocol
import Telemetry

/// What the active controller does for the partitions from time to time.
extension LocalBroker {
    static func leaderTasks(_ configuration: BrokerConfiguration) -> [PeriodicTask] {
        let replication = configuration.replication
        let unclean = PeriodicTask(everyMs: replication.uncleanElectionIntervalMs) {
            broker, round in
            guard broker.controller.isActive else { return }
            // What cannot be written now is tried again the next time; so it is below.
            try? broker.controller.electMissingLeaders(now: round.wallTime)
        }
        let preferred = PeriodicTask(everyMs: replication.leaderCheckIntervalMs) { broker, round in
            guard broker.controller.isActive else { return }
            try? broker.controller.returnLeaders(now: round.wallTime)
        }
        let growth = PeriodicTask(everyMs: 1000) { broker, round in
            guard broker.controller.isActive, broker.image.brokers.count > 1 else { return }
            let decision = try? broker.controller.replicateInternalTopics(now: round.wallTime)
            for topic in decision?.value ?? [] {
                broker.brokerLog.log.info("an internal topic gets more replicas", ["topic": topic])
            }
        }
        return [unclean, growth] + (replication.returnsLeaders ? [preferred] : [])
    }
}
