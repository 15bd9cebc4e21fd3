import KafkaMessages
import Testing

@testable import GatewayFixtures
@testable import KafkaGateway

@Suite struct StreamsGroupTopologyDescriptionUpdateTests {
    @Test func `a description is refused, as by a Kafka without a plug-in`() throws {
        let answer = try ApiWorld().ask(StreamsGroupTopologyDescriptionUpdate.self) {
            $0.groupId = "g"
        }
        #expect(answer.errorCode == 35)
    }
}
