import KafkaMessages
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct FetchTargetsTests {
    @Test(arguments: [2, 1000])
    func `a partition that is named often is read once, from where it was named last`(
        times: Int
    ) throws {
        let world = try ApiWorld()
        try world.create("t", partitions: 2)
        for value in ["a", "b"] { _ = try world.produce(world.batch([value]), to: "t") }
        let response = try world.ask(Fetch.self, version: 12) { request in
            request.topics = [
                .init("t", Array(repeating: (0, 0), count: times - 1) + [(0, 1), (1, 0)]),
                .init("t", [(1, 7)]),
            ]
        }
        let parts = response.responses.flatMap(\.partitions)
        #expect(parts.map(\.partitionIndex) == [0, 1])
        #expect(parts[0].records.byteCount == world.batch(["b"]).count)
        #expect(parts[1].errorCode == 1)
    }

    @Test func `many partitions are read in their order, from wherever it begins`() throws {
        let world = try ApiWorld()
        try world.create("t", partitions: 20)
        let order = Array(7..<20) + Array(0..<7) as [Int32]
        let response = try world.ask(Fetch.self, version: 12) { request in
            request.topics = [.init("t", order.map { ($0, 0) })]
        }
        #expect(response.responses[0].partitions.map(\.partitionIndex) == order)
    }

    @Test func `partitions of one number in two topics are two`() throws {
        let world = try ApiWorld()
        for topic in ["t", "u"] { try world.create(topic) }
        let response = try world.ask(Fetch.self, version: 12) { request in
            request.topics = ["t", "u"].map { .init($0, [(0, 0)]) }
        }
        #expect(response.responses.map(\.topic) == ["t", "u"])
    }
}
