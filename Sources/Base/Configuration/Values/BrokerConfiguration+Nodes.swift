package import Security

/// Which listeners the nodes of a cluster use among themselves, and how they log in there.
extension BrokerConfiguration {
    /// Whether the requests of the metadata quorum, and those for the controller, belong on a listener.
    ///
    /// Without a listener for controllers they go to the one between brokers. If no setting names that, other
    /// nodes may have chosen any.
    package func servesQuorum(on listener: String) -> Bool {
        if controllerListenerNames.contains(listener) || isAtVoterAddress(listener) { return true }
        guard roles.isController ? controllerListeners.isEmpty : controllerListenerNames.isEmpty
        else { return false }
        return listener == interBrokerListenerName ?? listener && takesControllers(listener)
    }

    /// Whether a listener accepts connections made with the security protocol of the controller listener.
    ///
    /// This matters if the settings name a controller listener that this node does not have.
    private func takesControllers(_ listener: String) -> Bool {
        guard let theirs = controllerListenerNames.first.flatMap({ protocols[$0] }),
            let own = protocols[listener]
        else { return true }
        return own.usesTLS == theirs.usesTLS
            && (theirs.requiresAuthentication || !own.requiresAuthentication)
    }

    /// Whether this node expects other nodes at a listener.
    package func isBetweenNodes(_ listener: String) -> Bool {
        listener == brokerListenerName || controllerListenerNames.contains(listener)
            || isAtVoterAddress(listener)
    }

    /// Whether `controller.quorum.voters` sends other nodes to this listener for clients.
    private func isAtVoterAddress(_ listener: String) -> Bool {
        guard let port = quorum.voters[nodeID]?.port else { return false }
        let all =
            controllerListeners + advertisedControllerListeners + listeners
            + (advertisedListeners ?? [])
        return all.first { $0.port == port }?.name == listener
    }

    /// Returns this node's configured login if it matches, so that SCRAM accepts a user that the metadata lacks.
    ///
    /// Nodes must log in to each other before they have any metadata. Only listeners between nodes accept this login.
    package func nodeCredentials(
        of user: String, _ mechanism: SaslMechanism, on listener: String
    ) -> SaslCredentials? {
        guard let own = logins[listener]?.own, own.mechanism == mechanism,
            ExactName(own.user) == ExactName(user), isBetweenNodes(listener)
        else { return nil }
        return own
    }

    /// The setting with which this node logs in to others as this user, and its credentials; nil if there is none.
    package func nodeLogin(as user: String, _ mechanism: SaslMechanism) -> (
        key: String, credentials: SaslCredentials
    )? {
        logins.keys.sorted().lazy.compactMap { listener in
            nodeCredentials(of: user, mechanism, on: listener).map {
                (SaslConfiguration.loginKey(mechanism, of: listener), $0)
            }
        }.first
    }

    /// What this node lacks to log in to others; nil if it lacks nothing.
    package var missingLogin: SettingError? {
        for name in Set([brokerListenerName, quorumListenerName]).sorted() {
            guard let login = logins[name], login.own == nil, let mechanism = login.mechanisms.first
            else { continue }
            guard mechanism != .oauthBearer else {
                let url = "sasl.oauthbearer.token.endpoint.url"
                return .conflict(
                    [url], "brokers log in to each other at the listener \(name), and need \(url)")
            }
            let key = SaslConfiguration.loginKey(mechanism, of: name)
            let options =
                mechanism == .gssapi ? "useKeyTab, keyTab and principal" : "username and password"
            return .conflict(
                [key],
                "\(key) needs the options \(options), because brokers log in to each "
                    + "other at the listener \(name)")
        }
        return nil
    }
}
