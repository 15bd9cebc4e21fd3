import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterShares
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing
@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct DeleteShareGroupOffsetsTests {
    @Test func `the state of a topic is deleted once`() throws {
        let world = try ApiWorld.withShareState()
        for code in [ErrorCode.none, .unknownTopicOrPartition] {
            let response = try world.askShareGroups(DeleteShareGroupOffsets.self) { request in
                request.groupId = "g"
                request.topics = [.init()]
                request.topics[0].topicName = "t"
            }
            #expect(response.responses.map(\.errorCode) == [code.rawValue])
        }
        #expect(try world.storedShareStart() == -1)
    }
}
