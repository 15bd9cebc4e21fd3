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

@Suite struct ShareGroupDescribeTests {
    @Test func `a group is told with its members, and another id is not found`() throws {
        let world = try ApiWorld.withShareState()
        _ = try world.shareBeat()
        let groups = try world.ask(ShareGroupDescribe.self) { $0.groupIds = ["g", "h"] }.groups
        #expect(groups.map(\.errorCode) == [0, ErrorCode.groupIdNotFound.rawValue])
        #expect(groups[0].groupState == "Stable")
        #expect(groups[0].members.first?.assignment.topicPartitions.first?.topicName == "t")
        #expect(try world.ask(ListGroups.self).groups.map(\.groupType) == ["share"])
    }
}
