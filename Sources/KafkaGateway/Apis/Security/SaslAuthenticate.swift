package import KafkaMessages
package import KafkaProtocol
import Security
import Syscalls

/// SaslAuthenticate (key 36): a token of a client that logs in, after SaslHandshake (KIP-152).
///
/// - v1: for how long the login counts (KIP-368)
package enum SaslAuthenticate: Api {
    package static let key = ApiKey.saslAuthenticate
    package static let versions: ClosedRange<Int16> = 0...2

    package static func begin(
        _ request: SaslAuthenticateRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        var response = SaslAuthenticateResponse()
        guard let login = context.connection.login, !login.isComplete else {
            response.errorCode = ErrorCode.illegalSaslState.rawValue
            response.errorMessage =
                context.connection.login == nil
                ? "The listener requires no authentication." : "The client has logged in already."
            return .reply(context.reply(response))
        }
        do throws(SaslRefusal) {
            let answer = try login.receive(request.authBytes, in: context)
            response.authBytes = answer.token
            response.sessionLifetimeMs = answer.lifetimeMs
            return .reply(context.reply(response))
        } catch {
            tell(error, in: context)
            // An early login was checked against credentials that may be outdated. Only nodes retry
            // after an authentication error, so other clients are just disconnected.
            guard login.early == nil || context.connection.isFromPeer else {
                return SaslFailure.outcome(nil, in: context)
            }
            response.errorCode = ErrorCode.saslAuthenticationFailed.rawValue
            response.errorMessage = error.message
            return SaslFailure.outcome(context.reply(response), in: context)
        }
    }

    /// Takes a token that came without a header; there is no way to tell an error (S-3).
    static func begin(bare token: RawSpan, in context: RequestContext) -> Outcome {
        do throws(SaslRefusal) {
            let token = unsafe token.withUnsafeBytes { unsafe Array($0) }
            let answer = try context.connection.login?.receive(token, in: context)
            if context.connection.login?.hasEndedSilently == true { return .silence }
            return .reply(Reply(contents: answer?.token ?? []))
        } catch {
            tell(error, in: context)
            return SaslFailure.outcome(nil, in: context)
        }
    }

    /// Warns the operator, once a minute for each address and each of up to 32 names.
    static func tell(_ refusal: SaslRefusal, in context: RequestContext) {
        let peer = context.connection.peerAddress
        let user: String = context.connection.login?.triedName ?? ""
        // A client that makes up names must not use up the subjects of all other warnings.
        let bucket: UInt8 = UInt8(truncatingIfNeeded: user.utf8.reduce(0) { $0 &* 31 &+ Int($1) })
        context.loop.warnings.warn(
            about: "login \(bucket % 32) from \(peer.ip)", now: context.loop.now,
            "a client could not log in",
            [
                "peer": "\(peer)", "listener": context.connection.listener,
                "reason": refusal.reason, "user": user,
            ])
    }
}
