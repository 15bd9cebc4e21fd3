import Security
package import TLS

/// How connections to other nodes are protected: as the listeners to which they lead.
package struct PeerSecurity: Sendable {
    /// The certificates for the listener of the metadata quorum; nil without TLS.
    package var quorum: ListenerTLS?
    /// The certificates for the listener between brokers; nil without TLS.
    package var brokers: ListenerTLS?
    /// How to log in to the nodes.
    package var logins = PeerCredentials()
    /// Is told why no encrypted connection to a node came about.
    package var failed: @Sendable (PeerAddress, String) -> Void = { _, _ in }

    package init(quorum: ListenerTLS? = nil, brokers: ListenerTLS? = nil) {
        self.quorum = quorum
        self.brokers = brokers
    }
}

/// How one connection is protected.
struct ConnectionSecurity {
    let tls: ListenerTLS?
    /// Whether the other side expects TLS and this node has no certificates: it can only see whether somebody listens.
    let lacksTLS: Bool
    /// Whether it ends with its last response, because the other side may be waiting for a login.
    private(set) var isBrief = false
    let failed: @Sendable (PeerAddress, String) -> Void
    /// How to log in; nil if the node requires no login.
    let login: SaslCredentials?
    /// Is told of a node that this one cannot log in to, and why.
    let loginFailed: @Sendable (String, String) -> Void

    init(_ security: PeerSecurity, for purpose: ConnectionKey.Purpose) {
        tls =
            switch purpose {
            case .quorum, .controller, .forwarding, .heartbeats, .incarnation: security.quorum
            case .markers, .verification, .decisions, .writtenEnds, .shareState, .shareLag,
                .deadLetters,
                .replication,
                .liveness, .leaders, .groupOffsets, .copies, .schemaChanges,
                .schemaQuestions, .lake, .relay, .derivation, .faults:
                security.brokers
            case .brokerProbe(let usesTLS): usesTLS ? security.brokers ?? security.quorum : nil
            }
        lacksTLS = purpose == .brokerProbe(usesTLS: true) && tls == nil
        if case .brokerProbe = purpose { isBrief = true }
        failed = security.failed
        login = security.logins.login(for: purpose)
        loginFailed = security.logins.failed
    }
}
