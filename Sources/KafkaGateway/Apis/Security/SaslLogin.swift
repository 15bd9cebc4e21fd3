import Configuration
import KafkaProtocol
import Security
import Syscalls

/// How far the client of a SASL listener has logged in.
///
/// Until it has, only ApiVersions, SaslHandshake and then tokens are read. Tokens are in SaslAuthenticate requests,
/// or follow an old SaslHandshake without a header (KIP-152).
package final class SaslLogin {
    private var phase = Phase.begun
    /// The last login that succeeded.
    private var session: Session?
    /// When the client last began to log in again.
    private var renewedAt: Instant?
    /// What the login rests on, if it began before the node had read the metadata and is not confirmed yet.
    var early: EarlyLogin?

    /// The name with which the client last tried PLAIN or SCRAM; it is the client's text, and nothing has checked it.
    var triedName: String?

    private enum Phase {
        /// The client chooses a mechanism next.
        case begun
        case tokens(SaslDialogue, areBare: Bool)
        case complete
    }

    private struct Session {
        var mechanism: SaslMechanism
        var principal: Principal
        /// When the client must have logged in again (KIP-368); nil for never.
        var end: Instant?
    }

    /// A client may log in again once in this time.
    private static let renewalPauseMs: Int64 = 1000

    package init() {}

    /// Whether the client has logged in.
    package var isComplete: Bool {
        if case .complete = phase { true } else { false }
    }

    /// The mechanism of the last login that succeeded.
    var mechanism: SaslMechanism? { session?.mechanism }

    /// Whether a login has succeeded, even if the client is logging in again.
    package var hasSession: Bool { session != nil }

    /// Whether the login has ended with a token of the client, to which the mechanism has no answer.
    var hasEndedSilently: Bool { isComplete && session?.mechanism == .gssapi }

    /// Whether the next frame is a token without a header.
    package var takesBareToken: Bool {
        if case .tokens(_, areBare: true) = phase { true } else { false }
    }

    /// Whether a request can be answered now; if not, the connection ends (S-1, S-6).
    func allows(_ api: ApiKey, now: Instant) -> Bool {
        switch phase {
        case .begun: api == .apiVersions || api == .saslHandshake
        case .tokens: api == .saslAuthenticate
        case .complete: api == .saslHandshake || session?.end.map { now <= $0 } ?? true
        }
    }

    /// Checks an early login again once the metadata is read; returns false if the connection must be closed.
    func isConfirmed(on connection: ConnectionInfo, in loop: LoopContext) -> Bool {
        guard early != nil, loop.hasMetadata, isComplete else { return true }
        guard early?.holds(on: connection.listener, in: loop) == true else { return false }
        early = nil
        return true
    }

    /// Whether the client may choose a mechanism: for its first login, or because its session will end.
    func mayBegin(now: Instant) -> Bool {
        switch phase {
        case .begun: return true
        case .tokens: return false
        case .complete:
            let pause = renewedAt.map { now.milliseconds(since: $0) } ?? .max
            return session?.end != nil && pause >= Self.renewalPauseMs
        }
    }

    /// Takes the mechanism that the client has chosen.
    ///
    /// - Returns: false if it is another one than at the first login.
    func begin(
        _ mechanism: SaslMechanism, withBareTokens areBare: Bool, now: Instant
    ) -> Bool {
        guard session?.mechanism ?? mechanism == mechanism else { return false }
        if session != nil { renewedAt = now }
        phase = .tokens(SaslDialogue(mechanism), areBare: areBare)
        return true
    }

    /// Takes a token of the client.
    ///
    /// - Returns: the broker's token, and for how many milliseconds the login counts; 0 for ever.
    func receive(
        _ token: [UInt8], in context: RequestContext
    ) throws(SaslRefusal) -> (token: [UInt8], lifetimeMs: Int64) {
        guard case .tokens(let dialogue, let areBare) = phase else { return ([], 0) }
        switch try dialogue.answer(token, in: context) {
        case .next(let answer, let dialogue):
            phase = .tokens(dialogue, areBare: areBare)
            return (answer, 0)
        case .complete(let answer, let identity):
            return (answer, try complete(as: identity, in: context))
        }
    }

    private func complete(
        as identity: SaslIdentity, in context: RequestContext
    ) throws(SaslRefusal) -> Int64 {
        let connection = context.connection
        if let session, session.principal != identity.principal {
            throw SaslRefusal(
                "Cannot change principals during re-authentication from \(session.principal): "
                    + "\(identity.principal)")
        }
        let settings = context.loop.configuration.logins[connection.listener]
        let limits = [
            settings?.sessionMs[identity.mechanism],
            identity.end.map { max(0, $0.rawValue - context.loop.wallTime.rawValue) },
        ]
        let lifetimeMs = limits.compactMap(\.self).min()
        session = Session(
            mechanism: identity.mechanism, principal: identity.principal,
            end: lifetimeMs.map { context.loop.now.advanced(byMilliseconds: $0) })
        phase = .complete
        triedName = nil
        early?.identity = identity
        connection.principal = identity.principal
        connection.usesToken = identity.usesToken
        return lifetimeMs ?? 0
    }
}

extension ConnectionInfo {
    /// Whether all requests are answered: the client has logged in, or need not.
    package var isLoggedIn: Bool { login?.isComplete ?? true }
}
