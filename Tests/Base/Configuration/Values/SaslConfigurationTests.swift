import Configuration
import Security
import Testing

struct SaslConfigurationTests {
    private static let users =
        #"org.apache.kafka.common.security.plain.PlainLoginModule required "#
        + #"username="admin" password="a" user_admin="a" user_bob="b";"#
    private static let plain = [
        "listeners": "SASL_PLAINTEXT://localhost:9092", "sasl.enabled.mechanisms": "PLAIN",
        "listener.name.sasl_plaintext.plain.sasl.jaas.config": users,
    ]

    @Test func `a listener has the users of its login module`() throws {
        let broker = try BrokerConfiguration(BrokerLayers(given: Self.plain))
        var expected = SaslConfiguration([.plain], passwords: ["admin": "a", "bob": "b"])
        expected.own = SaslCredentials(.plain, user: "admin", password: "a")
        #expect(broker.logins == ["SASL_PLAINTEXT": expected])
    }

    @Test func `a setting of one listener replaces that of all`() throws {
        let given = Self.plain.merging([
            "sasl.enabled.mechanisms": "GSSAPI",
            "listener.name.sasl_plaintext.sasl.enabled.mechanisms": "plain",
        ]) { _, new in new }
        let broker = try BrokerConfiguration(BrokerLayers(given: given))
        #expect(broker.logins["SASL_PLAINTEXT"]?.mechanisms == [.plain])
    }

    @Test(arguments: [
        ("sasl.enabled.mechanisms", "GSSAPI"),
        ("sasl.enabled.mechanisms", "PLAIN,X"),
        ("sasl.enabled.mechanisms", ""),
        ("listener.name.sasl_plaintext.plain.sasl.jaas.config", "x"),
        ("listener.name.sasl_plaintext.plain.sasl.jaas.config", "org.x.Y required user_a=\"b\";"),
        (
            "listener.name.sasl_plaintext.plain.sasl.jaas.config",
            "\(SaslMechanism.plain.loginModule) required username=\"a\" password=\"b\";"
        ),
        ("listeners", "SASL_PLAINTEXT://:9092"),
        ("listeners", "SASL_PLAINTEXT://10.0.0.1:9092"),
    ])
    func `a mistake stops the start, and the error names the setting`(
        name: String, value: String
    ) throws {
        let given = Self.plain.merging([name: value]) { _, new in new }
        do throws(SettingError) {
            _ = try BrokerConfiguration(BrokerLayers(given: given))
            Issue.record("it was accepted")
        } catch {
            #expect(error.names.contains(name))
            #expect(error.message.contains(name) || name == "listeners")
            #expect(!error.message.contains("user_a=\"b\""))
        }
    }

    @Test func `without its users a listener does not open`() {
        var given = Self.plain
        given["listener.name.sasl_plaintext.plain.sasl.jaas.config"] = nil
        #expect(throws: SettingError.self) { try BrokerConfiguration(BrokerLayers(given: given)) }
    }

    @Test func `an option allows PLAIN without TLS for other machines`() throws {
        let given = Self.plain.merging([
            "listeners": "SASL_PLAINTEXT://:9092", "strom.sasl.plain.without.tls": "true",
        ]) { _, new in new }
        #expect(try BrokerConfiguration(BrokerLayers(given: given)).logins.count == 1)
    }

    private static let prefix = "listener.name.sasl_plaintext."
    private static let bothUsers = [
        "listeners": "SASL_PLAINTEXT://localhost:1",
        "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
        prefix + "plain.sasl.jaas.config":
            "\(SaslMechanism.plain.loginModule) required user_alice=a user_bob=b;",
    ]

    @Test func `the default for one listener is a change where the general value is another`()
        throws
    {
        let started = try BrokerConfiguration(BrokerLayers(given: Self.bothUsers))
        let change = [Self.prefix + "sasl.enabled.mechanisms": "SCRAM-SHA-256,SCRAM-SHA-512"]
        #expect(started.isChanged(by: BrokerLayers(broker: change, given: Self.bothUsers)))
    }

    @Test func `changes that contradict the start's settings still keep users out`() throws {
        var layers = BrokerLayers(given: Self.bothUsers)
        layers.given["sasl.mechanism.inter.broker.protocol"] = "SCRAM-SHA-512"
        let started = try BrokerConfiguration(layers)
        layers.broker = [
            Self.prefix + "sasl.enabled.mechanisms": "PLAIN",
            Self.prefix + "plain.sasl.jaas.config":
                "\(SaslMechanism.plain.loginModule) required user_alice=a;",
        ]
        #expect(throws: SettingError.self) { try BrokerConfiguration(layers) }
        let login = started.withSecurity(of: layers).logins["SASL_PLAINTEXT"]
        #expect(login?.mechanisms == [.plain])
        #expect(login?.passwords == ["alice": "a"])
    }
}
