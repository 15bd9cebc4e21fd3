import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterShares
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing
@testable import KafkaGateway

@Suite struct ShareGroupHeartbeatTests {
    @Test func `a partition is assigned when its state is initialized`() throws {
        let world = try ApiWorld.withShareState()
        let joined = try world.shareBeat()
        #expect(joined.assignment?.topicPartitions.map(\.partitions) == [[0]])
        let next = try world.shareBeat(epoch: joined.memberEpoch)
        #expect(next.assignment?.topicPartitions.map(\.partitions) == [[0, 1]])
        #expect(try world.shareBeat(epoch: next.memberEpoch).assignment == nil)
        #expect(try world.storedShareStart() == 1)
    }

    @Test func `a silent member is removed`() throws {
        let world = try ApiWorld.withShareState()
        let epoch = try world.shareBeat().memberEpoch
        world.pass(milliseconds: 45_001)
        world.settle()
        #expect(try world.shareBeat(epoch: epoch).errorCode == ErrorCode.unknownMemberId.rawValue)
    }

    @Test func `consumers cannot use the id of a share group`() throws {
        let world = try ApiWorld.withShareState()
        #expect(try world.joinConsumers("c").errorCode == ErrorCode.groupIdNotFound.rawValue)
        #expect(try world.commit() == ErrorCode.groupIdNotFound.rawValue)
        #expect(
            try world.beginJoin().answer?.errorCode == ErrorCode.inconsistentGroupProtocol.rawValue)
    }
}
