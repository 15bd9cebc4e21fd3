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

    /// Where the controller's requests are a way around the protection of the listeners for clients.
    static func sentences(aboutControllers configuration: BrokerConfiguration) -> [String] {
        func identifies(_ listener: ListenerEndpoint) -> Bool {
            listener.security.requiresLogin
                || (try? configuration.tls(of: listener))?.clientAuthentication == .required
        }
        guard configuration.roles.isController else { return [] }
        let isProtected = configuration.listeners.contains(where: identifies)
        guard configuration.controllerListeners.isEmpty else {
            return configuration.controllerListeners
                .filter { isProtected && !$0.isLoopback && !identifies($0) }
                .map { listener in
                    "the listener \(listener.name) for controllers asks for no login and no certificate: "
                        + "keep clients away from port \(listener.port), or give it SASL_SSL in "
                        + "listener.security.protocol.map"
                }
        }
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
