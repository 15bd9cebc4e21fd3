import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct RequestContextCreationTests {
    @Test func `a topic that cannot be created is logged, and its client told that there is none`()
        throws
    {
        let world = try ApiWorld { $0.topics.defaultReplicationFactor = 3 }
        try world.create("a.b")
        for name in ["orders", "a_b"] {
            let response = try world.ask(Metadata.self) { request in
                request.topics = [.init(name)]
                request.allowAutoTopicCreation = true
            }
            #expect(response.topics.map(\.errorCode) == [3])
            #expect(world.context.image.topics[name] == nil)
            let warnings = world.context.warnings
            #expect(!warnings.warn(about: "topic \(name)", now: world.context.now, "again"))
        }
    }
}
