import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct StreamsGroupDescribeTests {
    @Test func `a group is shown once, with its topology and members`() throws {
        let world = try ApiWorld.withCoordinator()
        _ = try world.ask(StreamsGroupHeartbeat.self) { $0.join() }
        let groups = try world.ask(StreamsGroupDescribe.self) { $0.groupIds = ["g", "g"] }.groups
        try #require(groups.map(\.groupState) == ["Assigning"])
        #expect(groups[0].topology?.subtopologies?.map(\.sourceTopics) == [["t"]])
        #expect(groups[0].members.map(\.memberId) == ["m"])
    }

    @Test func `a classic group, an unknown one and one without a name are refused`() throws {
        let (world, _) = try ApiWorld.withClassicGroup()
        let answer = try world.ask(StreamsGroupDescribe.self) { $0.groupIds = ["g", "h", ""] }
        let refusals = [ErrorCode.groupIdNotFound, .groupIdNotFound, .invalidGroupId]
        #expect(answer.groups.map(\.errorCode) == refusals.map(\.rawValue))
        #expect(answer.groups[0].errorMessage == "Group g is not a streams group.")
    }
}
