import Configuration
import KafkaProtocol
import Syscalls
import Telemetry
import Testing

@testable import GatewayNetwork
@testable import KafkaGateway
@testable import GatewayFixtures

/// However a connection ends, and whatever it is at then: what its client sent before is served, and nothing of
/// it is left.
@Suite struct ClientConnectionEndingTests {
    /// What a connection is at when it ends.
    enum Moment: CaseIterable {
        case idle, partOfARequest, partOfALargeRequest
        case poll, pollBeforeMuch, turn, disk
        case unreadAnswer, unreadRecords
        case throttled
        case memoryToRead, memoryToBegin

        /// Whether there is a whole request behind.
        var isWhole: Bool { self != .partOfARequest && self != .partOfALargeRequest }

        /// The bytes of memory that others hold then.
        func taken(of memory: MemoryLedger) -> Int {
            switch self {
            case .memoryToRead: memory.ceiling
            case .memoryToBegin: memory.limit
            default: 0
            }
        }
    }

    /// How it ends.
    enum Ending: CaseIterable {
        case close, reset, shutdown
        /// The broker stops, and the client stays.
        case stop
        /// The client closes the connection while the broker stops.
        case closeDuringStop
    }

    @Test(arguments: Moment.allCases, Ending.allCases)
    func `an ended connection leaves nothing behind`(moment: Moment, ending: Ending) throws {
        let world = try TurnedLoop { $0.memory.maxBytes = 4 << 20 }
        let gate = "\(moment) \(ending)"
        var client: TestClient? = try TestClient(world.address)
        try client?.arrive(at: moment, gate, in: world)
        switch ending {
        case .close: client = nil
        case .reset:
            client?.resetWhenClosed()
            client = nil
        case .shutdown: client?.socket.shutdownWriting()
        case .stop: world.loop.stop()
        case .closeDuringStop:
            world.loop.stop()
            client = nil
        }
        world.memory.enter(-moment.taken(of: world.memory), in: .replies)
        Gate.named(gate).open(tell: moment == .disk ? [world.loop.inbox.events] : [])
        let isOver = world.turn {
            client?.discard()
            return world.held.isEmpty
        }
        #expect(isOver, "\(world.held)")
        let mustBeServed = moment == .idle || moment.isWhole && !world.loop.isStopping
        #expect(Gate.named(gate + " behind").isOpen || !mustBeServed)
    }

    @Test func `a client that only shuts down its side reads all its answers`() throws {
        let gateway = try TestGateway()
        let client = try gateway.client()
        try client.send(.heartbeat, generation: 1)
        try client.send(.offsetCommit, generation: 2, group: "half closed")
        try client.send(.produce, generation: 3, group: "half closed")
        try client.send(.heartbeat, generation: 4)
        client.socket.shutdownWriting()
        #expect(try client.answer()?.code == 1)
        try #expect(!client.socket.descriptor.waitUntilReadable(milliseconds: 50))
        Gate.named("half closed").open(tell: gateway.gateway.mailboxes)
        for code in [2, 3, 4] as [Int16] { #expect(try client.answer()?.code == code) }
        #expect(try client.answer() == nil)
    }

    @Test func `what waits for others is answered some seconds after its client has ended`() throws
    {
        let world = try TurnedLoop()
        var client: TestClient? = try TestClient(world.address)
        try client?.send(.offsetCommit, group: "never")
        try client?.send(.leaveGroup, group: "behind never")
        client = nil
        #expect(world.turn { world.loop.connections.values.contains { $0.closeTimer != nil } })
        let connection = try #require(world.loop.connections.values.first)
        connection.endWaits()
        #expect(connection.waits.count == 1)
        connection.endedAt = connection.endedAt?
            .advanced(byMilliseconds: -ClientConnection.timeoutMs)
        connection.endWaits()
        connection.proceed()
        #expect(world.turn { world.held.isEmpty })
        #expect(Gate.named("behind never").isOpen)
    }
}

extension TestClient {
    fileprivate typealias Moment = ClientConnectionEndingTests.Moment

    /// Brings the connection to where it is to end, with a request behind that opens a gate when it is served.
    fileprivate func arrive(at moment: Moment, _ gate: String, in world: TurnedLoop) throws {
        let behind = frame(.leaveGroup, group: gate + " behind")
        func isAny(_ condition: (ClientConnection) -> Bool) -> Bool {
            world.loop.connections.values.contains(where: condition)
        }
        let waits = { isAny { !$0.waits.isEmpty } }
        let isThere: () -> Bool
        world.memory.enter(moment.taken(of: world.memory), in: .replies)
        switch moment {
        case .idle:
            isThere = { Gate.named(gate + " behind").isOpen }
            try send(behind)
        case .partOfARequest:
            isThere = { isAny { $0.inputCount > 0 } }
            try send(Array(behind.dropLast()))
        case .partOfALargeRequest:
            // 250,000 bytes are announced.
            isThere = { world.memory.inUse >= 100_000 }
            try send([0, 3, 0xD0, 0x90] + [UInt8](repeating: 0, count: 100_000))
        case .poll:
            isThere = waits
            try send(frame(.fetch, group: gate) + behind)
        case .pollBeforeMuch:
            // So much that the connection is not read any more.
            isThere = { isAny { !$0.mayRead } }
            let filler = frame(.heartbeat, group: String(repeating: "g", count: 1000))
            let many = (0..<100).flatMap { _ in filler }
            try send(frame(.fetch, group: gate) + many + behind)
        case .turn:
            isThere = waits
            try send(frame(.offsetCommit, group: gate, member: "200") + behind)
        case .disk:
            isThere = waits
            try send(frame(.produce, group: gate) + behind)
        case .unreadAnswer, .unreadRecords:
            isThere = { isAny { !$0.outgoing.isEmpty } }
            let key: ApiKey = moment == .unreadAnswer ? .metadata : .listOffsets
            try send(frame(key, generation: 400_000) + behind)
        case .throttled:
            isThere = { isAny { $0.muteTimer != nil } }
            try send(frame(.leaveGroup, generation: 100) + behind)
        case .memoryToRead:
            isThere = { !world.loop.memoryQueue.isEmpty }
            try send(behind)
        case .memoryToBegin:
            isThere = { !world.loop.memoryQueue.isEmpty }
            try send(frame(.syncGroup, generation: 500_000) + behind)
        }
        #expect(world.turn(until: isThere), "it never came to \(moment)")
    }
}
