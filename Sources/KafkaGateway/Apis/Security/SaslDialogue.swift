import ClusterMetadata
import Configuration
import Encoding
import Kerberos
import OAuth
import Security
import Syscalls

/// The server's state machine for a SASL exchange; each case says which token is expected next.
///
/// With SCRAM, an unknown user gets a challenge with a made-up but stable salt, and fails only at the proof. So the
/// exchange does not reveal which users exist.
enum SaslDialogue {
    case plain
    /// SCRAM's first message, with the user's name.
    case scram(SaslMechanism)
    /// SCRAM's final message, with the proof that the client knows the password.
    case scramProof(ScramServer, SaslIdentity)
    /// The client sends a token of its identity provider.
    case bearer
    /// The client has been told why its token is refused, and answers before the login fails (RFC 7628).
    case bearerRefused(SaslRefusal)
    /// The client sends a Kerberos ticket; nil before its first token.
    case kerberos(KerberosServer?)

    /// The key for the salts of unknown users, until the metadata has one.
    private static let earlySecret = Base64.text(RandomBytes.bytes(24))

    /// The beginning of the dialogue for a mechanism.
    init(_ mechanism: SaslMechanism) {
        switch mechanism {
        case .plain: self = .plain
        case .scramSHA256, .scramSHA512: self = .scram(mechanism)
        case .oauthBearer: self = .bearer
        case .gssapi: self = .kerberos(nil)
        }
    }

    /// The broker's answer to a token.
    enum Answer {
        /// Another token must follow.
        case next([UInt8], SaslDialogue)
        case complete([UInt8], SaslIdentity)
    }

    /// Answers a token of the client.
    func answer(_ token: [UInt8], in context: RequestContext) throws(SaslRefusal) -> Answer {
        switch self {
        case .plain:
            let login = try PlainMessage(token)
            context.connection.login?.triedName = ClientFacts.cut(login.user)
            let settings = context.loop.configuration.logins[context.connection.listener]
            try login.check(against: settings?.passwords ?? [:])
            return .complete(
                [], SaslIdentity(mechanism: .plain, principal: Principal(name: login.user)))
        case .scram(let mechanism):
            let function = mechanism.scram?.function ?? .sha512
            var server = try ScramServer(token, function)
            context.connection.login?.triedName = ClientFacts.cut(server.user)
            // Made-up salts differ for token and user logins. Otherwise an attacker could try a name both ways, and
            // recognize a real user by getting two different salts.
            let secret =
                (context.image.saltSecret ?? Self.earlySecret) + (server.usesToken ? " token" : "")
            let nobody = ScramCredential(ofNobody: server.user, secret: secret, function)
            let known =
                server.usesToken
                ? owner(ofToken: server.user, mechanism, salt: nobody.salt, in: context)
                : user(server.user, mechanism, salt: nobody.salt, in: context)
            let (credential, identity) =
                known ?? (nobody, SaslIdentity(mechanism: mechanism, principal: .anonymous))
            let challenge = server.challenge(credential, random: RandomBytes.bytes(24))
            return .next(challenge, .scramProof(server, identity))
        case .scramProof(let server, let identity):
            return .complete(try server.finish(token), identity)
        case .bearer: return try bearer(try BearerMessage(token), in: context)
        case .bearerRefused(let refusal): throw refusal
        case .kerberos(let server): return try kerberos(token, server, in: context)
        }
    }

    /// As in Kafka, the session may outlast the ticket: only `connections.max.reauth.ms` ends it.
    private func kerberos(_ token: [UInt8], _ begun: KerberosServer?, in context: RequestContext)
        throws(SaslRefusal) -> Answer
    {
        do throws(KerberosError) {
            guard
                let service = context.loop.configuration.logins[context.connection.listener]?
                    .kerberos
            else {
                throw KerberosError("the listener has no keytab")
            }
            var server = if let begun { begun } else { try KerberosServer(service) }
            switch try server.answer(token) {
            case .next(let answer): return .next(answer, .kerberos(server))
            case .complete(let user):
                return .complete([], SaslIdentity(mechanism: .gssapi, principal: user))
            }
        } catch {
            throw SaslRefusal(
                "Authentication failed during authentication due to invalid credentials with SASL mechanism GSSAPI",
                reason: error.reason)
        }
    }

    private func bearer(
        _ login: BearerMessage, in context: RequestContext
    ) throws(SaslRefusal) -> Answer {
        let listener = context.connection.listener
        guard let settings = context.loop.configuration.logins[listener]?.bearer else {
            throw .malformedBearer
        }
        do throws(TokenError) {
            let owner = try context.loop.tokens.verifier(of: listener, settings)
                .verify(login.token, at: context.loop.wallTime, now: context.loop.now)
            guard login.user.isEmpty || ExactName(login.user) == ExactName(owner.user) else {
                throw TokenError("the client wants to be another user than that of its token")
            }
            return .complete(
                [],
                SaslIdentity(
                    mechanism: .oauthBearer, principal: owner.principal,
                    end: Timestamp(rawValue: owner.endMs)))
        } catch {
            let refusal = SaslRefusal(error.status, reason: error.reason)
            SaslAuthenticate.tell(refusal, in: context)
            return .next(Array(error.status.utf8), .bearerRefused(refusal))
        }
    }

    private typealias Known = (ScramCredential, SaslIdentity)

    private func user(
        _ name: String, _ mechanism: SaslMechanism, salt: [UInt8], in context: RequestContext
    ) -> Known? {
        var identity = SaslIdentity(mechanism: mechanism, principal: Principal(name: name))
        let own = context.loop.configuration.nodeCredentials(
            of: name, mechanism, on: context.connection.listener)
        // The nodes' own password may have changed while this node was down. Until its metadata is current, the
        // configured password is used for that user instead of the stored credential.
        if own == nil || context.loop.hasMetadata {
            identity.credential = context.image.credential(of: name, mechanism)
        }
        let credential =
            identity.credential
            ?? own.flatMap {
                context.loop.derivedCredentials.credential(of: $0.password, salt: salt, mechanism)
            }
        return credential.map { ($0, identity) }
    }

    /// The owner of a delegation token, whose signature is the password.
    private func owner(
        ofToken id: String, _ mechanism: SaslMechanism, salt: [UInt8], in context: RequestContext
    ) -> Known? {
        guard context.loop.hasMetadata, let secret = context.loop.configuration.tokens.secret,
            let token = context.image.token(id), !token.isOver(at: context.loop.wallTime)
        else { return nil }
        let identity = SaslIdentity(
            mechanism: mechanism, principal: token.owner, end: token.end, usesToken: true)
        let password = Base64.text(token.signature(secret))
        return context.loop.derivedCredentials.credential(of: password, salt: salt, mechanism)
            .map { ($0, identity) }
    }
}
