import Configuration
import Security
import Testing

@Suite struct SecurityReviewTests {
    private enum Outcome: Equatable {
        case changes
        case warning
        case refusal
        /// The node is as it would be without the setting, and says nothing.
        case silence
    }

    private static let module =
        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule"
    private static let unsecured = "OAuthBearerUnsecuredValidatorCallbackHandler"

    /// A node with one listener, `OUT_SIDE`, and all that it needs to use each setting.
    private static func base(_ security: SecurityProtocol) -> [String: String] {
        var given = [
            "listeners": "OUT_SIDE://localhost:1",
            "listener.security.protocol.map": "OUT_SIDE:\(security.rawValue),ELSEWHERE:SASL_SSL",
        ]
        if security.usesTLS {
            given["ssl.keystore.location"] = "own"
            given["ssl.truststore.location"] = "trusted"
        }
        guard security.requiresAuthentication else { return given }
        given["sasl.enabled.mechanisms"] = "OAUTHBEARER,SCRAM-SHA-512"
        for (key, value) in [
            ("jwks.endpoint.url", "file:///keys"), ("expected.issuer", "issuer"),
            ("token.endpoint.url", "https://localhost/token"),
            ("client.credentials.client.id", "id"), ("client.credentials.client.secret", "secret"),
        ] {
            given["sasl.oauthbearer." + key] = value
        }
        return given
    }

    /// The settings that say what they do, each with a value that is not its default.
    private static let samples: [(key: String, value: String)] = {
        let chosen = [
            "ssl.client.auth": "required", "ssl.enabled.protocols": "TLSv1.3",
            "ssl.endpoint.identification.algorithm": "none",
            "sasl.enabled.mechanisms": "SCRAM-SHA-256",
            "sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-512",
            "sasl.jaas.config": "\(module) required extension_a=\"b\";",
            "sasl.server.callback.handler.class": unsecured, "strom.admin.users": "a:b",
            "strom.add.scram": "SCRAM-SHA-512=[name=a,password=b]", "super.users": "User:a",
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        ]
        let rows =
            (BrokerSettings.sections.first { $0.title == "Security" }?.rows ?? [])
            .filter { !$0.summary.hasPrefix("No effect") }
            + ["authorizer.class.name", "super.users", "allow.everyone.if.no.acl.found"]
            .compactMap(BrokerSettings.row)
        // These are read before the configuration, or allow what it would refuse.
        let others = [
            "strom.sasl.jaas.file", "strom.sasl.plain.without.tls",
            "sasl.oauthbearer.allow.unverified.issuer",
        ]
        return rows.filter { !others.contains($0.name) }.map { row in
            let usual =
                switch row.kind {
                case .boolean: row.fallback == "true" ? "false" : "true"
                case .int, .short, .long: "777"
                case .double: "0.125"
                default: row.name.hasSuffix(".url") ? "https://localhost/other" : "other"
                }
            return (row.name, chosen[row.name] ?? usual)
        }
    }()

    /// All that the parts of a node read of its settings of security.
    private func effects(_ configuration: BrokerConfiguration) throws -> [any Equatable] {
        [
            try configuration.tls(of: configuration.listeners[0]),
            try configuration.peerTLS(toListener: "OUT_SIDE"), configuration.logins,
            configuration.authorization, configuration.connections, configuration.tokens,
            configuration.admin.users, configuration.firstUsers,
        ]
    }

    private func outcome(
        _ name: String, _ value: String, beside base: [String: String]
    ) throws -> Outcome {
        func isSame<Value: Equatable>(_ one: Value, _ other: any Equatable) -> Bool {
            one == other as! Value
        }
        let flags = (base.map { ($0, $1) } + [(name, value)]).map { key, value in
            GivenSettings.Flag("--override \(key)", key, value)
        }
        let given = GivenSettings(flags: flags, file: ("f", ""))
        do {
            let after = try BrokerConfiguration(BrokerLayers(given: given.values))
            let warnings = try SecurityReview(after).check(given.values).map(given.explained)
            if (given.warnings + warnings).contains(where: { $0.contains(name) }) {
                return .warning
            }
            let before = try BrokerConfiguration(BrokerLayers(given: base))
            let pairs = zip(try effects(before), try effects(after))
            return pairs.allSatisfy { isSame($0, $1) } ? .silence : .changes
        } catch let error as SettingError {
            let sentence = given.explained(error)
            #expect(sentence.contains(name), "\(sentence)")
            return .refusal
        }
    }

