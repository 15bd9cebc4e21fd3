import Configuration
import Syscalls
import Telemetry

extension LocalBroker {
    /// Looks for silent brokers eight times in a session time, as Kafka does.
    static func sessionChores(_ configuration: BrokerConfiguration) -> [Chore] {
        let interval = max(1, configuration.membership.sessionTimeoutMs / 8)
        return [
            Chore { broker, round in _ = broker.pulse.beat(at: round.now) },
            Chore { broker, round in broker.reviewRefusals(at: round.now) },
            Chore { broker, _ in broker.checkLives(in: broker.image) },
            Chore(everyMs: interval) { broker, round in
                guard broker.image.brokers.keys.contains(where: { $0 != broker.nodeID }) else {
                    return
                }
                // What cannot be written now is tried again in the next round.
                let fenced = try? broker.controller.fenceSilentBrokers(
                    hasPaused: round.hasPaused, at: round.now,
                    now: round.wallTime)
                for id in fenced ?? [] {
                    broker.notices.log.warning(
                        "fenced a broker that sends no heartbeats", ["broker": "\(id)"])
                }
            },
        ]
    }
}
