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

    @Test func `a deletion that arrives after a later initialization removes nothing`() throws {
        let world = try ApiWorld.withShareState()
        var late = ShareStateCall(.delete, world.shareStateKey, coordinatorEpoch: 0)
        late.sequence = 0
        let answers = try world.ask(DeleteShareGroupState.self) { $0 = .init([late]) }.answers(
            of: "g")
        #expect(answers[late.key]?.code == ErrorCode.none)
        #expect(try world.storedShareStart() == 1)
        late.sequence = 1000
        _ = try world.ask(DeleteShareGroupState.self) { $0 = .init([late]) }
        #expect(try world.storedShareStart() == -1)
    }
}
