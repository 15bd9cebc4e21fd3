import ClusterCoordination
import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import ClusterFixtures
@testable import ClusterGroups
@testable import Configuration

/// The group has committed the offset 5 in partition 0, which then gets the child 1 at its end 20.
@Suite struct SwitchRefusalsTests {
    private let world: CoordinatedWorld
    private let scaling: TopicScaling

    init() throws {
        world = try CoordinatedWorld(initialDelayMs: -1)
        try world.commit(5)
        let step = TopicScaling.Step(
            children: 1..<2, firstEpoch: 1, timeMs: world.broker.now.rawValue, ends: [20],
            hidesMovedKeys: true)
        scaling = try #require(
            TopicScaling(overrides: [
                TopicState.epochName: "1", TopicState.stepPrefix + "2": step.text,
            ]))
    }

    private func commitAfterSwitch(_ offset: Int64, by producer: Int64? = 7) throws {
        try world.commit(offset, by: producer) { $0.scalings[$0.offsets[0].0.topic] = scaling }
    }

    private func offsetOfChild() throws -> FetchedOffset {
        try world.partition.committed(
            by: "g", memberID: nil, memberEpoch: -1, requiresStable: true,
            of: [CoordinatedWorld.place(1)], scaling: { _ in scaling }
        ).value[0].offset
    }

    @Test func `a transaction is refused until it has been aborted`() throws {
        #expect(throws: GroupError.rescaled) { try commitAfterSwitch(10) }
        #expect(throws: GroupError.rescaled) { try commitAfterSwitch(10) }
        try world.end(7, commits: false)
        try commitAfterSwitch(10)
        try commitAfterSwitch(12)
        try world.end(7, commits: true)
        #expect(try offsetOfChild().number == 5)
        try world.restart()
        try commitAfterSwitch(15)
    }

    @Test func `a group that had caught up is not refused`() throws {
        try world.commit(20)
        try commitAfterSwitch(25)
    }

    @Test func `a commit without a transaction is not refused`() throws {
        try commitAfterSwitch(10, by: nil)
    }

    @Test func `a child waits for the transaction that was open at the switch`() throws {
        try world.commit(10, by: 7)
        #expect(try offsetOfChild() == .unstable)
        try world.end(7, commits: true)
        #expect(try offsetOfChild().number == 10)
    }
}
