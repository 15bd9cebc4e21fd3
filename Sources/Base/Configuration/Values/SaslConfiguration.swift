package import Security

/// How clients log in on one listener with the protocol `SASL_PLAINTEXT` or `SASL_SSL`.
package struct SaslConfiguration: Sendable, Equatable {
    /// The mechanisms that clients can choose (`sasl.enabled.mechanisms`).
    package var mechanisms: [SaslMechanism]
    /// The passwords of PLAIN, by user.
    package var passwords: [String: String] = [:]
    /// For how long a login counts by each mechanism (`connections.max.reauth.ms`); for ever by the others.
    package var sessionMs: [SaslMechanism: Int64] = [:]

    /// How the tokens of OAUTHBEARER are checked; nil if the listener does not offer it.
    @Indirect package var bearer: BearerConfiguration?
    /// How the tickets of GSSAPI are checked; nil if the listener does not offer it.
    package var kerberos: KerberosService?

    /// How brokers log in to each other at this listener; nil if that is not set.
    ///
    /// For OAUTHBEARER it has no token: that is from ``tokens``.
    package var own: SaslCredentials?
    /// Where brokers get their tokens for OAUTHBEARER.
    @Indirect package var tokens: TokenSource?

    /// A listener that offers these mechanisms.
    package init(_ mechanisms: [SaslMechanism], passwords: [String: String] = [:]) {
        self.mechanisms = mechanisms
        self.passwords = passwords
    }
}

extension SaslConfiguration {
    /// Reads the settings of a listener.
    init(_ listener: ListenerEndpoint, _ values: SettingValues) throws(SettingError) {
        mechanisms = try Self.mechanisms(of: listener, values)
        if mechanisms.contains(.plain) {
            try Self.checkEncryption(of: listener, values)
            passwords = try Self.passwords(of: listener, values)
        }
        if mechanisms.contains(.oauthBearer) {
            let options = try Self.login(by: .oauthBearer, of: listener, values)?.options
            bearer = try BearerConfiguration(
                MechanismSettings(.oauthBearer, of: listener.name, values), options: options ?? [:])
        }
        if mechanisms.contains(.gssapi) {
            kerberos = try Self.kerberosService(of: listener, values)
        }
        try readOwnCredentials(of: listener, values)
        for mechanism in mechanisms {
            let limit = Self.sessionMs(mechanism, of: listener, values)
            if limit > 0 { sessionMs[mechanism] = limit }
        }
    }

    /// Reads how a node that is only a broker logs in to the controllers, whose listener it does not have.
    init(
        ofControllers listener: String, _ security: SecurityProtocol, _ values: SettingValues
    ) throws(SettingError) {
        mechanisms = SaslMechanism.allCases
        try readOwnCredentials(
            of: ListenerEndpoint(name: listener, security: security, host: "", port: 0), values)
        let named = values.text("sasl.mechanism.controller.protocol", of: listener)
            .flatMap { SaslMechanism(rawValue: $0.uppercased()) }
        mechanisms = [own?.mechanism ?? named ?? .scramSHA512]
    }

    /// The logins that other settings give; if those contradict each other, only the logins that both allow.
    func restricted(at listener: ListenerEndpoint, by values: SettingValues) -> SaslConfiguration {
        if let whole = try? SaslConfiguration(listener, values) { return whole }
        var result = self
        result.mechanisms = mechanisms.filter(
            ((try? Self.mechanisms(of: listener, values)) ?? []).contains)
        result.passwords = (try? Self.passwords(of: listener, values)) ?? [:]
        if kerberos != nil { result.kerberos = try? Self.kerberosService(of: listener, values) }
        if let own, values.layers.broker[Self.loginKey(own.mechanism, of: listener.name)] != nil {
            result.own = nil
        }
        return result
    }

    private static func mechanisms(
        of listener: ListenerEndpoint, _ values: SettingValues
    ) throws(SettingError) -> [SaslMechanism] {
        let key = "sasl.enabled.mechanisms"
        let place = values.place(of: key, for: listener.name)
        let names = listItems(values.text(key, of: listener.name) ?? "")
        guard !names.isEmpty else {
            throw .conflict([place], "\(place) is empty, so nobody could log in")
        }
        return try names.map { name throws(SettingError) in
            guard let mechanism = SaslMechanism(rawValue: name.uppercased()) else {
                throw .conflict(
                    [place],
                    "\(place) has \(name), but Strom supports only "
                        + SaslMechanism.allCases.map(\.rawValue).joined(separator: ", "))
            }
            return mechanism
        }
    }

