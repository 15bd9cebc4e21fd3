import ClusterBroker
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct BeginQuorumEpochTests {
    @Test(arguments: BeginQuorumEpoch.versions)
    func `the leader of an older epoch is fenced`(version: Int16) throws {
        let world = try ApiWorld()
        let response = try world.ask(BeginQuorumEpoch.self, version: version) { request in
            var partition = BeginQuorumEpochRequest.Topics.Partitions()
            partition.leaderId = 2
            partition.leaderEpoch = 0
            var topic = BeginQuorumEpochRequest.Topics()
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
        let response = try ApiWorld().ask(BeginQuorumEpoch.self) { $0.clusterId = "another" }
        #expect(response.errorCode == 104)
    }
}
