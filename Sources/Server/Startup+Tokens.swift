import Cluster
import Configuration
import KafkaClient
import KafkaGateway
import OAuth
import Security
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
            guard let address = bearer.keys?.address else {
                log.warning(
                    "clients can log in as every user, because tokens need no signature",
                    ["listener": listener])
                continue
            }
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
                throw Failure(error, given)
            }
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

    private func isLoopback(_ host: String) -> Bool {
        host == "localhost" || IPAddress(host)?.isLoopback ?? false
    }

    /// How this broker logs in to others.
    func peerLogins(_ log: Log) throws(Failure) -> PeerLogins {
        let warnings = ClientWarnings(log)
        let brokers = configuration.logins[configuration.brokerListenerName]
        let controllers = configuration.logins[configuration.quorumListenerName]
        var logins = PeerLogins(brokers: brokers?.own, controllers: controllers?.own) {
            address, reason in
            warnings.warn(
                about: address, now: .now(), "cannot log in to another node",
                ["address": address, "reason": reason])
        }
        let tokens = try Self.tokens(from: brokers?.tokens, warnings)
        logins.brokerToken = { tokens?.heldToken(now: .now()) }
        logins.controllerToken = logins.brokerToken
        if controllers?.tokens != brokers?.tokens {
            let tokens = try Self.tokens(from: controllers?.tokens, warnings)
            logins.controllerToken = { tokens?.heldToken(now: .now()) }
        }
        return logins
    }

    private static func tokens(
        from source: TokenSource?, _ warnings: ClientWarnings
    ) throws(Failure) -> ClientTokens? {
        guard let source else { return nil }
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
