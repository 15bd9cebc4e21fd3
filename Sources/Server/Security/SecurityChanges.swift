import ClusterBroker
import ClusterMetadata
import ClusterPeers
import Configuration
import GatewayNetwork
import KafkaGateway
import Security
import TLS
import Telemetry

/// Applies changes of the TLS and SASL settings while the broker runs.
///
/// Its ``hooks`` first reject a change that this node could not use, or that would lock it out of the other nodes.
/// Stored changes are then passed to the listeners and peer connections. One that cannot take effect raises an alert.
struct SecurityChanges: Sendable {
    /// What the broker was started with.
    private let started: BrokerConfiguration
    private let certificates: NodeTLS
    private let logins: ChangedCredentials
    private let alerts: NodeAlerts
    private let image: @Sendable () -> MetadataImage
    private let log: Log

    init(_ broker: LocalBroker, _ listeners: [BoundListener], _ peers: PeerSecurity, _ log: Log) {
        let started = broker.configuration
        let alerts = broker.alerts
        var servers: [String: ListenerTLS] = [:]
        for listener in listeners { servers[listener.name] = listener.tls }
        let clients = [
            (started.quorumListenerName, peers.quorum), (started.brokerListenerName, peers.brokers),
        ].compactMap { name, tls in tls.map { (listener: name, tls: $0) } }
        for (name, tls) in servers {
            tls.observe { error in Self.report(error, at: name, alerts, log) }
        }
        for (name, tls) in clients {
            tls.observe { error in Self.report(error, toPeersAt: name, alerts, log) }
        }
        self.started = started
        self.alerts = alerts
        image = { broker.image }
        self.log = log
        certificates = NodeTLS(listeners: servers, peers: clients)
        logins = peers.logins.changed
    }

    var hooks: SecurityHooks {
        var hooks = SecurityHooks()
        hooks.validationError = { validationError(about: $0, hasPeers: $1) }
        hooks.take = { take($0) }
        return hooks
    }

    private func validationError(about wanted: BrokerConfiguration, hasPeers: Bool) -> String? {
        for name in [started.brokerListenerName, started.quorumListenerName] where hasPeers {
            let old = started.logins[name]
            let new = wanted.logins[name]
            if old?.tokens != new?.tokens {
                return "the source of this node's tokens for the listener \(name) changes only "
                    + "with a restart"
            }
            if let problem = wanted.kerberosLockout(at: name, after: started) { return problem }
            if let own = new?.own, own != old?.own, let function = own.mechanism.scram?.function,
                image().credential(of: own.user, own.mechanism)?.isOf(own.password, function)
                    == false
            {
                return
                    "this node would be locked out at the listener \(name) of the other nodes: "
                    + "the user \(own.user) has another password"
            }
            if old?.own != nil, new?.own == nil {
                return
                    "this node would have no credentials for the listener \(name) of the other nodes: "
                    + "its sasl.jaas.config needs the options username and password"
            }
        }
        if let problem = wanted.kerberosProblem { return problem.message }
        do {
            try certificates.check(wanted, hasPeers: hasPeers)
            return nil
        } catch {
            return (error.setting.map { "\($0): " } ?? "") + error.sentence
                + (error.advice.map { ". \($0)" } ?? "")
        }
    }

    private func take(_ layers: BrokerLayers) {
        // The TLS and SASL settings are applied even if other changed settings conflict.
        var wanted = started.withSecurity(of: layers)
        var problem: String?
        do throws(SettingError) {
            wanted = try BrokerConfiguration(layers)
            // Older versions stored settings without this review, so the stored ones are checked again.
            let review = SecurityReview(wanted)
            try review.check(changed: layers.broker)
            try review.checkForAnyNode(layers.cluster)
        } catch {
            problem = error.message
        }
        if wanted.logins != started.logins { OpenListeners.warnOfPasswords(wanted, log) }
        certificates.take(wanted)
        logins.take(
            brokers: wanted.logins[started.brokerListenerName]?.own,
            controllers: wanted.logins[started.quorumListenerName]?.own)
        alerts.set(
            .unusedSetting, subject: "strom config set",
            problem: problem.map {
                "a setting that was changed with strom config set is not in force: \($0)"
            },
            advice: "Correct it, or remove it with strom config delete.", log: log)
    }

    /// Tells the operator whether a listener's new certificates are in force.
    static func report(
        _ error: TLSError?, at listener: String, _ alerts: NodeAlerts, _ log: Log
    ) {
        alerts.set(
            .unusedSetting, subject: listener,
            problem: error.map {
                "the listener \(listener) cannot use its new certificates: \($0.sentence)"
            },
            advice: "Correct the file or the setting. The next connection has it read again.")
        guard let error else { return log.info("read new certificates", ["listener": listener]) }
        log.error(
            "the new certificates cannot be used; the old ones stay",
            ["listener": listener, "reason": error.sentence])
    }

    private static func report(
        _ error: TLSError?, toPeersAt listener: String, _ alerts: NodeAlerts, _ log: Log
    ) {
        let subject = "connections to \(listener)"
        alerts.set(
            .unusedSetting, subject: subject,
            problem: error.map {
                "\(subject) of other nodes cannot use the new certificates: \($0.sentence)"
            },
            advice: "Correct the file or the setting.")
        guard let error else { return }
        log.error(
            "the new certificates cannot be used for connections to other nodes",
            ["listener": listener, "reason": error.sentence])
    }
}
