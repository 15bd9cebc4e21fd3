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

@Suite struct InitializeShareGroupStateTests {
    @Test func `a new state epoch sets the start, and an older one is refused`() throws {
        let world = try ApiWorld.withShareState()
        try world.callState(
            InitializeShareGroupState.self, ShareState(stateEpoch: 2, startOffset: 7))
        #expect(
            try world.callState(InitializeShareGroupState.self, ShareState(stateEpoch: 1)).code
                == .fencedStateEpoch)
        #expect(try world.storedShareStart() == 7)
    }

    @Test func `without memory no state is made`() throws {
        let world = try ApiWorld.withShareState()
        try world.callState(DeleteShareGroupState.self)
        world.broker.memory.enter(world.broker.memory.stateCeiling, in: .shares)
        #expect(try world.callState(InitializeShareGroupState.self).code == .policyViolation)
    }
}
