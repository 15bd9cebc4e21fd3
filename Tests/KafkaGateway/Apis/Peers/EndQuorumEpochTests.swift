import ClusterBroker
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct EndQuorumEpochTests {
    @Test(arguments: EndQuorumEpoch.versions)
    func `the resignation of an older leader changes nothing`(version: Int16) throws {
        let world = try ApiWorld()
        let response = try world.ask(EndQuorumEpoch.self, version: version) { request in
            var partition = EndQuorumEpochRequest.Topics.Partitions()
            partition.leaderId = 2
            partition.leaderEpoch = 0
            var topic = EndQuorumEpochRequest.Topics()
            topic.topicName = "__cluster_metadata"
            topic.partitions = [partition]
            request.clusterId = world.broker.clusterID
            request.topics = [topic]
        }
        let partition = try #require(response.topics.first?.partitions.first)
        #expect(ErrorCode(rawValue: partition.errorCode) == .fencedLeaderEpoch)
        #expect(partition.leaderId == 1)
        #expect(partition.leaderEpoch == 1)
    }

    @Test func `another cluster is refused`() throws {
        let response = try ApiWorld().ask(EndQuorumEpoch.self) { $0.clusterId = "another" }
        #expect(response.errorCode == 104)
    }
}
