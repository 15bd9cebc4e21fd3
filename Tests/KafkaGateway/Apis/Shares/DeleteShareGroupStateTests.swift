import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterShares
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing
@testable import KafkaGateway
import Telemetry

@testable import GatewayFixtures

@Suite struct DeleteShareGroupStateTests {
    @Test func `deleted state takes no writes and no memory`() throws {
        let world = try ApiWorld.withShareState()
        #expect(world.broker.memory[.shares] > 0)
        #expect(try world.callState(DeleteShareGroupState.self).code == ErrorCode.none)
        #expect(try world.callState(WriteShareGroupState.self).code == .invalidRequest)
        #expect(world.broker.memory[.shares] == 0)
    }
}
