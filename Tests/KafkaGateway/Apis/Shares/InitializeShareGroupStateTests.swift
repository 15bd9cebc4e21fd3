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

    /// Sends an initialization in state epoch 9, from the group's coordinator or from the leader of an epoch.
    @discardableResult
    private func initialize(_ world: ApiWorld, at start: Int64, sequence: Int64, leader: Int32 = -1)
        throws -> ErrorCode?
    {
        var call = ShareStateCall(
            .initialize, world.shareStateKey, coordinatorEpoch: leader == -1 ? 0 : -1,
            state: ShareState(stateEpoch: 9, startOffset: start))
        call.sequence = sequence
        call.rewindEpoch = leader
        return try world.ask(InitializeShareGroupState.self) { $0 = .init([call]) }.answers(
            of: "g")[call.key]?.code
    }

    @Test(arguments: [-1, 0] as [Int32])
    func `a late copy of a reset or a rewind erases no progress`(leader: Int32) throws {
        let world = try ApiWorld.withShareState()
        try initialize(world, at: 2, sequence: 1000, leader: leader)
        try world.callState(WriteShareGroupState.self, ShareState(stateEpoch: 9, startOffset: 7))
        #expect(try initialize(world, at: 2, sequence: 1000, leader: leader) == ErrorCode.none)
        #expect(try world.storedShareStart() == 7)
        try initialize(world, at: 3, sequence: 1001, leader: leader)
        #expect(try world.storedShareStart() == 3)
    }

    @Test func `a deposed leader cannot rewind, and no leader can make deleted state anew`() throws
    {
        let world = try ApiWorld.withShareState()
        try world.callState(ReadShareGroupState.self, leader: 5)
        #expect(try initialize(world, at: 0, sequence: 1, leader: 4) == .fencedLeaderEpoch)
        #expect(try world.storedShareStart() == 1)
        try world.callState(DeleteShareGroupState.self)
        #expect(try initialize(world, at: 0, sequence: 2, leader: 5) == .invalidRequest)
    }
}
