import Configuration
package import Telemetry

/// Reports a node that has become part of a cluster, and cannot log in to the others.
///
/// A broker that is alone needs no credentials, so its settings pass at the start.
enum MissingCredentials {
    static func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [PeriodicTask(everyMs: 1000, first: 0) { _ in report(broker) }]
    }

    static func report(_ broker: BrokerCore) {
        guard broker.isClustered, let alert = broker.missingLogin else {
            broker.alerts.clear(.missingLogin, subject: "\(broker.nodeID)")
            return
        }
        broker.alerts.raise(alert, log: broker.brokerLog.log, isError: true)
    }
}

extension BrokerCore {
    /// Why this node could not log in to other nodes; nil if it could.
    package var missingLogin: NodeAlert? {
        guard configuration.missingLogin != nil else { return nil }
        return settings.configuration(in: image).missingLogin.map { missing in
            NodeAlert(
                .missingLogin, subject: "\(nodeID)",
                problem: "node \(nodeID) cannot log in to other nodes: \(missing.message)",
                advice: "Add that to the settings of node \(nodeID), and restart it.",
                stopsWrites: true)
        }
    }
}
