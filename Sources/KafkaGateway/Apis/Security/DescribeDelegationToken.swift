import ClusterMetadata
import Configuration
package import KafkaMessages
package import KafkaProtocol
import Security
import Syscalls

/// DescribeDelegationToken (key 41): the tokens that the client owns, has asked for, can renew or has a permission to see (KIP-48).
///
/// - v3: who has asked for each (KIP-373)
package enum DescribeDelegationToken: Api {
    package static let key = ApiKey.describeDelegationToken
    package static let versions: ClosedRange<Int16> = 1...3

    package static func begin(
        _ request: DescribeDelegationTokenRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        var response = DescribeDelegationTokenResponse()
        guard let secret = context.loop.configuration.tokens.secret, context.tokenRefusal == nil
        else {
            response.errorCode = (context.tokenRefusal ?? .delegationTokenAuthDisabled).rawValue
            return .reply(context.reply(response))
        }
        let owners = request.owners.map { owners in
            Set(owners.map { Principal(type: $0.principalType, name: $0.principalName) })
        }
        response.tokens = context.image.tokens.filter { token in
            owners?.isDisjoint(with: [token.owner, token.requester] + token.renewers) != true
                && isVisible(token, in: context)
        }.map { described($0, secret) }
        return .reply(context.reply(response))
    }

    private static func isVisible(_ token: DelegationToken, in context: RequestContext) -> Bool {
        guard !token.concerns(context.connection.principal) else { return true }
        guard let access = Access(context) else { return false }
        return access.allows(.describeTokens, token.owner.description, isAudited: false)
            || access.allows(.describe(.delegationToken), token.id, isAudited: false)
    }

    private static func described(
        _ token: DelegationToken, _ secret: String
    ) -> DescribeDelegationTokenResponse.Tokens {
        var described: DescribeDelegationTokenResponse.Tokens = .init(
            principalType: token.owner.type, principalName: token.owner.name,
            tokenRequesterPrincipalType: token.requester.type,
            tokenRequesterPrincipalName: token.requester.name,
            issueTimestamp: token.issued.rawValue, expiryTimestamp: token.end.rawValue,
            maxTimestamp: token.limit.rawValue, tokenId: token.id, hmac: token.signature(secret))
        described.renewers = token.renewers.map { renewer in
            DescribeDelegationTokenResponse.Tokens.Renewers(
                principalType: renewer.type, principalName: renewer.name)
        }
        return described
    }
}
