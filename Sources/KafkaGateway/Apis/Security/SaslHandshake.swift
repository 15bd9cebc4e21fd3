import Configuration
package import KafkaMessages
package import KafkaProtocol
import Security

/// SaslHandshake (key 17): chooses the mechanism by which a client logs in (KIP-43).
///
/// - v0: tokens follow without a header
/// - v1: they follow in SaslAuthenticate (KIP-152)
package enum SaslHandshake: Api {
    package static let key = ApiKey.saslHandshake
    package static let versions: ClosedRange<Int16> = 0...1

    package static func begin(
        _ request: SaslHandshakeRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var response = SaslHandshakeResponse()
        guard let login = context.connection.login, login.mayBegin(now: context.loop.now) else {
            // The listener requires no login, or the client has logged in (S-5).
            response.errorCode = ErrorCode.illegalSaslState.rawValue
            return .reply(context.reply(response))
        }
        if !context.loop.hasMetadata {
            // Clients do not retry an authentication error, but they do reconnect after a disconnection.
            guard let early = EarlyLogin(in: context) else { return .close(.notServing) }
            login.early = early
        }
        let settings = context.loop.configuration.logins[context.connection.listener]
        let mechanisms = settings?.mechanisms ?? []
        response.mechanisms = mechanisms.map(\.rawValue)
        guard let mechanism = mechanisms.first(where: { $0.rawValue == request.mechanism }) else {
            response.errorCode = ErrorCode.unsupportedSaslMechanism.rawValue
            return SaslFailure.outcome(context.reply(response), in: context)
        }
        let isBegun = login.begin(
            mechanism, withBareTokens: context.version == 0, now: context.loop.now)
        guard isBegun else { return SaslFailure.outcome(nil, in: context) }
        return .reply(context.reply(response))
    }
}
