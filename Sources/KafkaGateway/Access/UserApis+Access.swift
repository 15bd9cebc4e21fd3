package import KafkaMessages
import KafkaProtocol
import Security

// MARK: - Delegation tokens

extension CreateDelegationToken {
    /// A token logs in as its owner, so creating one for another user requires a right (KIP-373).
    package static func authorize(
        _ request: inout CreateDelegationTokenRequest, _ access: Access
    ) -> Refusal<CreateDelegationTokenResponse>? {
        let requester = access.client.principal
        guard let owner = Self.owner(of: request), owner != requester,
            let code = access.refusal(.user, owner.description)
        else { return nil }
        var refusal = response(owner, requester)
        refusal.errorCode = code.rawValue
        return .whole(refusal)
    }
}

// MARK: - Passwords of users

extension AlterUserScramCredentials {
    package static func authorize(
        _ request: inout AlterUserScramCredentialsRequest, _ access: Access
    ) -> Refusal<AlterUserScramCredentialsResponse>? {
        guard let code = access.refusal(.cluster) else { return nil }
        var response = AlterUserScramCredentialsResponse()
        let users = Set(request.deletions.map(\.name) + request.upsertions.map(\.name))
        response.results = users.sorted().map { user in
            AlterUserScramCredentialsResponse.Results(user: user, errorCode: code.rawValue)
        }
        return .whole(response)
    }
}
