import Configuration
import HttpClient
import OAuth
import SchemaClient
import Security
import Syscalls

extension ClientProperties {
    private static let prefix = "schema.registry."
    static let registryURL = "schema.registry.url"

    /// A connection to a schema registry, configured by the properties of Confluent's serializers.
    ///
    /// With `inheritsCredentials`, the brokers' login is sent if the properties have none for the registry.
    func registry(
        at addresses: [RegistryAddress], inheritsCredentials: Bool = false, timeoutMs: Int
    ) throws -> RegistryConnection {
        let trust = try read { addresses.contains(where: \.usesTLS) ? try $0.trust() : .system }
        let login = try read {
            try $0.registryCredentials() ?? (inheritsCredentials ? $0.brokersCredentials() : nil)
        }
        // Registries in private networks often have logins without TLS, so this is no error.
        for address in addresses
        where (login != nil || address.hasLogin) && ResourceAddress(address.url)?.isPrivate == false
        {
            Notice.print(
                "the credentials for \(address.url) are sent without encryption; use https:// if the registry has it"
            )
        }
        return try RegistryConnection(
            addresses, trust: trust, login: login,
            headers: Self.headers.compactMap { name, key in registryValue(key).map { (name, $0) } },
            timeoutMs: timeoutMs)
    }

    /// A connection to a registry that sends no login.
    func anonymousRegistry(at address: RegistryAddress, timeoutMs: Int) throws -> RegistryConnection
    {
        try RegistryConnection(
            [address], trust: try read { address.usesTLS ? try $0.trust() : .system }, login: nil,
            headers: [], timeoutMs: timeoutMs)
    }

    /// The addresses of `schema.registry.url`; nil if it is not given.
    func registryAddresses() throws -> [RegistryAddress]? {
        guard let text = self[Self.registryURL] else { return nil }
        return try read { _ in try RegistryAddress.list(text, of: Self.registryURL) }
    }

    /// The password or the tokens with which the client logs in at the brokers.
    private func brokersCredentials() throws(Failure) -> RegistryConnection.Login? {
        if let tokens = try sharedTokens() { return Self.login(with: tokens) }
        guard try login() != nil, let header = try basicCredentials()?.header else { return nil }
        return { header }
    }

    /// Connect and the serializers write the same properties with and without the prefix.
    private func registryValue(_ name: String) -> String? {
        (self[Self.prefix + name] ?? self[name]).map { trimmed($0) }
    }

    /// What Confluent Cloud needs beside a token.
    private static let headers = [
        ("target-sr-cluster", "bearer.auth.logical.cluster"),
        ("Confluent-Identity-Pool-Id", "bearer.auth.identity.pool.id"),
    ]

    /// The properties `schema.registry.ssl.*`, or without any of them those for brokers.
    private func trust() throws(Failure) -> HttpClient.Trust {
        let own = behind(Self.prefix, ifAnyBeginsWith: "ssl.")
        let properties = own ?? self
        if (try? properties.tlsConfiguration()) == TLSConfiguration() { return .system }
        do throws(Failure) {
            return .context(try properties.tlsContext())
        } catch {
            guard own != nil, error.sentence.hasPrefix("ssl.") else { throw error }
            throw Failure(Self.prefix + error.sentence, advice: error.advice)
        }
    }

    private func registryCredentials() throws(Failure) -> RegistryConnection.Login? {
        if let header = try registryPassword()?.header { return { header } }
        let name = "bearer.auth.credentials.source"
        let isIssued = registryValue("bearer.auth.issuer.endpoint.url") != nil
        switch registryValue(name)?.uppercased() ?? (isIssued ? "OAUTHBEARER" : "STATIC_TOKEN") {
        case "STATIC_TOKEN":
            guard let token = registryValue("bearer.auth.token") else { return nil }
            return { "Bearer \(token)" }
        case "OAUTHBEARER": return Self.login(with: ClientTokens(try issuer()))
        case "SASL_OAUTHBEARER_INHERIT":
            return Self.login(with: ClientTokens(try tokenSource(loginModule())))
        default: throw Self.unknown(name, "STATIC_TOKEN, OAUTHBEARER, SASL_OAUTHBEARER_INHERIT")
        }
    }

    private func registryPassword() throws(Failure) -> BasicCredentials? {
        let name = "basic.auth.credentials.source"
        switch registryValue(name)?.uppercased() ?? "USER_INFO" {
        case "URL": return nil
        case "SASL_INHERIT": return try basicCredentials()
        case "USER_INFO":
            guard let text = registryValue("basic.auth.user.info") else { return nil }
            guard let login = BasicCredentials(text) else {
                throw Failure("basic.auth.user.info is not USER:PASSWORD")
            }
            return login
        default: throw Self.unknown(name, "URL, USER_INFO, SASL_INHERIT")
        }
    }

    /// The identity provider that gives tokens for the registry.
    private func issuer() throws(Failure) -> TokenSource {
        let names = [
            "issuer.endpoint.url": "token.endpoint.url", "client.id": "client.id",
            "client.secret": "client.secret", "scope": "scope",
        ]
        var given: [KeyValue] = []
        for (name, other) in names.sorted(by: { $0.key > $1.key }) {
            if let value = registryValue("bearer.auth.\(name)") {
                given.append(KeyValue(key: "sasl.oauthbearer.\(other)", value: value))
            } else if name != "scope" {
                throw Failure("bearer.auth.\(name) is not set, but OAUTHBEARER needs it")
            }
        }
        return try ClientProperties(file: nil, given: given).tokenSource(nil)
    }

    private static func login(with tokens: ClientTokens) -> RegistryConnection.Login {
        { () throws(RegistryError) -> String in
            do throws(WebError) {
                return "Bearer \(try tokens.token())"
            } catch {
                throw .unsent("there is no token for the registry: \(error.reason)")
            }
        }
    }

    private static func unknown(_ name: String, _ known: String) -> Failure {
        Failure("the value of \(name) is not supported", advice: "It takes \(known).")
    }
}

extension RegistryAddress {
    /// Reads the URLs that `source` names; a failure does not repeat them, since they can have a password.
    static func list(_ text: String, of source: String) throws(Failure) -> [RegistryAddress] {
        if let addresses = list(text) { return addresses }
        throw Failure(
            "\(source) is not a list of URLs",
            advice: "Write http://HOST:PORT or https://USER:PASSWORD@HOST:PORT/PATH, "
                + "with commas between several.", exitCode: ExitStatus.usage)
    }
}
