import Configuration
import Security
import Testing

@Suite struct SaslKerberosTests {
    private static let prefix = "listener.name.sasl_plaintext.gssapi."
    private static let keytab = #"useKeyTab=true keyTab="file:/k" principal="queue/h@R""#

    private func given(_ options: String, _ more: [String: String] = [:]) -> [String: String] {
        [
            "listeners": "SASL_PLAINTEXT://localhost:1", "sasl.enabled.mechanisms": "GSSAPI",
            "sasl.kerberos.service.name": "queue",
            Self.prefix + "sasl.jaas.config":
                "\(SaslMechanism.gssapi.loginModule) required \(options);",
        ].merging(more) { $1 }
    }

    @Test func `one keytab checks tickets and logs in to other nodes`() throws {
        let given = given(
            Self.keytab,
            [Self.prefix + "sasl.kerberos.principal.to.local.rules": "RULE:[1:$1], DEFAULT"])
        let configuration = try BrokerConfiguration(BrokerLayers(given: given))
        let login = configuration.logins["SASL_PLAINTEXT"]
        let rules = try KerberosRules(["RULE:[1:$1]", "DEFAULT"])
        #expect(
            login?.kerberos == KerberosService(principal: "queue/h@R", keytab: "/k", rules: rules))
        #expect(
            login?.own?.kerberos
                == KerberosCredentials(
                    principal: "queue/h@R", keys: .keytab("/k"), service: "queue"))
        #expect(try SecurityReview(configuration).check(given).isEmpty)
    }

    @Test(arguments: [
        "", "useTicketCache=true", #"useKeyTab=true keyTab="/k""#, keytab + " serviceName=other",
    ])
    func `a module that cannot work stops the start`(options: String) {
        #expect(throws: SettingError.self) {
            try BrokerConfiguration(BrokerLayers(given: given(options)))
        }
    }

    @Test func `without GSSAPI its settings are only worth a warning`() throws {
        let given = given(
            "",
            [
                "sasl.enabled.mechanisms": "SCRAM-SHA-512",
                "sasl.kerberos.principal.to.local.rules": "nonsense",
                Self.prefix + "sasl.enabled.mechanisms": "GSSAPI",
                "listener.name.gone.sasl.kerberos.service.name": "kafka",
            ])
        let configuration = try BrokerConfiguration(BrokerLayers(given: given))
        #expect(try SecurityReview(configuration).check(given).count == 5)
    }
}
