import Syscalls
import Testing

@testable import GatewayNetwork

struct PublishedPortTests {
    private let hosts: Set = [IPAddress(version4: 0xAC11_0001)]

    @Test(
        arguments: [
            ("172.17.0.1", 19092), ("127.0.0.1", 19092), ("::1", 19092), ("172.17.0.3", nil),
        ] as [(String, UInt16?)])
    func `only clients on the container's host use the published port`(
        peer: String, port: UInt16?
    ) throws {
        let published = try #require(PublishedPort(19092, of: "PLAINTEXT", hosts: hosts))
        let address = try #require(IPAddress(peer))
        #expect(published.port(for: address, at: "PLAINTEXT", port: 9092) == port)
        #expect(published.port(for: address, at: "OTHER", port: 9093) == nil)
    }

    @Test func `ports may be the same on the host`() throws {
        let published = try #require(PublishedPort(-1, of: "PLAINTEXT", hosts: hosts))
        #expect(published.port(for: .loopback4, at: "OTHER", port: 9093) == 9093)
        #expect(published.port(for: IPAddress(version4: 1), at: "OTHER", port: 9093) == nil)
        #expect(PublishedPort(0, of: "PLAINTEXT", hosts: hosts) == nil)
    }
}
