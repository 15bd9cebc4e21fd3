import Bytes
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct Controller_LogsTests {
    /// A topic on brokers 2, 3 and 4, of which 2 and 3 have returned from a power cut, and 4 has not.
    private func afterPowerCut() throws -> MemberWorld {
        let world = try MemberWorld(brokers: 1...4)
        try world.create("t", on: [[2, 3, 4]])
        for broker: Int32 in [2, 3] { try world.restart(broker) }
        _ = try world.beat(4, wantsFence: true)
        return world
    }

    @Test func `the best log leads when the dead member has had its time to answer`() throws {
        let world = try afterPowerCut()
        try world.report(by: 2, lastEpoch: 1, end: 20)
        try world.report(by: 3, lastEpoch: 2, end: 15)
        try world.awaitAnswers(milliseconds: ReportedLogs.maxWaitMs - 1)
        #expect(world.leaders("t") == [-1])
        #expect(try world.wait() == .answers(of: [4]))
        try world.awaitAnswers(milliseconds: 1)
        let partition = try world.partition()
        #expect(partition.leader == 3)
        #expect(partition.isr == [3])
        #expect(partition.formerMembers == [2, 4])
        #expect(partition.uncleanEpoch == .none)
        #expect(partition.eligibleLeaderReplicas == [])
        try world.awaitAnswers()
        #expect(world.controller.reportedLogs.withLock { $0.isEmpty })
    }

    @Test func `nobody waits when all have answered, and a damaged log does not lead`() throws {
        let world = try afterPowerCut()
        try world.restart(4)
        try world.report(by: 4, .outOfService, end: 99)
        try world.report(by: 2, end: 10)
        #expect(world.leaders("t") == [-1])
        try world.report(by: 3, end: 11)
        #expect(world.leaders("t") == [3])
    }

    @Test func `a member that has run without a break leads at once`() throws {
        let world = try afterPowerCut()
        _ = try world.beat(4)
        #expect(world.leaders("t") == [4])
    }

    @Test func `no unclean election is offered without another replica`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[3]])
        _ = try world.beat(3, wantsFence: true)
        #expect(try world.wait() == .anyReplica(on: [3]))
    }

    @Test func `a leader that has confirmed its set may have records that no other has`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[2, 3]])
        try world.restart(2)
        #expect(try world.partition().formerMembers == [2])
        try world.confirm()
        _ = try world.beat(3, wantsFence: true)
        try world.report(by: 2)
        try world.awaitAnswers()
        #expect(world.leaders("t") == [-1])
        #expect(try world.wait() == .candidate(absent: [3], broken: []))
    }

    @Test func `reports of earlier epochs and incarnations do not count`() throws {
        let world = try afterPowerCut()
        try world.report(by: 2, in: LeaderEpoch(rawValue: 0))
        try world.report(by: 3)
        try world.restart(3)
        try world.awaitAnswers()
        #expect(world.leaders("t") == [-1])
    }

    @Test func `logs that do not wait for disks wait for all, and followers may then cut`() throws {
        let world = try afterPowerCut()
        for broker: Int32 in [2, 3] { try world.report(by: broker, .unsynced) }
        try world.awaitAnswers()
        #expect(world.leaders("t") == [-1])
        #expect(try world.wait() == .allCandidates(absent: [4]))
        try world.restart(4)
        try world.report(by: 4, .unsynced, end: 9)
        let partition = try world.partition()
        #expect(partition.leader == 2)
        #expect(partition.uncleanEpoch == partition.leaderEpoch)
    }

    @Test func `an unclean election takes the best log that works`() throws {
        let world = try MemberWorld(brokers: 1...4)
        try world.create("t", on: [[2, 3, 4]])
        for broker: Int32 in [3, 4] { try world.restart(broker) }
        try world.confirm()
        try world.restart(2)
        try world.report(by: 2, .outOfService)
        try world.report(by: 3, end: 5)
        try world.report(by: 4, end: 6)
        #expect(try world.wait() == .candidate(absent: [], broken: [2]))
        _ = try world.controller.elect(.unclean, in: nil, now: world.now)
        let partition = try world.partition()
        #expect(partition.leader == 4)
        #expect(partition.uncleanEpoch == partition.leaderEpoch)
    }

    // MARK: Refusals

    /// Broker 2 led alone, until broker 3 refused its log.
    private func disputed() throws -> MemberWorld {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[2, 3]])
        try world.restart(3)
        try world.confirm()
        try world.report(by: 3, .refusing)
        try world.restart(2)
        try world.report(by: 2, lastEpoch: 5, end: 3)
        try world.report(by: 3)
        try world.awaitAnswers()
        #expect(world.leaders("t") == [-1])
        #expect(try world.wait() == .operatorsChoice(leader: 2, followers: [3]))
        return world
    }

    @Test func `an unclean election gives up the records that a follower has refused to cut`()
        throws
    {
        let world = try disputed()
        _ = try world.controller.elect(.unclean, in: nil, now: world.now)
        let partition = try world.partition()
        #expect(partition.leader == 2)
        #expect(partition.uncleanEpoch == partition.leaderEpoch)
        #expect(!partition.isDisputed)
        #expect(partition.formerMembers == [])
    }

    @Test func `the follower that has refused leads once the other directory is renewed`() throws {
        let world = try disputed()
        try world.restart(2, stored: StoredEpoch.renewed)
        try world.report(by: 3)
        let partition = try world.partition()
        #expect(partition.leader == 3)
        #expect(partition.uncleanEpoch == .none)
        #expect(!partition.isDisputed)
    }

    @Test func `a refusal of an earlier leader deposes nobody`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[2, 3]])
        try world.restart(2)
        try world.report(by: 2, .refusing, in: LeaderEpoch(rawValue: 0))
        #expect(world.leaders("t") == [3])
    }

    @Test func `a snapshot keeps all that elections need`() throws {
        let world = try disputed()
        try world.restart(2, serves: false)
        try world.setLevel(4)
        var copy = MetadataImage(clusterID: "")
        world.image.forEachRecord { copy.apply($0) }
        #expect(copy.topics["t"] == world.image.topics["t"])
        #expect(copy.lastUnfenced == world.image.lastUnfenced)
        #expect(copy.lastUnfenced.count == 3)
    }
}
