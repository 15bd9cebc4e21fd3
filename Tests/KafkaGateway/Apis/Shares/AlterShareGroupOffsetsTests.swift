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

@Suite struct AlterShareGroupOffsetsTests {
    @Test func `a reset fences the writes of the state before`() throws {
        let world = try ApiWorld.withShareState()
        _ = try world.resetShare(to: 0)
        #expect(
            try world.callState(WriteShareGroupState.self, ShareState(startOffset: 5)).code
                == .fencedStateEpoch)
        #expect(try world.storedShareStart() == 0)
    }

    @Test func `unknown partitions and groups with members are refused`() throws {
        let world = try ApiWorld.withShareState()
        #expect(try world.resetShare(to: 0, partition: 2).responses[0].partitions[0].errorCode == 3)
        _ = try world.shareBeat()
        #expect(try world.resetShare(to: 0).errorCode == ErrorCode.nonEmptyGroup.rawValue)
    }
}
