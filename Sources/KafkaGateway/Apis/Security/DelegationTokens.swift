import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import Security
import Syscalls

extension RequestContext {
    /// Why the client cannot create, see or change delegation tokens; nil if it can.
    ///
    /// It must have logged in, and not with a token (S-16).
    var tokenRefusal: ErrorCode? {
        guard connection.principal != .anonymous, !connection.usesToken else {
            return .delegationTokenRequestNotAllowed
        }
        return loop.configuration.tokens.secret == nil ? .delegationTokenAuthDisabled : nil
    }

    /// Changes when a token ends, and answers when that is in force.
    func endToken<Response>(
        signedAs signature: [UInt8], after milliseconds: Int64, isRenewal: Bool,
        _ response: (ErrorCode, Int64) -> Response
    ) -> Outcome where Response: ResponseMessage {
        if let tokenRefusal { return .reply(reply(response(tokenRefusal, -1))) }
        do throws(ClusterError) {
            let decision = try broker.controller.endToken(
                signedAs: signature, after: milliseconds, isRenewal: isRenewal,
                by: connection.principal, now: loop.wallTime)
            let end = try decision.value.get()
            return AwaitedImage.outcome(
                response(.none, end.rawValue), at: decision.offset,
                late: response(.requestTimedOut, -1), in: self)
        } catch {
            return .reply(reply(response(error.code, -1)))
        }
    }
}
