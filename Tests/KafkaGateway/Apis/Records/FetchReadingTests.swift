import KafkaMessages
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

/// `fetch.min.bytes` makes readers wait for records that are to come, never for such as are there.
@Suite struct FetchReadingTests {
    /// Topics with so many batches of 300 KB, and a fetch for a million bytes.
    private func begin(
        batches: Int, partitionMaxBytes: Int32 = 1 << 20, configs: [String: String] = [:],
        besides others: Int = 0
    ) throws -> ApiWorld.Held<FetchResponse> {
        let world = try ApiWorld()
        let batch = world.batch([String(repeating: "x", count: 300_000)])
        for (topic, count) in [("t", batches), ("u", others)] {
            try world.create(topic, configs: configs)
            for _ in 0..<count { _ = try world.produce(batch, to: topic) }
        }
        return try world.begin(Fetch.self, version: 12) { request in
            request.maxWaitMs = 3000
            request.minBytes = 1_000_000
            request.maxBytes = 1_000_000
            request.topics = [.init("t", [(0, 0)]), .init("u", [(0, 0)])]
            request.topics[0].partitions[0].partitionMaxBytes = partitionMaxBytes
        }
    }

    private func byteCount(_ answer: FetchResponse?) -> Int? {
        answer?.responses[0].partitions[0].records.byteCount
    }

    @Test func `where the next batch does not fit, what fits is given at once`() throws {
        let held = try begin(batches: 4)
        let given = try #require(byteCount(held.answer))
        #expect((900_000..<1_000_000).contains(given))
        #expect(try begin(batches: 3).answer == nil)
    }

    @Test func `where another partition's batch does not fit, what fits is given at once`() throws {
        let held = try begin(batches: 3, besides: 1)
        let given = try #require(byteCount(held.answer))
        #expect((900_000..<1_000_000).contains(given))
    }

    @Test func `where a segment ends, what it has is given at once`() throws {
        let held = try begin(
            batches: 4, partitionMaxBytes: 1 << 24, configs: ["segment.bytes": "1048576"])
        let given = try #require(byteCount(held.answer))
        #expect((900_000..<1_000_000).contains(given))
    }
}
