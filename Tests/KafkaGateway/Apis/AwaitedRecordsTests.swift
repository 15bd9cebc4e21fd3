import ClusterBroker
import ClusterGroups
import ClusterReplication
import KafkaProtocol
import LogEngine
import Testing

@testable import ClusterMetadata
@testable import GatewayFixtures
@testable import KafkaGateway

@Suite struct AwaitedRecordsTests {
    @Test func `an answer counts only in the leader epoch of its coordinator`() throws {
        let world = try ApiWorld.withCoordinator()
        #expect(try world.commit() == 0)
        let topic = try #require(world.broker.image.topics[TopicName.consumerOffsets])
        for replica in world.broker.groups.all.map(\.replica) {
            var later = try #require(topic.partition(replica.partition.partition.rawValue))
            later.leaderEpoch = LeaderEpoch(rawValue: later.leaderEpoch.rawValue + 2)
            replica.applyPartitionChange(later, on: later.leader, replica.configuration)
        }
        #expect(try world.commit() == ErrorCode.requestTimedOut.rawValue)
    }
}
