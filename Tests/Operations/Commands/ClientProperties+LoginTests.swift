import Configuration
import Encoding
import Security
import Syscalls
import Testing

@testable import Commands

struct ClientPropertiesLoginTests {
    private func login(_ properties: [String: String]) throws -> SaslCredentials? {
        let all = properties.merging(["security.protocol": "SASL_PLAINTEXT"]) { own, _ in own }
        return try ClientProperties(
            file: nil, given: all.map { KeyValue(key: $0.key, value: $0.value) }
        ).login()
    }

    private static let expected = SaslCredentials(.scramSHA512, user: "a", password: "b")

    @Test(arguments: [
        ["sasl.mechanism": "SCRAM-SHA-512", "sasl.username": "a", "sasl.password": "b"],
        ["sasl.mechanisms": "scram-sha-512", "sasl.username": "a", "sasl.password": "b"],
        [
            "sasl.mechanism": "SCRAM-SHA-512",
            "sasl.jaas.config":
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=a password=b;",
        ],
    ])
    func `the properties of Kafka and of librdkafka say how to log in`(
        properties: [String: String]
    ) throws {
        #expect(try login(properties) == Self.expected)
    }

    @Test func `a listener without SASL needs no login`() throws {
        #expect(try login(["security.protocol": "PLAINTEXT"]) == nil)
    }

    @Test(arguments: [
        [:], ["sasl.mechanism": "NTLM"], ["sasl.mechanism": "PLAIN", "sasl.username": "a"],
        ["sasl.mechanism": "PLAIN", "sasl.jaas.config": "x"],
    ])
    func `a mistake is reported before anything is sent`(properties: [String: String]) {
        #expect(throws: Failure.self) { try login(properties) }
    }

    @Test func `an empty extension is skipped, and one without a name is refused`() throws {
        func extensions(_ list: String) throws -> [String: String] {
            let given = [
                KeyValue(key: "enable.sasl.oauthbearer.unsecure.jwt", value: "true"),
                KeyValue(key: "sasl.oauthbearer.config", value: "principal=alice"),
                KeyValue(key: "sasl.oauthbearer.extensions", value: list),
            ]
            return try ClientProperties(file: nil, given: given).tokenSource(nil).extensions
        }
        #expect(try extensions("a=b,,c=d,") == ["a": "b", "c": "d"])
        #expect(throws: Failure.self) { try extensions("a=b,=") }
    }
}
