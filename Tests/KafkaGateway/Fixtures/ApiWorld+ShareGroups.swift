import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterShares
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing
@testable import KafkaGateway

// A gateway with the share group `g`, on the topic `t` of two partitions.
extension ApiWorld {
    /// A world in which `g` has no members, and begins partition 0 at offset 1.
    static func withShareState(_ configure: (inout BrokerConfiguration) -> Void = { _ in }) throws
        -> ApiWorld
    {
        let world = try withCoordinator {
            $0.shares.partitionCount = 1
            configure(&$0)
        }
        try #require(world.resetShare(to: 1).responses.first?.partitions.first?.errorCode == 0)
        return world
    }

    /// Runs the steps between the two coordinators.
    func settleShareState() {
        for _ in 0..<12 {
            settle()
            broker.transactionDriver.driveTransactions(now: context.wallTime)
        }
    }

    /// As `ask`, for a request that needs these steps.
    func askShareGroups<Asked: Api>(_ api: Asked.Type, _ fill: (inout Asked.Request) -> Void) throws
        -> Asked.Request.Response
    {
        let held = try begin(api, fill)
        settleShareState()
        try proceed(held)
        return try answer(to: held)
    }

    func shareBeat(_ member: String = "m", epoch: Int32 = 0) throws -> ShareGroupHeartbeatResponse {
        try askShareGroups(ShareGroupHeartbeat.self) { request in
            request.groupId = "g"
            request.memberId = member
            request.memberEpoch = epoch
            request.subscribedTopicNames = epoch == 0 ? ["t"] : nil
        }
    }

    func resetShare(to offset: Int64, partition: Int32 = 0) throws -> AlterShareGroupOffsetsResponse
    {
        try askShareGroups(AlterShareGroupOffsets.self) { request in
            var topic = AlterShareGroupOffsetsRequest.Topics()
            topic.topicName = "t"
            topic.partitions = [.init()]
            topic.partitions[0].partitionIndex = partition
            topic.partitions[0].startOffset = offset
            request.groupId = "g"
            request.topics = [topic]
        }
    }

    var shareStateKey: SharePartitionKey {
        SharePartitionKey(
            groupID: "g", topicID: context.image.topics["t"]?.id ?? .zero, partition: 0)
    }

    /// Calls the share coordinator about partition 0.
    @discardableResult
    func callState<Asked: ShareStateApi>(
        _ api: Asked.Type, _ state: ShareState = ShareState(), leader: Int32 = 0
    ) throws -> ShareStateAnswer {
        let call = ShareStateCall(
            Asked.Request.kind, shareStateKey, leaderEpoch: leader, state: state)
        let answers = try ask(api) { $0 = Asked.Request([call]) }.answers(of: "g")
        return try #require(answers[call.key])
    }

    func storedShareStart() throws -> Int64 {
        try callState(ReadShareGroupStateSummary.self).state.startOffset
    }

    /// The lags of all partitions that the group knows.
    func shareLags() throws -> [Int64] {
        let response = try askShareGroups(DescribeShareGroupOffsets.self) { request in
            request.groups = [.init()]
            request.groups[0].groupId = "g"
            request.groups[0].topics = nil
        }
        return response.groups[0].topics.flatMap(\.partitions).map(\.lag)
    }
}
