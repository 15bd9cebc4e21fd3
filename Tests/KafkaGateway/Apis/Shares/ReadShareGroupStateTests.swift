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

@Suite struct ReadShareGroupStateTests {
    @Test func `a read tells the batches and fences earlier leaders`() throws {
        let world = try ApiWorld.withShareState()
        let batch = StateBatch(firstOffset: 3, lastOffset: 4, state: .archived, deliveryCount: 2)
        try world.callState(WriteShareGroupState.self, ShareState(batches: [batch]))
        #expect(try world.callState(ReadShareGroupState.self, leader: 2).state.batches == [batch])
        #expect(
            try world.callState(WriteShareGroupState.self, leader: 1).code == .fencedLeaderEpoch)
    }
}