    @Test(arguments: SecurityProtocol.allCases)
    func `no setting of security is dropped without a word`(security: SecurityProtocol) throws {
        let prefixes = [
            "out_side.", "OUT_SIDE.", "out.side.", "out_side.oauthbearer.",
            "out_side.scram-sha-512.",
            "out_side.scram.", "elsewhere.", "outside.",
        ]
        #expect(Self.samples.count > 45)
        for (key, value) in Self.samples {
            for prefix in [""] + prefixes.map({ "listener.name." + $0 }) {
                let found = try outcome(prefix + key, value, beside: Self.base(security))
                #expect(found != .silence, "\(prefix + key)")
            }
        }
    }

    @Test(arguments: [
        ("ssl.client.auth", "required"), ("ssl.truststore.location", "other"),
        ("ssl.enabled.protocols", "TLSv1.3"), ("ssl.cipher.suites", "TLS_AES_256_GCM_SHA384"),
        ("sasl.enabled.mechanisms", "SCRAM-SHA-512"), ("connections.max.reauth.ms", "1000"),
        ("sasl.oauthbearer.expected.audience", "kafka"),
    ])
    func `a protection for a listener takes effect, or stops the start`(key: String, value: String)
        throws
    {
        let secured = Self.base(.saslSSL)
        for listener in ["out_side", "OUT_SIDE", "out.side"] {
            let name = "listener.name.\(listener).\(key)"
            #expect(try outcome(name, value, beside: secured) == .changes, "\(name)")
            #expect(try outcome(name, value, beside: Self.base(.plaintext)) == .refusal, "\(name)")
        }
        let wrong = [
            "listener.name.outside.\(key)", "listener.name.elsewhere.\(key)",
            "listener.name.out_side.scram.\(key)", "listener.name.out_side.\(key.dropLast())",
            "listeners.name.out_side.\(key)", "listener.out_side.\(key)",
        ]
        for name in wrong {
            #expect(try outcome(name, value, beside: secured) == .refusal, "\(name)")
        }
    }

    @Test(arguments: [
        ("ssl.client.auht", "required"), ("SSL.client.auth", "required"),
        ("authorizer.classname", "x"), ("principal.builder.class", "com.example.Principals"),
        ("listener.name.out_side.super.users", "User:a"),
        ("listener.name.out_side.scram-sha-512.sasl.server.callback.handler.class", "a.Passwords"),
        ("ssl.endpoint.identification.algorithm", "htps"), ("super.users", "User:a"),
        ("create.topic.policy.class.name", "a.Policy"), ("client.quota.callback.class", "a.Quotas"),
        ("log.retention.hour", "-1"), ("log.retention.days", "30"), ("min.insync.replica", "2"),
        ("listener.security.protocol.map", "OUT_SIDE:SASL_SSL,out_side:PLAINTEXT"),
    ])
    func `other protections that would be lost stop the start`(name: String, value: String) throws {
        #expect(try outcome(name, value, beside: Self.base(.saslSSL)) == .refusal)
    }

    @Test func `the listener between brokers must have the protocol that is asked for`() throws {
        let base = Self.base(.plaintext).merging(["inter.broker.listener.name": "OUT_SIDE"]) { $1 }
        #expect(try outcome("security.inter.broker.protocol", "SSL", beside: base) == .refusal)
    }

    @Test func `nodes with different listeners can share their settings`() throws {
        let shared = [
            "controller.listener.names": "C", "controller.quorum.voters": "1@localhost:1",
            "listener.security.protocol.map": "C:SSL,OUT:SSL", "ssl.keystore.location": "own",
            "ssl.truststore.location": "trusted", "listener.name.c.ssl.client.auth": "required",
            "listener.name.out.ssl.enabled.protocols": "TLSv1.3",
            "confluent.metrics.reporter.ssl.truststore.location": "other",
        ]
        for (role, id, listener, count) in [("controller", 1, "C", 1), ("broker", 2, "OUT", 0)] {
            let given = shared.merging(
                ["process.roles": role, "node.id": "\(id)", "listeners": "\(listener)://:1"]
            ) { $1 }
            let review = SecurityReview(try BrokerConfiguration(BrokerLayers(given: given)))
            #expect(try review.check(given).count == count)
        }
    }

    @Test(arguments: [
        ("listener.name.OUT_SIDE.ssl.client.auth", "it is spelled listener.name.out_side.ssl"),
        ("listener.name.https.ssl.keystore.location", "only with a restart"),
        ("ssl.client.auth", "only for listeners with the protocol SSL"),
    ])
    func `a change that would not be read is refused`(name: String, cause: String) throws {
        let given = Self.base(.saslSSL).merging(["strom.admin.listener": "HTTPS://:2"]) { $1 }
        let changed = [name: "required"]
        let review = SecurityReview(
            try BrokerConfiguration(BrokerLayers(broker: changed, given: given)))
        let error = #expect(throws: SettingError.self) { try review.check(changed: changed) }
        #expect(error?.message.contains(cause) ?? false)
    }

