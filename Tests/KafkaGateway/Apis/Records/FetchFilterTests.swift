import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import GatewayFixtures
@testable import KafkaGateway

/// The only partition of topic `t` has key "d", which belongs in the second of two, and is closed for the switch.
@Suite struct FetchFilterTests {
    private let world: ApiWorld

    init() throws {
        world = try ApiWorld()
        try world.create(
            "t", configs: ["cleanup.policy": "compact", "strom.keys.partitioner": "murmur2"])
        var batch = RecordBatchBuilder()
        batch.append(timestamp: world.context.wallTime.rawValue, key: Array("d".utf8), value: [1])
        let buffer: ByteBuffer = batch.finish()
        let bytes: RawSpan = buffer.bytes
        _ = try world.produce(unsafe bytes.withUnsafeBytes { unsafe Array($0) }, to: "t")
        try change { draft, _ in try draft.rescale("t", to: 2) }
        try change { $0.begin(.closed, of: $1) }
    }

    private func change(_ body: @Sendable (inout Draft, TopicImage) throws -> Void) throws {
        let topic: TopicImage = try #require(world.broker.image.topics["t"])
        try world.broker.controller.decide(now: world.context.wallTime) { draft in
            Result { try body(&draft, topic) }
        }.value.get()
        world.settle()
    }

    private func switchPartitions() throws {
        let now = world.context.wallTime
        try change { $0.switchPartitions(of: $1, at: [1], now: now) }
    }

    private func beginFetch(knownPartitionCount count: Int32 = 0) throws
        -> ApiWorld.Held<FetchResponse>
    {
        try world.begin(Fetch.self, version: 12) { request in
            request.knownPartitionCount = count
            request.topics = [.init("t", [(0, 0)])]
        }
    }

    private func byteCount(of held: ApiWorld.Held<FetchResponse>) -> Int? {
        held.answer?.responses[0].partitions[0].records.byteCount
    }

    @Test func `a closed parent lets a consumer wait for the switch, and then gives no moved key`()
        throws
    {
        let held = try beginFetch()
        #expect(held.answer == nil)
        try switchPartitions()
        try world.proceed(held)
        world.runServices()
        try world.proceed(held)
        #expect(byteCount(of: held) == RecordBatchHeader.byteCount + 17, "only a marker")
    }

    @Test
    func `a reader of the old number of partitions gets the key, before and after the switch`()
        throws
    {
        #expect(
            byteCount(of: try beginFetch(knownPartitionCount: 1)) ?? 0 > RecordBatchHeader.byteCount
        )
        try switchPartitions()
        #expect(
            byteCount(of: try beginFetch(knownPartitionCount: 1)) ?? 0 > RecordBatchHeader.byteCount
        )
    }

    @Test func `a fetch whose filtering takes too long gets no records`() throws {
        try switchPartitions()
        let held = try beginFetch()
        world.pass(milliseconds: 10_000)
        try world.proceed(held)
        #expect(byteCount(of: held) == 0)
    }
}
