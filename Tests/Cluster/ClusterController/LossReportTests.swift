import Bytes
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct LossReportTests {
    /// Brokers 2 and 3 are in sync with "t", and broker 2 is the only replica of "alone".
    private func world(level: Int16 = 4) throws -> MemberWorld {
        let world = try MemberWorld(brokers: 1...3)
        try world.setLevel(level)
        try world.create("t", on: [[2, 3]])
        try world.create("alone", on: [[2]])
        return world
    }

    /// Restarts broker 2, which says the same of all its logs, and repeats its registration.
    private func restart(_ world: MemberWorld, shortened: Bool) throws {
        let keys = Set(world.image.topics.all.map { PartitionKey(topic: $0.id, partition: 0) })
        var report = LossReport()
        if shortened { report.shortened = keys } else { report.doubtful = keys }
        var request = BrokerRegistrationRequest()
        report.write(to: &request)
        var next = world.registration(2)
        next.losses = LossReport(request)
        try world.succeed(with: next)
        try world.register(next)
        _ = try world.beat(2)
    }

    @Test(arguments: [true, false])
    func `only a partition without another candidate counts a broker's loss`(shortened: Bool) throws
    {
        let world = try world()
        try restart(world, shortened: shortened)
        let shared = try world.partition()
        let alone = try world.partition("alone")
        #expect(shared.leader == 3)
        #expect(shared.lossCount == 0)
        #expect(alone.leader == 2)
        #expect(alone.lossCount == 1)
        #expect(alone.uncleanEpoch != .none)
        #expect(alone.leaderRecoveryState == (shortened ? 1 : 0))
    }

    @Test(arguments: [true, false])
    func `the last member of several leads a cut log only after an unclean election`(
        shortened: Bool
    ) throws {
        let world = try world()
        try world.restart(3)
        try world.confirm()
        try restart(world, shortened: shortened)
        try world.report(by: 2)
        #expect(world.leaders("t") == [shortened ? -1 : 2])
        _ = try world.controller.elect(.unclean, in: nil, now: world.now)
        #expect(try world.partition().hasLeader)
        #expect(try world.partition().lossCount == 1)
    }

    @Test func `a renewed node is a loss only where it has the only replica`() throws {
        let world = try world()
        try world.restart(2, stored: StoredEpoch.renewed)
        #expect(try world.partition().lossCount == 0)
        #expect(try world.partition("alone").lossCount == 1)
        var snapshot = MetadataImage(clusterID: "")
        world.image.forEachRecord { _ = snapshot.apply($0) }
        #expect(snapshot.topics["alone"]?.partition(0)?.lossCount == 1)
    }

    @Test func `an election among logs that may all lack their ends is a loss`() throws {
        let world = try world()
        for id: Int32 in [2, 3] { try world.restart(id) }
        for id: Int32 in [2, 3] { try world.report(by: id, .unsynced) }
        #expect(try world.partition().hasLeader)
        #expect(try world.partition().lossCount == 1)
    }

    @Test func `while Apache Kafka may return nothing is counted`() throws {
        let world = try world(level: 0)
        try restart(world, shortened: true)
        try world.restart(2, stored: StoredEpoch.renewed)
        let alone = try world.partition("alone")
        #expect(alone.leader == 2)
        #expect(alone.lossCount == 0)
        #expect(alone.uncleanEpoch == .none)
        #expect(alone.leaderRecoveryState == 0)
    }
}
