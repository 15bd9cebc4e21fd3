import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct LogCleanerTests {
    /// Makes a topic with a segment that is to be compacted once its records are old enough.
    private func makeDirty(_ topic: String, lagMs: Int = 0, in world: BrokerWorld) throws {
        try world.create(
            topic,
            configs: [
                ("cleanup.policy", "compact"), ("segment.ms", "1000"),
                ("min.cleanable.dirty.ratio", "0.01"), ("min.compaction.lag.ms", "\(lagMs)"),
            ])
        for value in ["a", "b"] {
            try world.append([value], to: world.replica(topic))
            world.wall += 2000
        }
        world.settle()
        #expect(world.broker.checkpoints.checkpoint(world.broker.replicas.inUse))
    }

    private func compact(
        _ world: BrokerWorld, progress: @escaping (Int) -> Void = { _ in }
    ) -> Bool {
        let now = Instant(nanoseconds: world.wall * 1_000_000)
        return world.broker.cleaner.compact(now: now, wallTime: world.now, progress: progress)
    }

    /// Of two logs that need it alike either may come first.
    @Test(arguments: [(refused: "t", other: "u"), (refused: "u", other: "t")])
    func `a log that cannot be compacted holds up no other, and is told of once`(
        refused: String, other: String
    ) throws {
        let world = try BrokerWorld()
        for topic in [refused, other] { try makeDirty(topic, in: world) }
        let replica = try world.replica(refused)
        world.disk.refuse(
            Refusal(
                of: [.create], with: .noSpace,
                suffix: "\(refused)-0/00000000000000000000.log.cleaned"))
        #expect(compact(world))
        #expect(try world.replica(other).cleanedTo != nil)
        for _ in 0..<2 { #expect(!compact(world)) }
        #expect(replica.cleanedTo == nil)
        #expect(replica.takeFault() == .uncompacted(.full))
        #expect(!compact(world))
        #expect(replica.takeFault() == nil)
        world.disk.heal()
        #expect(compact(world))
        #expect(replica.cleanedTo != nil)
        #expect(replica.takeFault() == .recovered)
    }

    @Test func `a log that becomes due during a round waits for the next one`() throws {
        let world = try BrokerWorld()
        let first = ["a", "b", "c"]
        for topic in first { try makeDirty(topic, in: world) }
        #expect(compact(world))
        for topic in ["0", "d", "e", "z"] { try makeDirty(topic, in: world) }
        for _ in 0..<2 { #expect(compact(world)) }
        for topic in first { #expect(try world.replica(topic).cleanedTo != nil) }
        #expect(compact(world))
    }

    @Test func `a clock that jumps ahead by years has nothing compacted before its time`() throws {
        let world = try BrokerWorld()
        try makeDirty("t", lagMs: 86_400_000, in: world)
        let now = Instant(nanoseconds: world.wall * 1_000_000)
        #expect(!world.broker.cleaner.compact(now: now, wallTime: world.now))
        world.wall += 365 * 86_400_000
        #expect(!world.broker.cleaner.compact(now: now, wallTime: world.now))
        #expect(compact(world))
    }

    @Test func `a topic made anew is left alone while a thread is still at the files before it`()
        throws
    {
        let world = try BrokerWorld()
        try makeDirty("t", in: world)
        var isAnew = false
        var isDisturbed = false
        let isCompacted = compact(world) { _ in
            guard !isAnew else { return }
            isAnew = true
            _ = try? world.broker.controller.deleteTopics([.init(name: "t")], now: world.now)
            world.settle()
            try? makeDirty("t", in: world)
            isDisturbed = compact(world)
        }
        #expect(isAnew)
        #expect(!isCompacted)
        #expect(!isDisturbed)
        #expect(compact(world))
        #expect(try world.replica("t").status.isOnline)
    }
}
