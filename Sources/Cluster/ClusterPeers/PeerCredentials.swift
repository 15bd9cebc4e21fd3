package import Security

/// How this node logs in to others.
package struct PeerCredentials: Sendable {
    /// At the listener between brokers; nil if it requires no login.
    package var brokers: SaslCredentials?
    /// At the listener of the metadata quorum.
    package var controllers: SaslCredentials?
    /// What takes the place of both while the node runs.
    package let changed = ChangedCredentials()
    /// Returns the token with which to log in by OAUTHBEARER now, without waiting; nil if there is none.
    package var brokerToken: @Sendable () -> String? = { nil }
    /// Returns the token for the listener of the metadata quorum; nil if there is none.
    package var controllerToken: @Sendable () -> String? = { nil }
    /// Is told of a node that this one cannot log in to, and why.
    package var failed: @Sendable (String, String) -> Void

    package init(
        brokers: SaslCredentials? = nil, controllers: SaslCredentials? = nil,
        failed: @escaping @Sendable (String, String) -> Void = { _, _ in }
    ) {
        self.brokers = brokers
        self.controllers = controllers
        self.failed = failed
    }

    /// The login for a connection that is made now; nil if it needs none.
    package func login(for purpose: ConnectionKey.Purpose) -> SaslCredentials? {
        switch purpose {
        case .quorum, .controller, .forwarding, .heartbeats, .incarnation:
            withToken(changed.controllers ?? controllers, controllerToken)
        case .markers, .verification, .decisions, .writtenEnds, .shareState, .shareLag,
            .deadLetters,
            .replication, .liveness, .leaders,
            .groupOffsets, .copies, .schemaChanges,
            .schemaQuestions, .lake, .relay, .derivation, .faults:
            withToken(changed.brokers ?? brokers, brokerToken)
        case .brokerProbe: nil
        }
    }

    private func withToken(_ login: SaslCredentials?, _ token: () -> String?) -> SaslCredentials? {
        guard let login, login.mechanism == .oauthBearer else { return login }
        return SaslCredentials(token: token() ?? "", extensions: login.extensions)
    }
}
