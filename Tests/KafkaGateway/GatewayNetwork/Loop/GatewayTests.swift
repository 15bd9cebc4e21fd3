import Configuration
import GatewayNetwork
import KafkaGateway
import KafkaProtocol
import Syscalls
import Testing

@testable import GatewayFixtures

@Suite(.serialized) struct GatewayTests {
    @Test func `a request is answered with its correlation id`() throws {
        let gateway = try TestGateway(loops: 2)
        let client = try gateway.client()
        try client.send(.heartbeat, generation: 7)
        #expect(try client.answer() == .init(correlationID: 0, code: 7))
    }

    @Test func `an unknown key, an unknown version and a malformed body end the connection`()
        throws
    {
        let gateway = try TestGateway()
        var frames: [[UInt8]] = []
        let maker = try gateway.client()
        frames.append(maker.frame(ApiKey(rawValue: 999)))
        frames.append(maker.frame(ApiKey(rawValue: -1)))
        frames.append(maker.frame(.heartbeat, version: 5))
        // A group's name of 32,767 bytes that are not there.
        frames.append([0, 0, 0, 12, 0, 12, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF, 0x7F, 0xFF])
        frames.append([0, 0, 0, 0])
        frames.append([0xFF, 0xFF, 0xFF, 0xFF])
        frames.append([0x7F, 0xFF, 0xFF, 0xFF])
        for frame in frames {
            let client = try gateway.client()
            try client.send(.heartbeat, generation: 1)
            try client.send(frame)
            #expect(try client.answer()?.code == 1)
            #expect(try client.answer() == nil, "\(frame)")
        }
    }

    @Test func `the largest request follows the largest message that a topic allows`() throws {
        let gateway = try TestGateway(loops: 2, memory: 1 << 30)
        // 90,000,000 bytes are announced.
        let announced: [UInt8] = [0x05, 0x5D, 0x4A, 0x80]
        let refused = try gateway.client()
        try refused.send(announced)
        #expect(try refused.answer() == nil)
        try gateway.create("large", configs: [("max.message.bytes", "95000000")])
        Thread.sleep(milliseconds: 50)
        for _ in 0..<2 {
            let taken = try gateway.client()
            try taken.send(announced + [0])
            #expect(try !taken.socket.descriptor.waitUntilReadable(milliseconds: 100))
        }
    }

    @Test(arguments: [
        ["max.connections": "0"], ["max.connections.per.ip": "0"],
        ["max.connections.per.ip.overrides": "127.0.0.1:0"], ["max.connection.creation.rate": "0"],
    ])
    func `no limit keeps the machine itself from changing it back`(limit: [String: String]) throws {
        let gateway = try TestGateway(changed: limit)
        let clients = try (0..<2).map { _ in try gateway.client() }
        for client in clients {
            try client.send(.heartbeat, generation: 3)
            #expect(try client.answer()?.code == 3)
        }
    }

    @Test func `over max connections per ip a connection is closed at once`() throws {
        let gateway = try TestGateway { $0.connections.maxCountPerIP = 2 }
        let first = try gateway.client()
        let second = try gateway.client()
        for client in [first, second] {
            try client.send(.heartbeat)
            #expect(try client.answer() != nil)
        }
        let third = try gateway.client()
        #expect(try third.answer() == nil)
    }

    @Test func `a limit that was changed while running holds at once, and after a restart`() throws
    {
        let limited = ["max.connections.per.ip": "1"]
        let changed = try TestGateway(loops: 2)
        try changed.set(limited)
        for gateway in [changed, try TestGateway(loops: 2, changed: limited)] {
            let first = try gateway.client()
            try first.send(.heartbeat)
            #expect(try first.answer() != nil)
            #expect(try gateway.client().answer() == nil)
            try first.send(.heartbeat)
            #expect(try first.answer() != nil)
        }
    }

    @Test func `connections are spread over the loops`() throws {
        let gateway = try TestGateway(loops: 3)
        let clients = try (0..<9).map { _ in try gateway.client() }
        for client in clients {
            try client.send(.heartbeat)
            #expect(try client.answer() != nil)
        }
    }

    @Test func `an idle connection is closed, one that waits is not`() throws {
        let gateway = try TestGateway { $0.connections.maxIdleMs = 100 }
        let idle = try gateway.client()
        let waiting = try gateway.client()
        try waiting.send(.fetch, generation: 3, group: "idle", member: "600")
        let start = Instant.now()
        #expect(try idle.answer() == nil)
        #expect(Instant.now().milliseconds(since: start) < atMost(500))
        #expect(try waiting.answer()?.code == 3)
    }

    @Test func `a stopping gateway answers what waits and ends within a second`() throws {
        let gateway = try TestGateway(loops: 2)
        let parked = try gateway.client()
        let late = try gateway.client()
        let idle = try gateway.client()
        try parked.send(.fetch, generation: 1, group: "stop")
        try late.send(.produce, generation: 2, group: "stop")
        try idle.send(.heartbeat)
        _ = try idle.answer()
        #expect(eventually { Gate.named("stop polls").isOpen && Gate.named("stop begun").isOpen })
        let start = Instant.now()
        gateway.gateway.stop()
        gateway.gateway.join()
        #expect(Instant.now().milliseconds(since: start) < atMost(1000))
        #expect(try parked.answer()?.code == 1)
        #expect(try late.answer()?.code == 2)
        #expect(try idle.answer() == nil)
    }
}
