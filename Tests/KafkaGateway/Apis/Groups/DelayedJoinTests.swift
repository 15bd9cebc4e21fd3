import ClusterBroker
import ClusterGroups
import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct DelayedJoinTests {
    /// A world with a member that waits for its group's first rebalance to end.
    private func waiting(
        delayMs: Int64 = 10_000
    ) throws -> (ApiWorld, ApiWorld.Held<JoinGroupResponse>) {
        let world = try ApiWorld.withCoordinator { $0.groups.initialRebalanceDelayMs = delayMs }
        let held = try world.beginJoin()
        #expect(held.waiting != nil)
        return (world, held)
    }

    private func waitingCount(_ world: ApiWorld) -> Int {
        world.broker.groups.all.reduce(0) { $0 + $1.waitingCount }
    }

    @Test func `a connection that ends leaves nothing behind`() throws {
        let (world, held) = try waiting()
        #expect(waitingCount(world) == 1)
        held.waiting?.abandon()
        #expect(waitingCount(world) == 0)
        world.pass(milliseconds: 10_000)
        world.settle()
        #expect(waitingCount(world) == 0)
    }

    @Test func `a broker that stops answers who waits for others`() throws {
        let (world, held) = try waiting()
        world.context.endsWaits = true
        try world.proceed(held)
        #expect(held.answer?.errorCode == ErrorCode.coordinatorNotAvailable.rawValue)
        #expect(waitingCount(world) == 0)
    }

    @Test func `without a delay, consumers that start together share the first generation`() throws
    {
        let (world, first) = try waiting(delayMs: 0)
        world.pass(milliseconds: 40)
        let second = try world.beginJoin()
        world.pass(milliseconds: 10)
        try world.proceed(first)
        #expect(first.answer == nil, "somebody has just come")
        world.pass(milliseconds: 50)
        try world.proceed(first)
        try world.proceed(second)
        let answers = [try #require(first.answer), try #require(second.answer)]
        #expect(answers.map(\.errorCode) == [0, 0])
        #expect(answers.map(\.generationId) == [1, 1])
        #expect(answers[0].members.count == 2)
    }

    @Test func `the answer comes when the rebalance ends`() throws {
        let (world, held) = try waiting()
        world.pass(milliseconds: 10_000)
        world.settle()
        try world.proceed(held)
        #expect(held.answer?.errorCode == 0)
        #expect(held.answer?.generationId == 1)
        #expect(waitingCount(world) == 0)
    }
}
