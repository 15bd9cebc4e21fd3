import Configuration
import KafkaProtocol
import Syscalls
import Telemetry
import Testing

@testable import GatewayNetwork
@testable import KafkaGateway
@testable import GatewayFixtures

/// Who keeps memory for which others wait, and moves nothing, is let go.
@Suite struct GatewayLoopStalledTests {
    @Test func `a request that is never whole goes for one that waits on another loop`() throws {
        let gateway = try TestGateway(loops: 2) { $0.memory.maxBytes = 1 << 20 }
        // Connections go to the loops in turn.
        let stalled = try gateway.client()
        let waiting = try gateway.client()
        let slow = try (0..<2).map { _ in try gateway.client() }
        // 250,000 bytes are announced.
        try stalled.send([0, 3, 0xD0, 0x90] + [UInt8](repeating: 0, count: 200_000))
        for _ in 0..<10_000 where gateway.gateway.memory.inUse < 200_000 {
            Thread.sleep(milliseconds: 1)
        }

        try waiting.send(.syncGroup, generation: 300_000)
        try #expect(!waiting.socket.descriptor.waitUntilReadable(milliseconds: 300))
        // So it has waited for longer than five seconds when the other has not moved for so long.
        try stalled.send([0])
        Thread.sleep(milliseconds: 50)
        let frame = slow[0].frame(.heartbeat, generation: 2)
        for client in slow { try client.send(Array(frame[..<10])) }
        #expect(try waiting.answer()?.code == 1)
        #expect(try stalled.answer() == nil)
        // These kept few bytes, and nobody waits any more.
        for client in slow {
            try client.send(Array(frame[10...]))
            #expect(try client.answer()?.code == 2)
        }
    }

    /// What a connection is at that has moved nothing for long.
    enum Stalled: CaseIterable {
        case disk, diskWithoutClient, pollBeforeMuch
    }

    @Test(arguments: Stalled.allCases)
    func `who holds memory behind a request that waits is closed, unless a disk is to blame`(
        stalled: Stalled
    ) throws {
        let world = try TurnedLoop()
        var client: TestClient? = try TestClient(world.address)
        let filler = client?.frame(.heartbeat, group: String(repeating: "g", count: 20_000)) ?? []
        try client?.send(stalled == .pollBeforeMuch ? .fetch : .produce, group: "stalled")
        try client?.send(filler)
        if stalled == .diskWithoutClient { client = nil }
        let isThere = world.turn {
            world.loop.connections.values.contains {
                $0.inputCount >= filler.count && ($0.endedAt != nil) == (client == nil)
            }
        }
        #expect(isThere)
        let connection = try #require(world.loop.connections.values.first)
        connection.lastActive = connection.lastActive.advanced(
            byMilliseconds: -2 * GatewayLoop.stalledMs)
        world.loop.closeStalled()
        #expect(world.turn { !world.loop.isSeekingStalled })
        #expect(connection.isClosed == (stalled != .disk))
    }

    @Test func `who is not read for a while goes after who could have sent more`() throws {
        let gateway = try TestGateway { $0.memory.maxBytes = 1 << 20 }
        let throttled = try gateway.client()
        let stalled = try gateway.client()
        let waiting = try gateway.client()
        let memory = gateway.gateway.memory
        memory.enter(60_000, in: .replies)
        // 250,000 bytes are announced.
        let part = [0, 3, 0xD0, 0x90] + [UInt8](repeating: 0, count: 30_000)
        try throttled.send(throttled.frame(.leaveGroup, generation: 60_000) + part)
        #expect(try throttled.answer() != nil)
        try stalled.send(Array(part.dropLast(5000)))
        for _ in 0..<10_000 where memory.inUse < 114_000 { Thread.sleep(milliseconds: 1) }

        // For its answer there is room when one of them has gone.
        try waiting.send(.syncGroup, generation: 320_000)
        #expect(try waiting.answer()?.code == 1)
        #expect(try stalled.answer() == nil)
        try #expect(!throttled.socket.descriptor.waitUntilReadable(milliseconds: 0))
    }
}
