import KafkaMessages
import Testing

@testable import GatewayFixtures
@testable import KafkaGateway

@Suite struct ApiCostsTests {
    @Test func `a request on a loop may name more as the cluster grows`() throws {
        let world = try ApiWorld()
        func ask(for count: Int) throws -> MetadataResponse {
            try world.ask(Metadata.self) { request in
                request.allowAutoTopicCreation = false
                request.topics = Array(repeating: .init(name: "missing"), count: count)
            }
        }
        #expect(try ask(for: 25_000).topics.count == 1)
        #expect(throws: ApiWorld.Unanswered(isClosed: true)) { try ask(for: 25_001) }
        try world.create("t", partitions: 4)
        #expect(try ask(for: 25_010).topics.count == 1)
        #expect(throws: ApiWorld.Unanswered(isClosed: true)) { try ask(for: 25_011) }
    }
}
