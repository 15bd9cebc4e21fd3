import Configuration
import Security
import Testing

struct BrokerConfigurationNodesTests {
    private static let own =
        #"org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="secret";"#
    private static let withController = [
        "listeners": "A://:1,B://:2,C://:3", "controller.listener.names": "C",
    ]

    private func read(_ settings: [String: String], _ more: [String: String] = [:]) throws
        -> BrokerConfiguration
    {
        var given = [
            "node.id": "1", "listeners": "A://:1,B://:2",
            "sasl.enabled.mechanisms": "SCRAM-SHA-512",
            "listener.security.protocol.map": "A:SASL_PLAINTEXT,B:SASL_PLAINTEXT,C:SASL_PLAINTEXT",
        ]
        for name in ["a", "b", "c"] {
            given["listener.name.\(name).scram-sha-512.sasl.jaas.config"] = Self.own
        }
        given.merge(settings) { $1 }
        given.merge(more) { $1 }
        return try BrokerConfiguration(BrokerLayers(given: given.filter { !$1.isEmpty }))
    }

    private func ofQuorum(_ configuration: BrokerConfiguration) -> [String] {
        ["A", "B", "C"].filter { configuration.logins[$0] != nil }.filter(
            configuration.servesQuorum)
    }

    @Test func `the quorum keeps to its own listener, or to the one between brokers`() throws {
        #expect(ofQuorum(try read(Self.withController)) == ["C"])
        #expect(ofQuorum(try read(["inter.broker.listener.name": "B"])) == ["B"])
        #expect(ofQuorum(try read([:])) == ["A", "B"])
        #expect(
            ofQuorum(try read(["process.roles": "broker", "controller.listener.names": "C"])) == [
                "C"
            ])
    }

    @Test func `a listener that the settings name as the voter's address serves the quorum`() throws
    {
        let voters = "controller.quorum.voters"
        #expect(ofQuorum(try read(Self.withController, [voters: "1@host:2"])) == ["B", "C"])
        #expect(ofQuorum(try read(Self.withController, [voters: "1@host:3"])) == ["C"])
    }

    @Test func `the login of the settings counts only where nodes connect`() throws {
        let configuration = try read(Self.withController, ["inter.broker.listener.name": "B"])
        let accepting = ["A", "B", "C"].filter {
            configuration.nodeCredentials(of: "node", .scramSHA512, on: $0) != nil
        }
        #expect(accepting == ["B", "C"])
        #expect(configuration.nodeCredentials(of: "node", .scramSHA256, on: "B") == nil)
        #expect(configuration.nodeLogin(as: "other", .scramSHA512)?.key == nil)
        #expect(
            configuration.nodeLogin(as: "node", .scramSHA512)?.key
                == "listener.name.b.scram-sha-512.sasl.jaas.config")
    }

    @Test func `a node that is only a broker needs a login for the controllers`() throws {
        let broker = [
            "process.roles": "broker", "controller.listener.names": "C",
            "controller.quorum.voters": "2@host:3",
        ]
        #expect(try read(broker).logins["C"]?.own?.user == "node")
        let key = "listener.name.c.scram-sha-512.sasl.jaas.config"
        let error = #expect(throws: SettingError.self) { try read(broker, [key: ""]) }
        #expect(error?.message.hasPrefix(key) == true)
    }

    @Test func `a broker that is alone starts without a login, and knows that it lacks one`() throws
    {
        let key = "listener.name.a.scram-sha-512.sasl.jaas.config"
        #expect(try read([:]).missingLogin == nil)
        #expect(try read([key: ""]).missingLogin?.message.hasPrefix(key) == true)
    }

    @Test func `a listener with a login does not stand in for a missing one without`() throws {
        let named = ["controller.listener.names": "C"]
        let map = "listener.security.protocol.map"
        #expect(ofQuorum(try read(named)) == ["A", "B"])
        #expect(
            ofQuorum(try read(named, [map: "A:SASL_PLAINTEXT,B:SASL_PLAINTEXT,C:PLAINTEXT"])) == [])
    }
}
