import Bytes
import ClusterBroker
import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct AssignReplicasToDirsTests {
    @Test func `a broker says where its replicas are; an earlier incarnation of it is refused`()
        throws
    {
        let world = try ApiWorld()
        try world.create("t")
        let topic = try #require(world.context.image.topics["t"])
        func assign(_ epoch: Int64) throws -> AssignReplicasToDirsResponse {
            try world.ask(AssignReplicasToDirs.self) { request in
                request.brokerId = 1
                request.brokerEpoch = epoch
                var partition = AssignReplicasToDirsRequest.Directories.Topics.Partitions()
                partition.partitionIndex = 0
                var entry = AssignReplicasToDirsRequest.Directories.Topics()
                entry.topicId = topic.id
                entry.partitions = [partition]
                var directory = AssignReplicasToDirsRequest.Directories()
                directory.id = Uuid(high: 7, low: 7)
                directory.topics = [entry]
                request.directories = [directory]
            }
        }
        let answer = try assign(world.context.broker.epoch)
        #expect(answer.errorCode == 0)
        #expect(answer.directories[0].topics[0].partitions[0].errorCode == 0)
        #expect(try assign(-7).errorCode == ErrorCode.staleBrokerEpoch.rawValue)
    }
}
