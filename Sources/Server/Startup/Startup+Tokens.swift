import ClusterPeers
import Configuration
import KafkaGateway
import OAuth
import Syscalls
import TLS
import Telemetry

extension Startup {
    /// Begins to read the keys that verify the tokens of OAUTHBEARER.
    ///
    /// A file must have keys. A provider on the web may answer later: until then no client can log in.
    func tokenVerifiers(_ log: Log) throws(Failure) -> TokenVerifiers {
        let verifiers = TokenVerifiers(log: log)
        for (listener, login) in configuration.logins.sorted(by: { $0.key < $1.key }) {
            guard let bearer = login.bearer else { continue }
            guard let keys = bearer.keys else {
                log.warning(
                    "clients can log in as every user, because tokens need no signature",
                    ["listener": listener])
                continue
            }
            let address = keys.address
            if let endpoint = configuration.listeners.first(where: { $0.name == listener }),
                !endpoint.isLoopback, endpoint.security == .saslPlaintext
            {
                log.warning(
                    "everybody on the network can read the tokens of clients, and log in with them",
                    ["listener": listener, "use": "SASL_SSL"])
            }
            do throws(TLSError) {
                try TLSContext.load()
            } catch {
                throw Failure("the listener \(listener) cannot use OAUTHBEARER: \(error.sentence)")
            }
            try check(address, keys.access, of: "sasl.oauthbearer.jwks.endpoint.url")
            if address.scheme == .http, !isLoopback(address.host) {
                log.warning(
                    "the keys that verify tokens are read without encryption",
                    ["address": address.description])
            }
            let problem = verifiers.verifier(of: listener, bearer).firstProblem()
            guard let problem, address.scheme == .file else { continue }
            throw Failure(
                explained(
                    "the keys in \(address.path) cannot be used: \(problem.reason)",
                    about: "sasl.oauthbearer.jwks.endpoint.url"))
        }
        return verifiers
    }

    /// Stops the start if a library or a certificate is missing without which the provider cannot be asked.
    private func check(
        _ address: ResourceAddress, _ access: WebAccess, of setting: String
    ) throws(Failure) {
        do throws(WebError) {
            try WebClient.check(address, access)
        } catch {
            throw Failure(explained("\(setting) cannot be used: \(error.reason)", about: setting))
        }
    }

    private func isLoopback(_ host: String) -> Bool {
        host == "localhost" || IPAddress(host)?.isLoopback ?? false
    }

    /// How this broker logs in to others.
    func peerCredentials(_ log: Log) throws(Failure) -> PeerCredentials {
        let warnings = ClientWarnings(log)
        let brokers = configuration.logins[configuration.brokerListenerName]
        let controllers = configuration.logins[configuration.quorumListenerName]
        var logins = PeerCredentials(brokers: brokers?.own, controllers: controllers?.own) {
            address, reason in
            warnings.warn(
                about: address, now: .now(), "cannot log in to another node",
                ["address": address, "reason": reason])
        }
        let tokens = try self.tokens(from: brokers?.tokens, warnings)
        logins.brokerToken = { tokens?.heldToken(now: .now()) }
        logins.controllerToken = logins.brokerToken
        if controllers?.tokens != brokers?.tokens {
            let tokens = try self.tokens(from: controllers?.tokens, warnings)
            logins.controllerToken = { tokens?.heldToken(now: .now()) }
        }
        return logins
    }

    private func tokens(
        from source: TokenSource?, _ warnings: ClientWarnings
    ) throws(Failure) -> ClientTokens? {
        guard let source else { return nil }
        if case .endpoint(let address, _) = source.origin {
            try check(address, source.access, of: "sasl.oauthbearer.token.endpoint.url")
        }
        let tokens = ClientTokens(source)
        do throws(Errno) {
            try tokens.keepReady { reason in
                warnings.warn(
                    about: "tokens", now: .now(), "there is no token to log in to other nodes",
                    ["reason": reason])
            }
        } catch {
            throw Failure("the broker cannot start: \(error)")
        }
        return tokens
    }
}
