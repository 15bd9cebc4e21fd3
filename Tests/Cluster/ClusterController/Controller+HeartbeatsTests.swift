import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct Controller_HeartbeatsTests {
    @Test func `a broker takes part once it has replayed its registration`() throws {
        let world = try MemberWorld()
        let epoch = try world.register(world.registration(2))
        let early = try world.beat(2, offset: epoch - 1)
        #expect(early == Heartbeat.Answer(isCaughtUp: false, isFenced: true, mayEnd: false))
        #expect(try world.beat(2, wantsFence: true).isFenced)
        let answer = try world.beat(2, offset: epoch)
        #expect(answer == Heartbeat.Answer(isCaughtUp: true, isFenced: false, mayEnd: false))
        #expect(world.image.brokers[2]?.isFenced == false)
        let count = world.recordCount
        _ = try world.beat(2)
        #expect(world.recordCount == count, "a heartbeat that changes nothing writes nothing")
    }

    @Test func `an earlier incarnation and an unknown broker are told so`() throws {
        let world = try MemberWorld(brokers: 1...2)
        let stale = (world.epochs[2] ?? 0) - 1
        #expect(throws: ClusterError.staleBrokerEpoch) { try world.beat(2, epoch: stale) }
        #expect(throws: ClusterError.staleBrokerEpoch) { try world.beat(7) }
    }

    @Test func `a silent broker is fenced, and others lead what it led where they can`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[2, 3], [3, 2]])
        try world.create("alone", on: [[2]])
        world.milliseconds = 5000
        _ = try world.beat(3)
        world.milliseconds = 9000
        #expect(try world.fenceSilent() == [])
        world.milliseconds = 9001
        #expect(try world.fenceSilent() == [2])
        #expect(try world.fenceSilent() == [])
        #expect(world.leaders("t") == [3, 3])
        #expect(world.leaders("alone") == [-1])
        #expect(world.image.topics["t"]?.partitions.map(\.isr) == [[3], [3]])
        #expect(try world.beat(2).isFenced == false)
        #expect(world.leaders("t") == [3, 3])
        #expect(world.leaders("alone") == [2])
    }

    @Test func `the controller's own broker is not fenced for silence, nor others for its pause`()
        throws
    {
        let world = try MemberWorld(brokers: 1...2)
        world.milliseconds = 60_000
        #expect(try world.fenceSilent(hasPaused: true) == [])
        world.milliseconds = 69_001
        #expect(try world.fenceSilent() == [2])
        world.milliseconds = 1_000_000
        #expect(try world.fenceSilent() == [])
        #expect(world.image.brokers[1]?.isFenced == false)
    }

    @Test func `a broker ends when others lead its partitions and all know it`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[2, 3], [2, 1]])
        let before = Int64(world.recordCount - 1)
        let first = try world.beat(2, wantsShutdown: true)
        #expect(first == Heartbeat.Answer(isCaughtUp: true, isFenced: false, mayEnd: false))
        #expect(world.leaders("t") == [3, 1])
        #expect(world.image.brokers[2]?.isInControlledShutdown == true)
        _ = try world.beat(3, offset: before)
        #expect(try world.beat(2, wantsShutdown: true).mayEnd == false)
        _ = try world.beat(3)
        let last = try world.beat(2, wantsShutdown: true)
        #expect(last == Heartbeat.Answer(isCaughtUp: true, isFenced: true, mayEnd: true))
        #expect(world.image.brokers[2]?.isFenced == true)
    }

    @Test func `one that leads nothing, or is fenced, ends at once`() throws {
        let world = try MemberWorld(brokers: 1...3)
        #expect(try world.beat(2, wantsShutdown: true).mayEnd)
        #expect(try world.beat(3, wantsFence: true).isFenced)
        #expect(try world.beat(3, wantsShutdown: true).mayEnd)
    }

    @Test func `the partitions of a broker may be more than one batch holds`() throws {
        let world = try MemberWorld(brokers: 1...3)
        for name in ["a", "b", "c"] {
            try world.create(name, on: Array(repeating: [2, 3], count: 5000))
        }
        #expect(try world.beat(2, wantsFence: true).isFenced)
        for name in ["a", "b", "c"] {
            #expect(world.leaders(name).allSatisfy { $0 == 3 })
        }
    }

    @Test func `a transaction that another controller left open is aborted before all else`() throws
    {
        let world = try MemberWorld { $0.apply(.beginTransaction(BeginTransactionRecord())) }
        let first = world.quorum.records.withLock { $0.first }
        guard case .abortTransaction = first else {
            Issue.record("\(String(describing: first))")
            return
        }
        #expect(try world.beat(1).isFenced == false)
    }

    @Test func `a new controller gives everybody their full time`() throws {
        let world = try MemberWorld(brokers: 1...2)
        world.milliseconds = 100_000
        _ = try world.controller.takeOver(
            at: world.instant, now: world.now)
        world.milliseconds = 109_000
        #expect(try world.fenceSilent() == [])
        world.milliseconds = 109_001
        #expect(try world.fenceSilent() == [2])
    }
}
