import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
package import KafkaMessages
package import KafkaProtocol
import Security
import Syscalls

/// CreateDelegationToken (key 38): creates a token with which others log in as the client (KIP-48).
///
/// - v3: a token for another user (KIP-373)
package enum CreateDelegationToken: Api {
    package static let key = ApiKey.createDelegationToken
    package static let versions: ClosedRange<Int16> = 1...3

    package static func isForController(_ request: CreateDelegationTokenRequest) -> Bool { true }

    package static func begin(
        _ request: CreateDelegationTokenRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        let requester = context.connection.principal
        let owner = Self.owner(of: request) ?? requester
        let renewers = request.renewers.map {
            Principal(type: $0.principalType, name: $0.principalName)
        }
        var refusal = response(owner, requester)
        refusal.errorCode =
            (context.tokenRefusal
            // A delegation token has no groups, so a DENY for one of them would not hold for its bearer.
            ?? (requester.groups.isEmpty ? nil : .delegationTokenRequestNotAllowed)
                ?? (([owner] + renewers).allSatisfy { $0.type == "User" }
                    ? .none : .invalidPrincipalType))
            .rawValue
        guard refusal.errorCode == 0 else { return .reply(context.reply(refusal)) }
        do throws(ClusterError) {
            let decision = try context.broker.controller.createToken(
                for: owner, by: requester, renewers: renewers, lifetimeMs: request.maxLifetimeMs,
                now: context.loop.wallTime)
            let token = try decision.value.get()
            refusal.errorCode = ErrorCode.requestTimedOut.rawValue
            return AwaitedImage.outcome(
                response(token, in: context), at: decision.offset, late: refusal, in: context)
        } catch {
            refusal.errorCode = error.code.rawValue
            return .reply(context.reply(refusal))
        }
    }

    /// The user that a request names; nil if it names none.
    static func owner(of request: CreateDelegationTokenRequest) -> Principal? {
        guard let name = request.ownerPrincipalName, !name.isEmpty else { return nil }
        return Principal(type: request.ownerPrincipalType ?? "", name: name)
    }

    /// An answer without a token.
    static func response(
        _ owner: Principal, _ requester: Principal
    ) -> CreateDelegationTokenResponse {
        CreateDelegationTokenResponse(
            principalType: owner.type, principalName: owner.name,
            tokenRequesterPrincipalType: requester.type,
            tokenRequesterPrincipalName: requester.name, issueTimestampMs: -1,
            expiryTimestampMs: -1, maxTimestampMs: -1)
    }

    private static func response(
        _ token: DelegationToken, in context: RequestContext
    ) -> CreateDelegationTokenResponse {
        var response = response(token.owner, token.requester)
        response.issueTimestampMs = token.issued.rawValue
        response.expiryTimestampMs = token.end.rawValue
        response.maxTimestampMs = token.limit.rawValue
        response.tokenId = token.id
        response.hmac = token.signature(context.loop.configuration.tokens.secret ?? "")
        return response
    }
}
