import ClusterPeers
package import Configuration
package import Syscalls
package import TLS
import Telemetry

extension Startup {
    /// Reads the certificates of a listener; nil if it does not use TLS.
    func certificates(
        of endpoint: ListenerEndpoint, _ log: Log
    ) throws(Failure) -> ListenerTLS? {
        guard
            let tls = try reading({ () throws(SettingError) in try configuration.tls(of: endpoint) }
            )
        else { return nil }
        let certificates = try read(tls, for: .server)
        warn(about: certificates, tls, endpoint, log)
        return certificates
    }

    /// Fails if the certificates for connections to other nodes are unusable.
    ///
    /// Call it before ``findCluster()``, which would otherwise send its requests without them.
    package func checkPeerCertificates() throws(Failure) {
        guard configuration.quorum.hasOthers(than: configuration.nodeID) else { return }
        _ = try peerSecurity(Logs.silent)
    }

    /// Reads the certificates with which this node connects to others.
    func peerSecurity(_ log: Log) throws(Failure) -> PeerSecurity {
        func certificates(_ listener: String) throws(Failure) -> ListenerTLS? {
            let tls = try reading { () throws(SettingError) in
                try configuration.peerTLS(toListener: listener)
            }
            guard let tls else { return nil }
            return try read(tls, for: .client)
        }
        var security = PeerSecurity(
            quorum: try certificates(configuration.quorumListenerName),
            brokers: configuration.roles.isBroker
                ? try certificates(configuration.brokerListenerName) : certificatesForProbes())
        let next = Lock(Instant(nanoseconds: 0))
        security.failed = { node, reason in
            // Failed connections are retried constantly, so this logs at most one warning in ten seconds.
            let isTold = next.withLock { next in
                guard Instant.now() >= next else { return true }
                next = Instant.now().advanced(byMilliseconds: 10_000)
                return false
            }
            guard !isTold else { return }
            log.warning("cannot connect to another node", ["node": "\(node)", "reason": reason])
        }
        return security
    }

    /// Returns the TLS setup with which a controller-only node connects to brokers; nil if it has no usable one.
    ///
    /// Such a node connects only to ask who runs at an address, so it need not have the brokers' key and trust stores.
    private func certificatesForProbes() -> ListenerTLS? {
        guard let tls = try? configuration.peerTLS(toListener: configuration.brokerListenerName),
            !tls.trusted.isEmpty
        else { return nil }
        return try? ListenerTLS(tls, for: .client)
    }

    private func reading(
        _ body: () throws(SettingError) -> TLSConfiguration?
    ) throws(Failure) -> TLSConfiguration? {
        do {
            return try body()
        } catch {
            throw Failure(given.explained(error))
        }
    }

    private func read(
        _ tls: TLSConfiguration, for side: TLSContext.Side
    ) throws(Failure) -> ListenerTLS {
        do {
            return try ListenerTLS(tls, for: side)
        } catch {
            throw Failure(error, given)
        }
    }

    private func warn(
        about certificates: ListenerTLS, _ tls: TLSConfiguration, _ endpoint: ListenerEndpoint,
        _ log: Log
    ) {
        if case .file(let path) = tls.key?.content, FileSystem.stamp(of: path)?.isPublic ?? false {
            log.warning("every user of this machine can read the private key", ["file": path])
        }
        for entry in certificates.context.unusedKeys {
            log.warning(
                "a key is not used: it has expired, or an earlier one has the same algorithm",
                ["listener": endpoint.name, "entry": entry])
        }
        SecurityWatch.warn(of: certificates.context, at: endpoint.name, log)
    }
}

extension Failure {
    /// Why certificates cannot be used, beginning with the place where their setting was given.
    package init(_ error: TLSError, _ given: GivenSettings) {
        self.init(
            error.setting.map { given.explained(.conflict([$0], error.sentence)) }
                ?? error.sentence,
            advice: error.advice)
    }
}
