import Bytes
import ClusterBroker
import Configuration
import KafkaMessages
import KafkaProtocol
import ServiceApis
import Syscalls
import Telemetry
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct ApiTableQuotasTests {
    /// A frame of Produce 7 for a topic that is there, with a record of about so many bytes; and for so many
    /// partitions more that are not there.
    private func frame(
        _ world: ApiWorld, client: String, acks: Int16, bytes: Int, partitions: Int
    ) -> ByteBuffer {
        var request = ProduceRequest()
        request.acks = acks
        request.timeoutMs = 1000
        request.topicData = [
            .init("t", 0, world.batch([String(repeating: "x", count: bytes)]))
        ]
        request.topicData += (0..<partitions).map { .init("none", Int32($0), []) }
        var writer = ByteWriter()
        writer.write(ApiKey.produce.rawValue)
        writer.write(Int16(7))
        writer.write(Int32(1))
        writer.write(Int16(client.utf8.count))
        for letter in client.utf8 { writer.write(letter) }
        request.encode(to: &writer, version: 7)
        return writer.intoBuffer()
    }

    private func begin(
        _ world: ApiWorld, client: String = "c", acks: Int16, bytes: Int, partitions: Int = 0
    ) -> Outcome {
        var frame = frame(
            world, client: client, acks: acks, bytes: bytes, partitions: partitions)
        var span = frame.mutableBytes
        defer { _ = world.context.writeAppends() }
        return ApiTable.withServices.begin(&span, in: world.context, on: world.connection)
    }

    private func throttleMs(_ outcome: Outcome, _ world: ApiWorld) throws -> Int32 {
        switch outcome {
        case .reply(let reply): return reply.throttleMs
        case .wait(var waiting):
            world.settle()
            let reply = waiting.finish(in: world.context)
            return try #require(reply).throttleMs
        case .silence: return 0
        case .silenceAndPause(let milliseconds): return milliseconds
        case .close, .later, .forward: return -1
        }
    }

    @Test(arguments: [-1, 0, 1] as [Int16])
    func `a Produce is stored, and the connection waits for what it was too much`(
        acks: Int16
    ) throws {
        let world = try ApiWorld()
        try world.create("t")
        try world.limit(["client-id": "c"], ["producer_byte_rate": 1000])
        #expect(try throttleMs(begin(world, acks: acks, bytes: 5000), world) == 0)
        let delay = try throttleMs(begin(world, acks: acks, bytes: 7000), world)
        #expect(2000...2500 ~= delay)
        #expect(try throttleMs(begin(world, client: "d", acks: acks, bytes: 7000), world) == 0)
        world.settle()
        #expect(try world.end("t") == 3)
    }

    @Test func `a Produce that finds no memory pays when it is begun again`() throws {
        let world = try ApiWorld { $0.memory.maxBytes = 1 << 20 }
        try world.create("t")
        try world.limit(["client-id": "c"], ["producer_byte_rate": 1000])
        world.broker.memory.enter(1 << 20, in: .replies)
        for _ in 0..<10 {
            guard case .later = begin(world, acks: 1, bytes: 4000, partitions: 100) else {
                Issue.record("it was begun")
                return
            }
        }
        world.broker.memory.enter(-1 << 20, in: .replies)
        #expect(try throttleMs(begin(world, acks: 1, bytes: 4000), world) == 0)
    }

    @Test func `behind a Produce that is too much none begins before it is answered`() throws {
        let world = try ApiWorld()
        try world.create("t")
        try world.limit(["client-id": "c"], ["producer_byte_rate": 1000])
        for isWithin in [true, false] {
            guard case .wait(let waiting) = begin(world, acks: -1, bytes: 6000) else {
                Issue.record("it does not wait")
                return
            }
            #expect(waiting.allowsPipelining == isWithin)
            waiting.abandon()
        }
    }

    @Test func `time that was used counts for the next request, whichever it is`() throws {
        let world = try ApiWorld()
        try world.create("t")
        try world.limit(["client-id": "c"], ["request_percentage": 0.000_001])
        #expect(try throttleMs(begin(world, acks: -1, bytes: 10), world) == 0)
        world.context.now = .now()
        let delay = try throttleMs(begin(world, acks: -1, bytes: 10), world)
        #expect(1...1000 ~= delay)
        #expect(try throttleMs(begin(world, client: "d", acks: -1, bytes: 10), world) == 0)
    }

    @Test func `a wait that is measured is otherwise as it was`() throws {
        let world = try ApiWorld()
        try world.create("t")
        guard case .wait(let plain) = begin(world, acks: -1, bytes: 10) else {
            Issue.record("it does not wait")
            return
        }
        try world.limit(["client-id": "c"], ["request_percentage": 50])
        guard case .wait(let measured) = begin(world, acks: -1, bytes: 10) else {
            Issue.record("it does not wait")
            return
        }
        #expect(measured.deadline == plain.deadline)
        #expect(measured.watched == plain.watched)
        #expect(measured.isAwaitedAtStop == plain.isAwaitedAtStop)
        #expect(measured.allowsPipelining == plain.allowsPipelining)
        #expect(measured.keptByteCount == plain.keptByteCount)
        measured.abandon()
        plain.abandon()
    }
}
