import Configuration
import KafkaMessages
import Testing

@testable import ClusterController
@testable import ClusterFixtures
@testable import ClusterMetadata

@Suite struct Controller_HoldsTests {
    /// Lets brokers report, and the controller, which is broker 1, decide.
    private func review(
        _ world: MemberWorld, silent: Set<Int32> = [], _ reports: [Int32: PeerReport] = [:]
    ) throws {
        for (id, report) in reports {
            var request = BrokerHeartbeatRequest()
            report.write(to: &request)
            _ = try world.beat(id, peers: PeerReport(request))
        }
        _ = try world.controller.reviewHolds(silent: silent, at: world.instant, now: world.now)
    }

    private func silence(_ id: Int32, in world: MemberWorld) throws {
        try review(world, silent: [id], [2: PeerReport(silent: [id])])
    }

    private func sets(_ world: MemberWorld) -> [[Int32]] {
        world.image.topics["t"]?.partitions.map { $0.isr.sorted() } ?? []
    }

    private func change(_ world: MemberWorld, _ fill: (inout PartitionImage) -> Void) throws {
        let topic = try #require(world.image.topics["t"])
        var next = topic.partitions[0]
        fill(&next)
        let record = try #require(
            PartitionChangeRecord(from: topic.partitions[0], to: next, of: 0, topic: topic.id))
        _ = try world.controller.decide(now: world.now) { $0.add(.partitionChange(record)) }
    }

    @Test func `a silent broker leaves the sets that keep their floor, and is not fenced`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[3, 2, 1], [1, 3, 2]])
        try world.create("pair", on: [[3, 1]])
        try world.create("alone", on: [[3]])
        try silence(3, in: world)
        #expect(world.leaders("t") == [2, 1])
        #expect(sets(world) == [[1, 2], [1, 2]])
        #expect(["pair", "alone"].flatMap(world.leaders) == [3, 3])
        #expect(world.image.brokers[3]?.heldOut == .silent)
        #expect(world.image.brokers[3]?.isFenced == false)
        #expect(throws: ClusterError.duplicateBroker) { try world.register(world.registration(3)) }
        let count = world.recordCount
        try silence(3, in: world)
        #expect(world.recordCount == count)
    }

    @Test func `one witness withdraws nobody`() throws {
        let world = try MemberWorld(brokers: 1...4)
        try world.create("t", on: [[3, 2, 1]])
        let count = world.recordCount
        let report = PeerReport(silent: [3])
        try review(world, silent: [3], [1: report])
        try review(world, [2: report, 4: PeerReport(slow: [3])])
        // The controller does not hear the witness either, so its report may be old.
        try review(world, silent: [2, 3])
        #expect(world.recordCount == count)
    }

    @Test func `the controller asks a broker that one unfenced broker accuses`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try review(world, [2: PeerReport(slow: [3])])
        #expect(world.controller.accusedBrokers.isEmpty)
        try review(world, [2: PeerReport(silent: [3])])
        #expect(world.controller.accusedBrokers == [3])
        _ = try world.beat(2, wantsFence: true, peers: PeerReport(silent: [3]))
        #expect(world.controller.accusedBrokers.isEmpty)
    }

    @Test func `two brokers suffice as witnesses when they have stood by it for 1500 ms`()
        throws
    {
        let world = try MemberWorld(brokers: 1...4)
        try world.create("t", on: [[3, 2, 4]])
        let report = PeerReport(silent: [3])
        try review(world, [2: report, 4: report])
        world.milliseconds += 1499
        try review(world, [2: PeerReport(), 4: PeerReport()])
        try review(world, [2: report, 4: report])
        world.milliseconds += 1499
        try review(world)
        #expect(world.leaders("t") == [3])
        world.milliseconds += 1
        try review(world)
        #expect(sets(world) == [[2, 4]])
        world.milliseconds += 60_000
        try review(world)
        try review(world, [2: PeerReport()])
        #expect(world.image.brokers[3]?.heldOut == .silent)
        world.milliseconds += 10_000
        try review(world)
        #expect(world.image.brokers[3]?.heldOut == nil)
    }

    @Test(arguments: [1, 2] as [Int32])
    func `a node that accuses all others is a witness only against itself`(suspect: Int32) throws {
        let world = try MemberWorld(brokers: 1...4)
        try world.create("t", on: [[suspect, 3, 4]])
        let all = Set<Int32>(1...4).subtracting([suspect])
        for _ in 0..<2 {
            try review(
                world, silent: suspect == 1 ? all : [],
                [suspect: PeerReport(silent: all), 3: PeerReport(silent: [suspect, 4])])
            world.milliseconds += 1500
        }
        #expect(world.image.brokers.filter { $1.heldOut != nil }.map(\.key) == [suspect])
        #expect(sets(world) == [[3, 4]])
    }

    @Test func `after a session of silence a leader yields to any member that answers`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[3, 2, 1]])
        try world.create("pairs", on: [[3, 1], [1, 3]])
        try world.create("alone", on: [[3]])
        try change(world) { $0.hasLeaderAcks = true }
        try silence(3, in: world)
        world.milliseconds += 8999
        _ = try world.beat(3)
        try silence(3, in: world)
        #expect(["t", "pairs", "alone"].flatMap(world.leaders) == [3, 3, 1, 3])
        world.milliseconds += 1
        try silence(3, in: world)
        #expect(["t", "pairs", "alone"].flatMap(world.leaders) == [2, 1, 1, 3])
        #expect(world.image.topics["pairs"]?.partitions.map(\.isr) == [[1], [1, 3]])
    }

    @Test func `a leader whose heartbeats have stopped too is left to the fencing`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("pair", on: [[3, 1]])
        world.milliseconds += 1000
        try silence(3, in: world)
        world.milliseconds += 9000
        try silence(3, in: world)
        #expect(world.leaders("pair") == [3])
        #expect(try world.controller.fenceSilentBrokers(at: world.instant, now: world.now) == [3])
        #expect(world.leaders("pair") == [1])
    }

    @Test func `a member that is silent too does not count for the floor`() throws {
        let world = try MemberWorld(brokers: 1...4)
        try world.create("t", on: [[3, 4, 1]])
        try review(world, silent: [3, 4], [2: PeerReport(silent: [3, 4])])
        #expect(world.leaders("t") == [3])
        #expect(sets(world) == [[1, 3, 4]])
    }

    @Test func `a leader that answers before it replicates stays, and loses silent followers`()
        throws
    {
        let world = try MemberWorld(brokers: 1...4)
        try world.create("t", on: [[3, 4, 1]])
        try change(world) { $0.hasLeaderAcks = true }
        try silence(3, in: world)
        try review(world, [1: PeerReport(slow: [3]), 2: PeerReport(slow: [3])])
        #expect(world.leaders("t") == [3])
        try silence(4, in: world)
        #expect(sets(world) == [[1, 3]])
    }

    @Test func `nobody is held out while brokers of the last release may run`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[3, 2, 1]])
        _ = try world.controller.decide(now: world.now) {
            $0.add(
                .featureLevel(FeatureLevelRecord(name: SupportedFeature.clusterVersion, level: 4)))
        }
        let count = world.recordCount
        try silence(3, in: world)
        #expect(world.recordCount == count)
    }

    @Test func `a hold lasts for ten seconds of answers, and twice as long after a relapse`() throws
    {
        let world = try MemberWorld(brokers: 1...3)
        for holdMs in [10_000, 20_000, 40_000] as [Int64] {
            try silence(3, in: world)
            world.milliseconds += 5000
            try review(world, silent: [3], [2: PeerReport()])
            world.milliseconds += holdMs - 1
            try review(world)
            #expect(world.image.brokers[3]?.heldOut == .silent)
            world.milliseconds += 1
            try review(world)
            #expect(world.image.brokers[3]?.heldOut == nil)
        }
        world.milliseconds += 300_000
        try silence(3, in: world)
        world.milliseconds += 10_000
        try review(world)
        #expect(world.image.brokers[3]?.heldOut == nil)
    }

    @Test func `a hold outlasts snapshots and controllers, and ends with the fencing`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try silence(3, in: world)
        var restored = MetadataImage(clusterID: "")
        restored.apply(.registerBroker(RegisterBrokerRecord(try #require(world.image.brokers[3]))))
        #expect(restored.brokers[3]?.heldOut == .silent)
        _ = try world.controller.takeOver(at: world.instant, now: world.now)
        try review(world)
        #expect(world.image.brokers[3]?.heldOut == .silent)
        _ = try world.beat(3, wantsFence: true)
        #expect(world.image.brokers[3]?.heldOut == nil)
    }

    @Test func `a held broker joins a set only where it is needed`() throws {
        let world = try MemberWorld(brokers: 1...4)
        try world.create("t", on: [[1, 3, 4]])
        func isKeptOut(minInSync: Int = 1) throws -> Bool {
            world.image.keepsOut(3, of: try world.partition()) { minInSync }
        }
        try silence(3, in: world)
        #expect(try isKeptOut())
        #expect(try !isKeptOut(minInSync: 3))
        try silence(4, in: world)
        #expect(sets(world) == [[1, 4]])
        #expect(try !isKeptOut())
    }

    @Test func `a broker that two leaders find slow gives up the lead while they do`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[3, 2, 1]])
        try review(world, [1: PeerReport(slow: [3]), 2: PeerReport(slow: [3])])
        #expect(world.image.brokers[3]?.heldOut == .slow)
        #expect(sets(world) == [[1, 2, 3]])
        try world.controller.returnLeaders(now: world.now)
        #expect(world.leaders("t") == [2])
        _ = try world.controller.takeOver(at: world.instant, now: world.now)
        try review(world, [2: PeerReport(slow: [3])])
        #expect(world.image.brokers[3]?.heldOut == .slow)
        try review(world, [1: PeerReport()])
        try world.controller.returnLeaders(now: world.now)
        #expect(world.leaders("t") == [3])
    }
}
