import Configuration
import GatewayNetwork
import Syscalls
import Testing

@Suite struct ConnectionLimitsTests {
    @Test(arguments: [
        (openFiles: 1_048_576, memory: 1 << 30, expected: 16_384),
        (openFiles: 8192, memory: 1 << 34, expected: 7168),
        (openFiles: 1024, memory: 1 << 34, expected: 768),
        (openFiles: 1_048_576, memory: 96 << 20, expected: 1536),
    ])
    func `memory and descriptors bound the connections`(
        openFiles: Int, memory: Int, expected: Int
    ) {
        let limits = ConnectionLimits(
            BrokerConfiguration(), openFiles: openFiles, memory: memory)
        #expect(limits.connections == expected)
    }

    @Test func `SE5: connections with TLS take more memory, so there are fewer`() {
        var configuration = BrokerConfiguration()
        configuration.listeners = [ListenerEndpoint(name: "A", security: .ssl, host: "", port: 0)]
        #expect(
            ConnectionLimits(configuration, openFiles: 8192, memory: 96 << 20).connections == 384)
    }

    @Test func `brokers have a listener of their own where there are several`() {
        var configuration = BrokerConfiguration()
        func peerListener() -> String? {
            ConnectionLimits(configuration, openFiles: 1024, memory: 1 << 30).peerListener
        }
        configuration.listeners = ["A", "B"].map {
            ListenerEndpoint(name: $0, security: .plaintext, host: "", port: 0)
        }
        #expect(peerListener() == "A")
        configuration.interBrokerListenerName = "B"
        #expect(peerListener() == "B")
        configuration.listeners.removeLast()
        #expect(peerListener() == nil)
    }

    @Test func `overrides per address are taken over`() {
        var configuration = BrokerConfiguration()
        configuration.connections.maxCountPerIPOverrides = [
            "127.0.0.1": 3, "::1": 4, "a.example": 5,
        ]
        let limits = ConnectionLimits(configuration, openFiles: 1024, memory: 1 << 30)
        #expect(limits.perAddressOverrides == [.loopback4: 3, .loopback6: 4])
        #expect(limits.perNameOverrides == ["a.example": 5])
    }
}
