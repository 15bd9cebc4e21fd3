import Configuration
import Testing

@Suite struct RelayPortsTests {
    private func ports(_ text: String) throws(SettingError) -> RelayPorts {
        let settings = [
            "listeners": "INSIDE://:9092,OUTSIDE://:9093", "inter.broker.listener.name": "INSIDE",
            "listener.security.protocol.map": "INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT",
            "broker.rack": "a", RelayPorts.setting: text,
        ]
        return try BrokerConfiguration(BrokerLayers(given: settings)).diskless.relayPorts
    }

    @Test func `a range without a name belongs to the listener for clients`() throws {
        let ports = try ports("9100 - 9102")
        #expect(ports.port(for: 2, on: "OUTSIDE") == 9102)
        #expect(ports.port(for: 3, on: "OUTSIDE") == nil)
        #expect(ports.port(for: 2, on: "INSIDE") == nil)
    }

    @Test func `the text of a registration gives the same ports`() throws {
        let ports = try ports("outside:9200-9203, inside:9100-9103")
        #expect("\(ports)" == "INSIDE:9100-9103,OUTSIDE:9200-9203")
        #expect(RelayPorts("\(ports)") == ports)
    }

    @Test(arguments: [
        "9100", "9103-9100", "0-3", "9100-70000", "10000-11000", "9100-9103,9200-9203", "9090-9099",
        "INSIDE:9100-9103,OUTSIDE:9103-9106", "OTHER:9100-9103",
    ])
    func `ranges that cannot work are refused`(text: String) {
        #expect(throws: SettingError.self) { try ports(text) }
    }
}