    @Test(arguments: [
        ("strom.ssl.client.auth", "required"), ("strom.ssl.client.auht", "required"),
        ("strom.listener.out_side.ssl.client.auth", "required"), ("admin.users", "a:b"),
        ("ssl.client.authentication", "required"), ("authorizer.class", "a.StandardAuthorizer"),
        ("ssl.truststore.locaton", "other"), ("inter.broker.listner.name", "OUT_SIDE"),
        ("security.interbroker.protocol", "SSL"), ("controller.listeners.names", "C"),
        ("listeners.security.protocol.map", "C:SSL"), ("listener", "ELSEWHERE://:1"),
        (
            "listener.name.out_side.oauthbearer.sasl.jaas.config",
            "\(SecurityReviewTests.module) required ssl.trustore.location=ca;"
        ),
    ])
    func `a misspelt protection stops the start`(name: String, value: String) throws {
        #expect(try outcome(name, value, beside: Self.base(.saslSSL)) == .refusal)
    }

    @Test(arguments: [
        ("inter.broker.listner.name", "OUT_SIDE"), ("controller.listeners.names", "C"),
        ("listener", "OUT_SIDE://:1"), ("admin.user", "admin"), ("super.user", "User:a"),
        ("strom.sasl.jaas.file", "logins"), ("ssl.enabled.mechanisms", "PLAIN,SSL"),
    ])
    func `a mistake that protects nothing less is a warning`(name: String, value: String) throws {
        let base = Self.base(.plaintext).merging([
            "super.users": "User:a",
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        ]) { $1 }
        #expect(try outcome(name, value, beside: base) == .warning)
    }

    @Test func `a controller takes the settings of the brokers' listeners, unless it lacks them`()
        throws
    {
        let module = "org.apache.kafka.common.security.plain.PlainLoginModule required"
        let own = [
            "process.roles": "controller", "node.id": "1", "listeners": "QUORUM://:1",
            "controller.listener.names": "QUORUM", "controller.quorum.voters": "1@localhost:1",
            "listener.security.protocol.map": "QUORUM:SSL", "ssl.keystore.location": "own",
            "ssl.truststore.location": "trusted",
        ]
        func check(_ name: String, _ value: String) throws -> Int {
            let given = own.merging([name: value]) { $1 }
            return try SecurityReview(try BrokerConfiguration(BrokerLayers(given: given)))
                .check([name: value]).count
        }
        #expect(try check("listener.name.client.plain.sasl.jaas.config", module + ";") == 1)
        for name in ["client.ssl.client.auth", "quorun.sasl.enabled.mechanisms"] {
            #expect(throws: SettingError.self) {
                try check("listener.name." + name, name.hasSuffix("auth") ? "required" : "PLAIN")
            }
        }
    }

    @Test func `a stored value cannot have a reference`() throws {
        let review = SecurityReview(try BrokerConfiguration(BrokerLayers(given: [:])))
        try review.checkForAnyNode(["listener.name.ssl.ssl.key.password": "a$b"])
        #expect(throws: SettingError.self) {
            try review.checkForAnyNode(["listener.name.ssl.ssl.key.password": "${env:A}"])
        }
    }

    @Test func `a misspelling is found among many changes, also for other nodes`() throws {
        var changes = Dictionary(uniqueKeysWithValues: (0..<200).map { ("plugin.\($0)", "1") })
        let review = SecurityReview(try BrokerConfiguration(BrokerLayers(given: [:])))
        try review.checkForAnyNode(changes)
        changes["super.user"] = "User:a"
        #expect(throws: SettingError.self) { try review.checkForAnyNode(changes) }
        #expect(throws: SettingError.self) { try review.check(changed: changes) }
    }

    @Test(arguments: [
        ("ssl.client.auth", "required", "listener.name.out_side.ssl.client.auth is stronger"),
        ("ssl.enabled.protocols", "TLSv1.3", "on the admin listener"),
    ])
    func `a change that misses a listener is refused`(name: String, value: String, cause: String)
        throws
    {
        func check(_ given: [String: String]) throws {
            let layers = BrokerLayers(broker: [name: value], given: given)
            try SecurityReview(try BrokerConfiguration(layers)).check(changed: layers.broker)
        }
        try check(Self.base(.ssl))
        let more = [
            "strom.admin.listener": "HTTPS://:2", "listener.name.out_side.ssl.client.auth": "none",
        ]
        let error = #expect(throws: SettingError.self) {
            try check(Self.base(.ssl).merging(more) { $1 })
        }
        #expect(error?.message.contains(cause) ?? false)
    }
}
