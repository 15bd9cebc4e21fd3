import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct AlterPartitionTests {
    @Test(arguments: 2...3 as ClosedRange<Int16>)
    func `a leader is told the state of its partition, and an earlier incarnation of it nothing`(
        version: Int16
    ) throws {
        let world = try ApiWorld()
        try world.create("t")
        let topic = try #require(world.context.image.topics["t"])
        func alter(_ epoch: Int64) throws -> AlterPartition.Request.Response {
            try world.ask(AlterPartition.self, version: version) { request in
                request.brokerId = 1
                request.brokerEpoch = epoch
                var partition = AlterPartitionRequest.Topics.Partitions()
                partition.leaderEpoch = topic.partitions[0].leaderEpoch.rawValue
                partition.partitionEpoch = topic.partitions[0].partitionEpoch
                partition.newIsr = [1]
                var member = AlterPartitionRequest.Topics.Partitions.NewIsrWithEpochs()
                member.brokerId = 1
                member.brokerEpoch = epoch
                partition.newIsrWithEpochs = [member]
                var entry = AlterPartitionRequest.Topics()
                entry.topicId = topic.id
                entry.partitions = [partition]
                request.topics = [entry]
            }
        }
        let epoch = try #require(world.context.image.brokers[1]).epoch
        let answer = try alter(epoch)
        #expect(answer.errorCode == 0)
        #expect(answer.topics.first?.topicId == topic.id)
        #expect(answer.topics.first?.partitions.first?.isr == [1])
        #expect(ErrorCode(rawValue: try alter(epoch - 1).errorCode) == .staleBrokerEpoch)
    }
}
