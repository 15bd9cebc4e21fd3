import Configuration
import Syscalls
import Testing

@testable import Server

struct QuorumDiscoveryTests {
    private func place(_ servers: String, _ given: [String: String] = [:]) throws -> QuorumDiscovery
    {
        var settings = ["listeners": "PLAINTEXT://127.0.0.1:7"].merging(given) { _, later in later }
        settings["controller.quorum.bootstrap.servers"] = servers
        return QuorumDiscovery(try BrokerConfiguration(BrokerLayers(given: settings)))
    }

    @Test func `a node finds itself by its port and address`() throws {
        let place = try place("127.0.0.1:8,127.0.0.1:7,127.0.0.2:7")
        #expect(place.isServer)
        #expect(place.isFirst)
        #expect(place.others.map(\.description) == ["127.0.0.1:8", "127.0.0.2:7"])
        #expect(try !self.place("127.0.0.1:6,127.0.0.1:7").isFirst)
        #expect(try !self.place("127.0.0.1:6").isServer)
    }

    @Test func `a listener on all addresses has those of the machine, and its name`() throws {
        let everywhere = ["listeners": "PLAINTEXT://:7"]
        for host in ["localhost", Process.hostName, LocalAddresses.primary?.description] {
            guard let host, !host.contains(":") else { continue }
            #expect(try place("\(host):7", everywhere).others.isEmpty, "\(host)")
        }
        #expect(try !place("192.0.2.77:7", everywhere).isServer)
    }

    @Test func `an advertised address counts, whatever port it has here`() throws {
        let settings = [
            "listeners": "PLAINTEXT://:9092,CONTROLLER://:7",
            "advertised.listeners": "PLAINTEXT://x:9092,CONTROLLER://controller.example:9093",
            "controller.listener.names": "CONTROLLER",
        ]
        #expect(try place("controller.example:9093", settings).others.isEmpty)
        #expect(try !place("x:9092", settings).isServer)
    }
}