    private static func sessionMs(
        _ mechanism: SaslMechanism, of listener: ListenerEndpoint, _ values: SettingValues
    ) -> Int64 {
        let key = "connections.max.reauth.ms"
        let prefix = SettingValues.prefix(of: listener.name) + mechanism.rawValue.lowercased()
        return (values.own("\(prefix).\(key)") ?? values.text(key, of: listener.name))
            .flatMap { Int64($0) } ?? 0
    }

    /// PLAIN sends the password as it is.
    private static func checkEncryption(
        of listener: ListenerEndpoint, _ values: SettingValues
    ) throws(SettingError) {
        let option = "strom.sasl.plain.without.tls"
        guard listener.security == .saslPlaintext, !listener.passesForLoopback, !values.flag(option)
        else { return }
        throw .conflict(
            ["listeners", option],
            "the listener \(listener.name) would receive passwords without encryption, because "
                + "sasl.enabled.mechanisms has PLAIN. Use SASL_SSL or SCRAM-SHA-512, or set "
                + "\(option)=true")
    }

    private static func passwords(
        of listener: ListenerEndpoint, _ values: SettingValues
    ) throws(SettingError) -> [String: String] {
        let login = try login(by: .plain, of: listener, values)
        let prefix = "user_"
        let users = (login?.options ?? [:]).filter { $0.key.hasPrefix(prefix) }
        guard !users.isEmpty else {
            let key = loginKey(.plain, of: listener.name)
            throw .conflict(
                [key, "sasl.enabled.mechanisms"],
                "\(key) has no user, so nobody could log in by PLAIN. It takes: "
                    + "\(SaslMechanism.plain.loginModule) required user_NAME=\"PASSWORD\";")
        }
        return Dictionary(
            uniqueKeysWithValues: users.map { (String($0.key.dropFirst(prefix.count)), $0.value) })
    }

    /// Reads the user and the password, the keytab or the source of tokens for the mechanism between brokers.
    ///
    /// Without a mechanism, the first one counts that has them.
    private mutating func readOwnCredentials(
        of listener: ListenerEndpoint, _ values: SettingValues
    ) throws(SettingError) {
        let controllers = listItems(values.text("controller.listener.names") ?? "")
        let isForControllers = controllers.contains { $0.uppercased() == listener.name }
        let key =
            isForControllers
            ? "sasl.mechanism.controller.protocol" : "sasl.mechanism.inter.broker.protocol"
        let place = values.place(of: key, for: listener.name)
        var candidates = mechanisms
        if let name = values.text(key, of: listener.name) {
            guard let chosen = mechanisms.first(where: { $0.rawValue == name.uppercased() }) else {
                // No node logs in at a listener that is only for clients.
                let isNamed = values.text("inter.broker.listener.name").map {
                    $0.uppercased() == listener.name
                }
                let hasProtocol = values.own("security.inter.broker.protocol").map {
                    trimmed($0) == listener.security.rawValue
                }
                guard isForControllers || isNamed ?? hasProtocol ?? true else { return }
                throw .conflict(
                    [place, "sasl.enabled.mechanisms"],
                    "\(place) is \(name), which is not in sasl.enabled.mechanisms")
            }
            candidates = [chosen]
        }
        for mechanism in candidates {
            let options = try Self.login(by: mechanism, of: listener, values)?.options ?? [:]
            if mechanism == .oauthBearer {
                let settings = MechanismSettings(mechanism, of: listener.name, values)
                tokens = try TokenSource(settings, options: options)
                own = tokens.map { SaslCredentials(token: "", extensions: $0.extensions) }
            } else if mechanism == .gssapi {
                own = try Self.kerberosCredentials(of: listener, values).map { SaslCredentials($0) }
            } else if let user = options["username"], let password = options["password"] {
                own = SaslCredentials(mechanism, user: user, password: password)
            }
            guard own == nil else { return }
        }
    }

    /// The setting with the login module of a listener and a mechanism.
    package static func loginKey(_ mechanism: SaslMechanism, of listener: String) -> String {
        let name = "sasl.jaas.config"
        return "\(SettingValues.prefix(of: listener))\(mechanism.rawValue.lowercased()).\(name)"
    }

    /// The setting with a file of login modules for all listeners.
    static let fileKey = "strom.sasl.jaas.file"

    /// The login module of a mechanism; nil if none is set.
    static func login(
        by mechanism: SaslMechanism, of listener: ListenerEndpoint, _ values: SettingValues
    ) throws(SettingError) -> JaasEntry? {
        let key = loginKey(mechanism, of: listener.name)
        guard let text = values.own(key), let entry = try? JaasEntry(text) else { return nil }
        guard entry.module == mechanism.loginModule else {
            throw .conflict(
                [key],
                "\(key) has the login module \(entry.module), but \(mechanism.rawValue) needs "
                    + mechanism.loginModule)
        }
        return entry
    }
}
