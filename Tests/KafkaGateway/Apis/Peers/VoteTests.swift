import ClusterBroker
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct VoteTests {
    private func ask(
        _ version: Int16, cluster: String? = nil, epoch: Int32 = 1
    ) throws -> VoteResponse {
        let world = try ApiWorld()
        return try world.ask(Vote.self, version: version) { request in
            var partition = VoteRequest.Topics.Partitions()
            partition.replicaEpoch = epoch
            partition.replicaId = 2
            partition.lastOffsetEpoch = 0
            partition.preVote = version >= 2
            var topic = VoteRequest.Topics()
            topic.topicName = "__cluster_metadata"
            topic.partitions = [partition]
            request.clusterId = cluster ?? world.broker.clusterID
            request.voterId = version == 0 ? -1 : 1
            request.topics = [topic]
        }
    }

    @Test(arguments: Vote.versions)
    func `the leader does not vote for a node whose log is older`(version: Int16) throws {
        let partition = try #require(ask(version).topics.first?.partitions.first)
        #expect(partition.errorCode == 0)
        #expect(!partition.voteGranted)
        #expect(partition.leaderId == 1)
        #expect(partition.leaderEpoch == 1)
    }

    @Test func `an older epoch is fenced`() throws {
        let partition = try #require(ask(2, epoch: 0).topics.first?.partitions.first)
        #expect(ErrorCode(rawValue: partition.errorCode) == .fencedLeaderEpoch)
    }

    @Test func `another cluster is refused`() throws {
        #expect(try ask(2, cluster: "another").errorCode == 104)
    }
}
