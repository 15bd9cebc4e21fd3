import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct MissingBytesTests {
    private let world: ApiWorld
    private let batch: [UInt8]

    init() throws {
        world = try ApiWorld()
        batch = world.batch([String(repeating: "x", count: 1000)])
        try world.create("t", partitions: 4)
    }

    /// A fetch of all partitions that waits for so many batches.
    private func begin(
        batches: Int, isolation: Int8 = 0, from offset: Int64 = 0
    ) throws -> ApiWorld.Held<FetchResponse> {
        try world.begin(Fetch.self, version: 11) { request in
            request.maxWaitMs = 60_000
            request.minBytes = Int32(batches * batch.count)
            request.isolationLevel = isolation
            request.topics = [.init("t", (0..<4).map { ($0, offset) })]
        }
    }

    private func byteCount(_ response: FetchResponse?) -> Int? {
        response?.responses[0].partitions.reduce(0) { $0 + $1.records.byteCount }
    }

    @Test(arguments: [Int8(0), 1])
    func `what several partitions bring one after the other is added up`(isolation: Int8) throws {
        _ = try world.produce(batch, to: "t")
        let held = try begin(batches: 5, isolation: isolation)
        for partition in [Int32(2), 2, 1] {
            _ = try world.produce(batch, to: "t", partition: partition)
            try world.proceed(held)
            #expect(held.answer == nil)
        }
        _ = try world.produce(batch, to: "t", partition: 3)
        try world.proceed(held)
        #expect(byteCount(held.answer) == 5 * batch.count)
    }

    @Test(arguments: [Int8(0), 1])
    func `a fetch is answered at once where what it asks for was deleted`(isolation: Int8) throws {
        _ = try world.produce(batch, to: "t")
        let held = try begin(batches: 50, isolation: isolation)
        #expect(held.answer == nil)
        #expect(try world.delete(before: 1, in: "t").lowWatermark == 1)
        try world.proceed(held)
        let codes = held.answer?.responses[0].partitions.map(\.errorCode)
        #expect(codes == [ErrorCode.offsetOutOfRange.rawValue, 0, 0, 0])
    }

    @Test func `a fetch that is asked without a move reads everything`() throws {
        let held = try begin(batches: 2)
        for _ in 0..<2 { _ = try world.produce(batch, to: "t", partition: 1) }
        let waiting = try #require(held.waiting as? Fetch.Pending)
        var copy = waiting
        #expect(copy.finish(in: world.context) != nil)
    }
}
