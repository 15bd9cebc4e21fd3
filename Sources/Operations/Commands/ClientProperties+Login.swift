import Configuration
package import KafkaClient
internal import OAuth
package import Security
package import Syscalls

extension ClientProperties {
    /// The client id, the software name and the login that a command sends to brokers.
    ///
    /// A zone in the id has brokers name stand-ins as leaders. So only a command that `movesRecords` sends it.
    package func clientIdentity(
        defaultID: String, at brokers: String, movesRecords: Bool = false
    ) throws -> ClientIdentity {
        let id: String = self["client.id"] ?? defaultID
        let (login, token) = try read { try $0.identity(at: brokers) }
        return ClientIdentity(
            id: movesRecords ? id : ClientRoute(of: id).name, software: Version.software,
            version: Version.number, login: login, token: token,
            usesIam: try login != nil && usesIam(loginModule()))
    }

    /// How the client logs in to these brokers, and where it gets its tokens if the mechanism needs them.
    func identity(at brokers: String) throws(Failure)
        -> (login: SaslCredentials?, token: ClientIdentity.Token?)
    {
        let login = try login()
        guard login?.mechanism == .oauthBearer else { return (login, nil) }
        let entry: JaasEntry? = try loginModule()
        if usesIam(entry) { return (login, try iamTokens(entry, for: brokers)) }
        let source = try tokenSource(entry)
        return (
            SaslCredentials(token: "", extensions: source.extensions),
            ClientTokens(source).forClient
        )
    }

    /// How to log in, in the properties of Kafka or librdkafka; nil if the listener requires no authentication.
    func login() throws(Failure) -> SaslCredentials? {
        guard self["security.protocol"]?.uppercased().hasPrefix("SASL_") ?? false else {
            return nil
        }
        let entry = try loginModule()
        let mechanism = try mechanism(of: entry)
        if mechanism == .oauthBearer { return SaslCredentials(token: "") }
        if mechanism == .gssapi { return SaslCredentials(try kerberos(entry)) }
        let user = self["sasl.username"] ?? entry?.options["username"]
        let password = self["sasl.password"] ?? entry?.options["password"]
        guard let user, let password else {
            throw Failure(
                "the properties have no user and password",
                advice: "Set sasl.username and sasl.password, or sasl.jaas.config.")
        }
        return SaslCredentials(mechanism, user: user, password: password)
    }

    /// Without a login module or a keytab, the tickets are those of `kinit`.
    private func kerberos(_ entry: JaasEntry?) throws(Failure) -> KerberosCredentials {
        let service = self["sasl.kerberos.service.name"]
        guard let entry else {
            let keytab = self["sasl.kerberos.keytab"]
            return KerberosCredentials(
                principal: self["sasl.kerberos.principal"] ?? "",
                keys: keytab.map { .keytab($0) } ?? .ticketCache(""), service: service ?? "kafka")
        }
        do throws(KerberosError) {
            return try KerberosCredentials(options: entry.options, service: service)
        } catch {
            throw Failure("sasl.jaas.config \(error.reason)")
        }
    }

    /// The user and the password for an admin listener, whatever the protocol of the brokers is.
    package func basicCredentials() throws(Failure) -> BasicCredentials? {
        let options = try loginModule()?.options ?? [:]
        guard let user = self["sasl.username"] ?? options["username"],
            let password = self["sasl.password"] ?? options["password"]
        else { return nil }
        return BasicCredentials(user: user, password: password)
    }

    /// The `Authorization` header with which this client logs in to a broker's admin listener.
    package func authorization() throws(Failure) -> String? {
        if let password = try basicCredentials() { return password.header }
        guard let tokens = try sharedTokens() else { return nil }
        do throws(WebError) {
            return "Bearer \(try tokens.token())"
        } catch {
            throw Failure("there is no token to log in with: \(error.reason)")
        }
    }

    /// The tokens for the brokers, if their HTTP listeners may get them too.
    ///
    /// A token for Amazon MSK opens all clusters of its identity, so it is shown only to brokers.
    func sharedTokens() throws(Failure) -> ClientTokens? {
        guard try login()?.mechanism == .oauthBearer else { return nil }
        let entry: JaasEntry? = try loginModule()
        return usesIam(entry) ? nil : ClientTokens(try tokenSource(entry))
    }

    /// The entry of `sasl.jaas.config`, if there is one.
    func loginModule() throws(Failure) -> JaasEntry? {
        guard let text = self["sasl.jaas.config"] else { return nil }
        do throws(JaasError) {
            return try JaasEntry(text)
        } catch {
            throw Failure("sasl.jaas.config is not in JAAS format: \(error.reason)")
        }
    }

    /// The mechanism by Kafka's property or librdkafka's.
    var mechanismName: String? { self["sasl.mechanism"] ?? self["sasl.mechanisms"] }

    private func mechanism(of entry: JaasEntry?) throws(Failure) -> SaslMechanism {
        if usesIam(entry) { return .oauthBearer }
        let known = SaslMechanism.allCases
        let advice: String =
            "It takes \((known.map(\.rawValue) + [Self.iamMechanism]).joined(separator: ", "))."
        guard let name = mechanismName else {
            let found = known.first { $0.loginModule == entry?.module }
            guard let found else {
                throw Failure("sasl.mechanism is not set", advice: advice)
            }
            return found
        }
        guard let mechanism = SaslMechanism(rawValue: name.uppercased()) else {
            throw Failure("sasl.mechanism=\(name) is not supported", advice: advice)
        }
        return mechanism
    }
}
