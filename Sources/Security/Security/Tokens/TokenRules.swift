package import Encoding

/// What a broker requires of the claims of a token.
package struct TokenRules: Equatable, Sendable {
    /// Nil if a token may have any issuer, or none.
    package var issuer: String?
    /// A token must be for one of them; empty for a token without an audience.
    package var audiences: [String] = []
    /// Whether ``audiences`` is not checked.
    package var allowsAnyAudience: Bool = false
    /// The claim with the name of the user.
    package var userClaim = "sub"
    /// The claim with the user's groups; nil if tokens put nobody into a group.
    package var groupsClaim: String?
    /// The characters that separate the groups if that claim is one string; nil if an ALLOW takes the string for one group.
    package var groupsSeparator: String?
    package var scopeClaim = "scope"
    package var requiredScope: [String] = []
    /// How much the provider's clock may differ.
    package var skewMs: Int64 = 30_000
    /// Whether tokens have a signature.
    package var isSigned = true

    package init() {}

    /// Who logs in, and until when.
    package struct Login: Equatable, Sendable {
        package let user: String
        /// In milliseconds since 1970.
        package let endMs: Int64
        package var groups: UserGroups = UserGroups()

        /// The user with these groups.
        package var principal: Principal { Principal(name: user, groups: groups) }
    }

    /// Bounds the memory of a login, and the requests that pass its groups on to another node.
    private static let maxGroups: Int = 1000

    /// Checks claims at a time in milliseconds since 1970.
    package func check(_ claims: JSON, at now: Int64) throws(TokenError) -> Login {
        let endMs = try checkTimes(claims, at: now)
        if isSigned { try checkParties(claims) }
        try checkScope(claims)
        let user = claims[userClaim]?.string?.trimmed ?? ""
        guard !user.isEmpty else {
            throw TokenError("the token has no user in the claim \(userClaim)")
        }
        try checkVerification(claims)
        return Login(user: user, endMs: endMs, groups: try groups(in: claims))
    }

    /// Reads a list of groups or a string; a name with dots can be a path, as Keycloak's `realm_access.roles` is.
    ///
    /// Groups that cannot be read refuse the token, because a DENY for one of them would otherwise not apply.
    private func groups(in claims: JSON) throws(TokenError) -> UserGroups {
        guard let name = groupsClaim else { return UserGroups() }
        guard let claim = claims[name] ?? claims.value(atPath: name), claim != .null else {
            // Entra ID refers to a server in the place of a long list (OpenID Connect Core, section 5.6.2).
            guard claims["_claim_names"]?[name] != nil || claims["has\(name)"]?.boolean == true
            else { return UserGroups() }
            throw TokenError("the provider has left the claim \(name) out of the token")
        }
        let items: [JSON] = claim.items ?? separated(claim) ?? [claim]
        let groups: [String] = items.compactMap { $0.string ?? $0.integer.map { String($0) } }
        guard groups.count == items.count, groups.count <= Self.maxGroups else {
            throw TokenError("the claim \(name) is no list of up to \(Self.maxGroups) groups")
        }
        return UserGroups(groups, in: claim.string)
    }

    /// The names in a claim that is a string; nil if it is none, or if no separator is set.
    private func separated(_ claim: JSON) -> [JSON]? {
        guard let text = claim.string, let groupsSeparator else { return nil }
        return text.split(whereSeparator: { groupsSeparator.contains($0) }).map {
            String($0).trimmed
        }
        .filter { !$0.isEmpty }.map(JSON.string)
    }

    /// Refuses a user's name that the provider has not verified, since its users may enter anybody's address or number.
    ///
    /// Claims that say nothing about it pass (OpenID Connect Core, section 5.1). Some providers write the answer as text.
    package func checkVerification(_ claims: JSON) throws(TokenError) {
        guard ["email", "phone_number"].contains(userClaim),
            let answer = claims["\(userClaim)_verified"], answer != .null,
            answer.boolean != true, answer.string?.lowercased() != "true"
        else { return }
        throw TokenError("the provider has not verified the claim \(userClaim) of the token")
    }

    /// Returns when the token ends.
    private func checkTimes(_ claims: JSON, at now: Int64) throws(TokenError) -> Int64 {
        guard let endMs = claims["exp"]?.milliseconds else {
            throw TokenError("the token has no time of expiry")
        }
        guard now - skewMs < endMs else { throw TokenError("the token has expired") }
        let issuedMs = claims["iat"]?.milliseconds
        guard issuedMs != nil || !isSigned else {
            throw TokenError("the token has no time of issue")
        }
        let beginning = isSigned ? claims["nbf"]?.milliseconds : issuedMs
        guard beginning ?? now <= now + skewMs else {
            throw TokenError("the token is not valid yet")
        }
        return endMs
    }

    private func checkParties(_ claims: JSON) throws(TokenError) {
        if let issuer, claims["iss"]?.string != issuer {
            throw TokenError("the token is from another issuer: \(claims["iss"]?.text ?? "none")")
        }
        let audience = claims["aud"]
        let names = audience?.items?.map(\.string) ?? audience.map { [$0.string] } ?? []
        guard
            names.contains(where: { $0.map(audiences.contains) ?? false })
                || audience == nil && audiences.isEmpty || allowsAnyAudience
        else {
            throw TokenError("the token is for another audience: \(audience?.text ?? "none")")
        }
    }

    /// Checks that the scope claim, which is an array or a space-separated string, has all required scopes.
    private func checkScope(_ claims: JSON) throws(TokenError) {
        guard let scope = claims[scopeClaim] else {
            guard requiredScope.isEmpty else { throw lack(of: requiredScope[0]) }
            return
        }
        let words = scope.items?.map { $0.string?.trimmed } ?? [scope.string?.trimmed]
        let known = words.compactMap { $0 }.filter { !$0.isEmpty }
        guard known.count == words.count, Set(known).count == known.count else {
            throw TokenError("the claim \(scopeClaim) of the token is malformed")
        }
        let granted = Set(known.flatMap { $0.split(separator: " ").map(String.init) })
        if let missing = requiredScope.first(where: { !granted.contains($0) }) {
            throw lack(of: missing)
        }
    }

    private func lack(of scope: String) -> TokenError {
        TokenError(
            "the token lacks the scope \(scope)", missingScope: requiredScope.joined(separator: " ")
        )
    }
}

extension JSON {
    /// A claim's time, converted from possibly fractional seconds to milliseconds; nil if negative or not a number.
    package var milliseconds: Int64? {
        // Later than in 30 000 years means never.
        let latest: Double = 1e12
        switch self {
        case .int(let seconds) where seconds >= 0: return min(seconds, Int64(latest)) * 1000
        case .double(let seconds) where seconds >= 0: return Int64(min(seconds, latest) * 1000)
        default: return nil
        }
    }

    /// The value at a path of names with dots between them; the names may have dots too, as `kubernetes.io` has.
    ///
    /// If several members fit, shorter names come first. A path through something that is no object gives `false`,
    /// which is a malformed claim.
    fileprivate func value(atPath path: String) -> JSON? {
        guard let members else { return self == .null ? nil : .bool(false) }
        let found: [JSON] =
            Set(members.map(\.0)).filter { path.hasPrefix($0 + ".") }.sorted()
            .compactMap { self[$0]?.value(atPath: String(path.dropFirst($0.count + 1))) }
            + [self[path]].compactMap(\.self)
        return found.first { $0 != .bool(false) && $0 != .null } ?? found.first
    }
}

extension String {
    /// The text without blanks around it.
    fileprivate var trimmed: String {
        let rest = drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace)
        return String(rest.reversed())
    }
}
