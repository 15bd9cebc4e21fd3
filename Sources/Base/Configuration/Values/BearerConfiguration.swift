package import Security

/// How a listener checks the tokens of OAUTHBEARER.
package struct BearerConfiguration: Equatable, Sendable {
    /// Where the provider's public keys are.
    package struct Keys: Equatable, Sendable {
        /// Where they are read from: `sasl.oauthbearer.jwks.endpoint.url`.
        package var address: ResourceAddress
        /// How often they are read from the web.
        package var refreshMs: Int64 = 3_600_000
        @Indirect package var access = WebAccess()
        /// A file with the token that the provider wants for its keys, as Kubernetes does.
        package var tokenFile: String?

        package init(_ address: ResourceAddress) { self.address = address }
    }

    package var rules: TokenRules
    /// Nil if tokens have no signature.
    package var keys: Keys?

    package init(_ rules: TokenRules, keys: Keys?) {
        self.rules = rules
        self.keys = keys
    }
}

extension BearerConfiguration {
    /// The setting that names the claim with a user's groups.
    package static let groupsClaim: String = "strom.sasl.oauthbearer.groups.claim.name"
    /// The setting with the characters that separate the groups in that claim, if it is one string.
    static let groupsSeparator: String = "strom.sasl.oauthbearer.groups.claim.separator"
    private static let handler = "sasl.server.callback.handler.class"
    private static let url = "sasl.oauthbearer.jwks.endpoint.url"

    /// Reads the settings of a listener; `options` are those of its login module.
    ///
    /// Kafka accepts unsecured tokens unless a setting names another handler. Here they must be asked for.
    init(_ settings: MechanismSettings, options: [String: String]) throws(SettingError) {
        let name = settings[Self.handler]
        switch name?.split(separator: ".").last {
        case "OAuthBearerUnsecuredValidatorCallbackHandler":
            rules = try Self.unsecured(options, settings)
        case nil, "OAuthBearerValidatorCallbackHandler":
            rules = try Self.secured(settings)
            keys = try Keys(settings, options: options)
        default:
            throw .conflict(
                [settings.name(of: Self.handler)],
                "\(Self.handler) has the Java class \(name ?? ""), which Strom cannot load")
        }
        rules.groupsClaim = settings[Self.groupsClaim]
        // Settings lose the blanks around their values.
        rules.groupsSeparator = settings[Self.groupsSeparator].map { $0 == "space" ? " " : $0 }
    }

    private static func secured(_ settings: MechanismSettings) throws(SettingError) -> TokenRules {
        var rules = TokenRules()
        let issuer = "sasl.oauthbearer.expected.issuer"
        guard settings[url] != nil else {
            throw .conflict(
                [settings.name(of: url)],
                "OAUTHBEARER needs \(url), the address of the keys that verify tokens")
        }
        func isSet(_ name: String) -> Bool { settings[name].flatMap { boolean($0) } == true }
        rules.issuer = settings[issuer]
        guard rules.issuer != nil || isSet("sasl.oauthbearer.allow.unverified.issuer") else {
            throw .conflict(
                [settings.name(of: issuer)],
                "OAUTHBEARER needs \(issuer): providers can use the same keys for several issuers")
        }
        rules.audiences = listItems(settings["sasl.oauthbearer.expected.audience"] ?? "")
        rules.allowsAnyAudience =
            rules.audiences.isEmpty && isSet("sasl.oauthbearer.allow.unverified.audience")
        rules.userClaim = settings["sasl.oauthbearer.sub.claim.name"] ?? rules.userClaim
        rules.scopeClaim = settings["sasl.oauthbearer.scope.claim.name"] ?? rules.scopeClaim
        rules.skewMs =
            1000 * (settings["sasl.oauthbearer.clock.skew.seconds"].flatMap { Int64($0) } ?? 30)
        return rules
    }

    private static func unsecured(
        _ options: [String: String], _ settings: MechanismSettings
    ) throws(SettingError) -> TokenRules {
        func option(_ name: String) -> String? {
            options["unsecuredValidator\(name)"].map { trimmed($0) }.flatMap {
                $0.isEmpty ? nil : $0
            }
        }
        var rules = TokenRules()
        rules.isSigned = false
        rules.userClaim = option("PrincipalClaimName") ?? rules.userClaim
        rules.scopeClaim = option("ScopeClaimName") ?? rules.scopeClaim
        rules.requiredScope = (option("RequiredScope") ?? "").split(separator: " ").map(String.init)
        let skew = option("AllowableClockSkewMs") ?? "0"
        guard let skewMs = Int64(skew), 0...Int64(Int32.max) ~= skewMs else {
            throw .conflict(
                [settings.name(of: "sasl.jaas.config")],
                "the option unsecuredValidatorAllowableClockSkewMs is no number of milliseconds")
        }
        rules.skewMs = skewMs
        return rules
    }
}

extension BearerConfiguration.Keys {
    fileprivate init(
        _ settings: MechanismSettings, options: [String: String]
    ) throws(SettingError) {
        address = try ResourceAddress("sasl.oauthbearer.jwks.endpoint.url", settings)
        refreshMs = max(
            1,
            settings["sasl.oauthbearer.jwks.endpoint.refresh.ms"].flatMap { Int64($0) } ?? refreshMs
        )
        let option = "oauth.server.bearer.token.location"
        tokenFile = options[option]
        guard tokenFile == nil || address.scheme == .https else {
            throw .conflict(
                [settings.name(of: "sasl.jaas.config")],
                "the option \(option) needs a URL of https in sasl.oauthbearer.jwks.endpoint.url")
        }
        access = try WebAccess(
            value: { settings[$0] }, options: options,
            retry: (
                "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms",
                "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms"
            ),
            name: settings.name(of:))
    }
}

extension ResourceAddress {
    /// Reads the address that a setting must have.
    init(_ key: String, _ settings: MechanismSettings) throws(SettingError) {
        let text = settings[key] ?? ""
        guard let address = ResourceAddress(text) else {
            throw .badValue(
                settings.name(of: key), value: text, allowed: "a URL of https, http or file")
        }
        self = address
    }
}
