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

@Suite struct ShareGroupHeartbeatTests {
    @Test func `a partition is assigned when its state is initialized`() throws {
        let world = try ApiWorld.withShareState()
        let joined = try world.shareBeat()
        #expect(joined.assignment?.topicPartitions.map(\.partitions) == [[0]])
        #expect(joined.heartbeatIntervalMs == 50)
        let next = try world.shareBeat(epoch: joined.memberEpoch)
        #expect(next.assignment?.topicPartitions.map(\.partitions) == [[0, 1]])
        #expect(next.heartbeatIntervalMs == 5000)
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

    @Test func `a new group begins where the partition ends at its subscription`() throws {
        let world = try ApiWorld.withCoordinator { $0.shares.partitionCount = 1 }
        _ = try world.produce(world.batch(["a", "b"]), to: "t")
        _ = try world.begin(ShareGroupHeartbeat.self) { request in
            request.groupId = "g"
            request.memberId = "m"
            request.subscribedTopicNames = ["t"]
        }
        _ = try world.produce(world.batch(["c"]), to: "t")
        world.settleShareState()
        #expect(try world.storedShareStart() == 2)
    }

    @Test func `a start that an earlier coordinator has stored stays`() throws {
        let world = try ApiWorld.withShareState()
        _ = try world.produce(world.batch(["a", "b"]), to: "t", partition: 1)
        let key = SharePartitionKey(
            groupID: "g", topicID: world.shareStateKey.topicID, partition: 1)
        let epoch = try world.askShareGroups(ShareGroupDescribe.self) { $0.groupIds = ["g"] }
            .groups[0].groupEpoch
        world.broker.shareStates.initialize(
            key, stateEpoch: epoch + 1, startOffset: 1, leaderEpoch: -1
        ) { _ in }
        _ = try world.shareBeat()
        #expect(try world.shareLags() == [0, 1])
    }
}
