import Configuration
import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import ClusterFixtures
@testable import ClusterMetadata
@testable import ClusterReplication

@Suite struct Replica_PaceTests {
    /// Broker 1 leads, and gets a record every 100 ms; the controller grants every proposal.
    private final class Leader {
        let world: CopiedPartition
        var brokers = SlowBrokers(leader: 1, slowMs: 100)
        var timeMs: Int64 = 0
        var isExempt = false
        var isWatched = false
        /// The in-sync sets after each change.
        var sets: [[Int32]] = []

        init(copies: Int32 = 3, _ configure: (inout TopicConfiguration) -> Void = { _ in }) {
            world = CopiedPartition(copies: copies, configure)
            world.elect(1, live: [1])
            world.settle([1])
        }

        var replica: Replica { world[1].replica }

        /// Lets time pass; a follower fetches everything in each step, unless it `rests` at that time.
        func run(forMs duration: Int64, rests: (Int32, Int64) -> Bool = { _, _ in false }) throws {
            for _ in 0..<duration / 100 {
                timeMs += 100
                let now = Instant(nanoseconds: timeMs * 1_000_000)
                try world.append("a", to: 1)
                world[1].syncs.runRound()
                for id in world.image.replicas.dropFirst() where !rests(id, timeMs) {
                    let next = replica.note(
                        fetchBy: id, brokerEpoch: Int64(id), at: replica.status.endOffset,
                        ReadRequest(), now: now)
                    if next == .inEachRound { isWatched = true }
                }
                if isWatched {
                    isWatched =
                        replica.reviewPace(
                            by: &brokers, maxLagMs: 30_000, isExempt: { _ in isExempt }, at: now
                        ).goesOn
                }
                guard
                    let proposal = replica.proposeInSync(
                        maxLagMs: 30_000, now: now, isEligible: { _ in true })
                else { continue }
                let set = proposal.members.map(\.id).sorted()
                sets.append(set)
                _ = replica.answer(
                    .confirmed(set, partitionEpoch: proposal.partitionEpoch + 1), to: proposal)
            }
        }
    }

    private func stutters(_ id: Int32, at time: Int64) -> Bool { id == 3 && time % 1000 >= 700 }

    @Test func `a follower that stutters leaves once, and returns ten seconds after it stops`()
        throws
    {
        let leader = Leader()
        try leader.run(forMs: 25_000, rests: stutters)
        try leader.run(forMs: 9000)
        #expect(leader.sets == [[1, 2]])
        try leader.run(forMs: 2000)
        #expect(leader.sets == [[1, 2], [1, 2, 3]])
        #expect(!leader.isWatched)
    }

    @Test func `a cut link delays commits for a second`() throws {
        let leader = Leader()
        try leader.run(forMs: 100)
        try leader.run(forMs: 1000) { id, _ in id == 3 }
        #expect(leader.replica.status.highWatermark == Offset(rawValue: 1))
        try leader.run(forMs: 100) { id, _ in id == 3 }
        #expect(leader.replica.status.highWatermark == Offset(rawValue: 12))
    }

    @Test func `nobody leaves below the floor, in an async topic, or for a common stall`() throws {
        let leaders = [
            Leader(copies: 2), Leader { $0.minInsyncReplicas = 3 },
            Leader { $0.durability = .async },
        ]
        for leader in leaders {
            try leader.run(forMs: 100)
            try leader.run(forMs: 3000) { id, _ in id == leader.world.image.replicas.last }
        }
        let common = Leader()
        try common.run(forMs: 5000) { _, time in time % 2500 != 100 }
        #expect((leaders + [common]).map(\.sets) == [[], [], [], []])
    }

    @Test func `a follower that is one record ahead, and then as slow, puts no other out`() throws {
        let leader = Leader()
        try leader.run(forMs: 100)
        try leader.run(forMs: 5000) { id, time in id == 3 || time > 200 }
        #expect(leader.sets.isEmpty)
    }

    @Test func `five replicas keep three, however many stall`() throws {
        let leader = Leader(copies: 5)
        try leader.run(forMs: 100)
        try leader.run(forMs: 6000) { id, time in time > 2000 * Int64(5 - id) }
        #expect(leader.sets == [[1, 2, 3, 4], [1, 2, 3]])
    }

    @Test func `a follower has time for its first fetch of an epoch`() throws {
        let leader = Leader()
        try leader.run(forMs: 4500) { id, _ in id == 3 }
        #expect(leader.sets.isEmpty)
        try leader.run(forMs: 1000) { id, _ in id == 3 }
        #expect(leader.sets == [[1, 2]])
    }

    @Test func `a slow follower takes the place of a member that stalls`() throws {
        let leader = Leader()
        try leader.run(forMs: 5000, rests: stutters)
        try leader.run(forMs: 3000) { id, time in id == 2 || stutters(id, at: time) }
        #expect(leader.sets == [[1, 2], [1, 2, 3], [1, 3]])
    }

    @Test func `two followers that stutter in turn both stay`() throws {
        let leader = Leader()
        try leader.run(forMs: 5000, rests: stutters)
        try leader.run(forMs: 28_000) { stutters($0, at: $1) || stutters($0 + 1, at: $1 + 500) }
        #expect(leader.sets == [[1, 2], [1, 2, 3]])
    }

    @Test func `a slow follower returns at once where it is needed`() throws {
        let (exempt, short) = (Leader(), Leader())
        for leader in [exempt, short] { try leader.run(forMs: 5000, rests: stutters) }
        exempt.isExempt = true
        var image = short.world.image
        image.isr = [1]
        image.partitionEpoch = 100
        short.replica.applyPartitionChange(image, on: 1, short.world.configuration)
        try exempt.run(forMs: 100)
        try short.run(forMs: 100) { id, _ in id == 2 }
        #expect([exempt, short].map(\.sets.last) == [[1, 2, 3], [1, 3]])
    }

    @Test(
        arguments: [
            (leader: 1, before: [1, 2], canReturn: true, afterMs: 0, isTaken: true),
            (leader: 2, before: [1, 2], canReturn: true, afterMs: 0, isTaken: true),
            (leader: 1, before: [1, 2], canReturn: true, afterMs: 3000, isTaken: false),
            (leader: 1, before: [1, 2], canReturn: false, afterMs: 0, isTaken: false),
            (leader: 1, before: [1, 2, 3], canReturn: true, afterMs: 0, isTaken: false),
        ] as [(leader: Int32, before: [Int32], canReturn: Bool, afterMs: Int64, isTaken: Bool)])
    func `a write waits for a follower that was held out, and is not committed without it`(
        leader: Int32, before: [Int32], canReturn: Bool, afterMs: Int64, isTaken: Bool
    ) {
        let world = CopiedPartition(copies: 3) { $0.minInsyncReplicas = 2 }
        world.elect(leader, isr: before)
        var next = world.image
        next.isr = [1]
        next.leader = 1
        next.leaderEpoch = LeaderEpoch(rawValue: leader == 1 ? 1 : 2)
        next.partitionEpoch += 1
        let (replica, now) = (world[1].replica, CopiedPartition.Copy.now)
        replica.expectReturns(to: next, now: now) { _ in canReturn }
        replica.applyPartitionChange(next, on: 1, world.configuration)
        let later = Timestamp(rawValue: now.rawValue + afterMs)
        let batch = try? BrokerWorld.append(["a"], to: replica, at: later, acks: -1)
        world.settle([1])
        #expect((batch != nil) == isTaken)
        #expect(replica.status.highWatermark == .zero)
    }
}
