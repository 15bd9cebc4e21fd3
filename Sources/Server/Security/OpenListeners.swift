import Configuration
import Security
import Telemetry

/// Finds listeners that let more through than the operator may think, and says how to close them.
enum OpenListeners {
    static func warn(_ configuration: BrokerConfiguration, _ log: Log) {
        warnOfPasswords(configuration, log)
        for sentence in sentences(aboutControllers: configuration) { log.warning(sentence) }
        let open = configuration.listeners.first { !$0.isLoopback && $0.security == .plaintext }
        guard let open else { return }
        log.warning(
            "everybody who can connect can read and change everything; two commands require a login",
            [
                "listener": open.name, "first": "strom user add NAME",
                "then":
                    "strom serve --override listeners=SASL_PLAINTEXT://\(open.host):\(open.port)",
            ])
    }

    static func warnOfPasswords(_ configuration: BrokerConfiguration, _ log: Log) {
        for listener in configuration.listeners + configuration.controllerListeners
        where !listener.isLoopback && listener.security == .saslPlaintext
            && configuration.logins[listener.name]?.mechanisms.contains(.plain) == true
        {
            log.warning(
                "everybody on the network can read the passwords of PLAIN; use SASL_SSL or SCRAM",
                ["listener": listener.name])
        }
    }

    /// The listeners for controllers that other machines reach, and that are protected less than one for clients.
    static func alerts(aboutControllers configuration: BrokerConfiguration) -> [NodeAlert] {
        guard configuration.roles.isController else { return [] }
        let isProtected = configuration.listeners.contains { identifies($0, configuration) }
        let isEncrypted = configuration.listeners.contains { $0.security.usesTLS }
        return configuration.controllerListeners.filter { !$0.isLoopback }.compactMap { listener in
            let lack: String
            if isProtected, !identifies(listener, configuration) {
                lack = "asks for no credentials and no certificate"
            } else if isEncrypted, !listener.security.usesTLS {
                lack = "is not encrypted"
            } else {
                return nil
            }
            return NodeAlert(
                .openControllers, subject: listener.name,
                problem: "the listener \(listener.name) for controllers \(lack)",
                advice: "It gives away the metadata with its secrets. Keep clients away from port "
                    + "\(listener.port), or give it SASL_SSL in listener.security.protocol.map.")
        }
    }

    private static func identifies(
        _ listener: ListenerEndpoint, _ configuration: BrokerConfiguration
    ) -> Bool {
        listener.security.requiresAuthentication
            || (try? configuration.tls(of: listener))?.clientAuthentication == .required
    }

    /// Returns warnings for listeners on which controller requests bypass the protection of the client listeners.
    ///
    /// It also warns if no listener serves the quorum.
    static func sentences(aboutControllers configuration: BrokerConfiguration) -> [String] {
        guard configuration.roles.isController, configuration.controllerListeners.isEmpty else {
            return alerts(aboutControllers: configuration).map { "\($0.problem). \($0.advice)" }
        }
        let isProtected = configuration.listeners.contains { identifies($0, configuration) }
        let serving = configuration.listeners.map(\.name).filter(configuration.servesQuorum)
        if serving.isEmpty {
            return [
                "no other node can join: this one does not listen on \(configuration.quorumListenerName) "
                    + "of controller.listener.names, and its listener for brokers has another protocol"
            ]
        }
        guard isProtected, serving.count > 1 else { return [] }
        return [
            "the listeners \(serving.joined(separator: ", ")) all answer the controller's requests; "
                + "inter.broker.listener.name keeps those to one"
        ]
    }
}
