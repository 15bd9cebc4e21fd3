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

@Suite struct ReadShareGroupStateSummaryTests {
    @Test func `a summary has the count of finished records and fences nobody`() throws {
        let world = try ApiWorld.withShareState()
        let state = ShareState(startOffset: 2, deliveryCompleteCount: 3)
        try world.callState(ReadShareGroupStateSummary.self, leader: 9)
        try world.callState(WriteShareGroupState.self, state)
        #expect(try world.callState(ReadShareGroupStateSummary.self).state == state)
    }
}
