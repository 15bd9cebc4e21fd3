import ClusterController
import Configuration

extension LocalBroker {
    /// Deletes delegation tokens that count no more.
    static func tokenTasks(_ configuration: BrokerConfiguration) -> [PeriodicTask] {
        guard configuration.tokens.secret != nil else { return [] }
        return [
            PeriodicTask(everyMs: configuration.tokens.checkIntervalMs) { broker, round in
                guard broker.controller.isActive else { return }
                // What cannot be written now is tried again in the next round.
                try? broker.controller.deleteTokens(now: round.wallTime)
            }
        ]
    }
}
