import Configuration
import Testing

@testable import Server

struct OpenListenersTests {
    @Test func `a name that only looks like loopback still starts with clear passwords`() throws {
        let given = [
            "listeners": "SASL_PLAINTEXT://127.0.0.1.example:1", "sasl.enabled.mechanisms": "PLAIN",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config":
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_a=\"b\";",
        ]
        let configuration = try BrokerConfiguration(BrokerLayers(given: given))
        #expect(configuration.listeners.map(\.isLoopback) == [false])
    }

    @Test(
        arguments: [
            (
                "SASL_PLAINTEXT://:1,C://:2", "C",
                "the listener C for controllers asks for no credentials"
            ),
            ("SASL_PLAINTEXT://:1,C://localhost:2", "C", nil),
            ("PLAINTEXT://:1,C://:2", "C", nil),
            ("SSL://:1,C://:2", "C", "the listener C for controllers is not encrypted"),
            ("SASL_PLAINTEXT://:1", "C", "no other node can join"),
            ("PLAINTEXT://:1", "C", nil),
            (
                "PLAINTEXT://:1,SASL_PLAINTEXT://:2", nil,
                "the listeners PLAINTEXT, SASL_PLAINTEXT all"
            ),
            ("SASL_PLAINTEXT://:1", nil, nil),
        ] as [(String, String?, String?)])
    func `a way around the login of clients is named`(
        listeners: String, controllers: String?, beginning: String?
    ) throws {
        var given = ["listeners": listeners]
        given["controller.listener.names"] = controllers
        if listeners.hasPrefix("SSL") { given["ssl.keystore.location"] = "broker.pem" }
        let configuration = try BrokerConfiguration(BrokerLayers(given: given))
        let sentences = OpenListeners.sentences(aboutControllers: configuration)
        #expect(
            sentences.map { $0.hasPrefix(beginning ?? "?") } == (beginning == nil ? [] : [true]))
        let alerts = OpenListeners.alerts(aboutControllers: configuration)
        #expect(alerts.count == (beginning?.hasPrefix("the listener C") == true ? 1 : 0))
    }
}
