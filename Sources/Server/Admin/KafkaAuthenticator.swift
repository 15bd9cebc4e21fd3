import ClusterBroker
import ClusterMetadata
import Configuration
import GatewayNetwork
import KafkaGateway
import OAuth
import Security
import Syscalls
import TLS
import Telemetry

/// Authenticates HTTP requests with the users, identity providers and trust stores of the Kafka listeners.
///
/// Basic credentials are checked against the PLAIN and SCRAM users. A bearer token is either a ``SessionToken`` or an
/// OAUTHBEARER token. A client certificate is mapped to a principal as on its Kafka listener.
struct KafkaAuthenticator: Sendable {
    let broker: LocalBroker
    let log: Log
    private let listeners: [BoundListener]
    let tokens: TokenVerifiers

    init(_ broker: LocalBroker, _ listeners: [BoundListener], _ tokens: TokenVerifiers, _ log: Log)
    {
        self.broker = broker
        self.listeners = listeners
        self.tokens = tokens
        self.log = log
    }

    /// Authenticates an `Authorization` header and a certificate chain; this is slow, as it hashes and may read files.
    ///
    /// If any method accepts passwords or tokens, a wrong header is refused even with a valid certificate.
    func check(
        _ authorization: String, _ certificates: [UInt8], by methods: [AuthenticationRules.Method]
    ) throws(SaslRefusal) -> AuthenticationCache.Login {
        let usesHeader = !authorization.isEmpty && methods.contains { $0.sasl != nil }
        var refusal = SaslRefusal("the credentials are missing")
        for way in methods where (way.sasl != nil) == usesHeader {
            do throws(SaslRefusal) {
                let owner = way.needsCertificate ? try owner(of: certificates, way.listener) : nil
                if let sasl = way.sasl { return try check(authorization, sasl, of: way.listener) }
                if let owner { return AuthenticationCache.Login(principal: owner) }
            } catch {
                refusal = error
            }
        }
        throw refusal
    }

    /// Whether a logout has ended a login.
    func hasEnded(_ login: AuthenticationCache.Login) -> Bool {
        login.token.map { Logouts(of: login.principal, in: broker.image).contains($0) } ?? false
    }

    /// Revokes a user's token on all brokers, and waits for that; false if the token is not the user's, or the cluster fails.
    func logOut(_ text: String, of user: Principal) -> Bool {
        for (listener, sasl) in broker.core.settings.configuration(in: broker.image).logins {
            guard let login = try? check("Bearer \(text)", sasl, of: listener),
                login.principal == user, let token = login.token
            else { continue }
            return Logouts.record(token, of: user, on: broker.core)
        }
        return false
    }

    private func owner(of chain: [UInt8], _ listener: String) throws(SaslRefusal) -> Principal {
        let context = listeners.first { $0.name == listener }?.tls?.renewed(now: .now())
        guard let principal = context?.principal(ofClient: chain) else {
            throw SaslRefusal(
                "the certificate is missing, is not trusted, or fits no rule of ssl.principal.mapping.rules"
            )
        }
        return principal
    }

    private func check(
        _ authorization: String, _ sasl: SaslConfiguration, of listener: String
    ) throws(SaslRefusal) -> AuthenticationCache.Login {
        if let login = BasicCredentials(header: authorization) { return try check(login, sasl) }
        let words = authorization.split(separator: " ")
        let isBearer = words.count == 2 && words[0].lowercased() == "bearer"
        if isBearer, let token = SessionToken(words[1], in: broker.image.clusterID) {
            return try token.login(words[1], by: sasl, at: .now(), broker.image.credential)
        }
        guard isBearer, sasl.mechanisms.contains(.oauthBearer), let settings = sasl.bearer
        else { throw SaslRefusal("the listener takes no such Authorization header") }
        do {
            let time = Timestamp.now()
            let owner = try tokens.verifier(of: listener, settings)
                .verify(String(words[1]), at: time, now: .now())
            return AuthenticationCache.Login(
                principal: owner.principal,
                remainingMs: max(owner.endMs, time.rawValue) - time.rawValue,
                token: Logouts.Token(
                    signed: try BearerToken(String(words[1])).message,
                    endMs: owner.endMs + settings.rules.skewMs),
                providerEnd: Timestamp(rawValue: owner.endMs + settings.rules.skewMs))
        } catch {
            throw SaslRefusal(error.reason)
        }
    }

    /// Checks a password; an unknown user is hashed too, so that timing does not reveal which users exist.
    private func check(
        _ login: BasicCredentials, _ sasl: SaslConfiguration
    ) throws(SaslRefusal) -> AuthenticationCache.Login {
        let principal = Principal(name: login.user)
        if sasl.mechanisms.contains(.plain),
            let plain = try? PlainMessage(Array("\0\(login.user)\0\(login.password)".utf8)),
            (try? plain.check(against: sasl.passwords)) != nil
        {
            return AuthenticationCache.Login(principal: principal)
        }
        for mechanism in sasl.mechanisms {
            guard let function = mechanism.scram?.function else { continue }
            let known =
                broker.image.credential(of: login.user, mechanism)
                ?? ScramCredential(ofNobody: login.user, secret: "unseen", function)
            let given = ScramCredential(
                password: login.password, salt: known.salt, iterations: known.iterations, function)
            guard isSame(given.storedKey, known.storedKey) else { continue }
            return AuthenticationCache.Login(principal: principal, scram: (mechanism, known))
        }
        throw .wrongPassword
    }
}
