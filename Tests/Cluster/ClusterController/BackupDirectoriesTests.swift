import Bytes
import KafkaMessages
import Testing

@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct BackupDirectoriesTests {
    /// Broker 2 is the only member of "t", and the only replica of "alone".
    private func world(level: Int16 = 4) throws -> MemberWorld {
        let world = try MemberWorld(brokers: 1...3)
        try world.setLevel(level)
        try world.create("t", on: [[2, 3]])
        try world.create("alone", on: [[2]])
        try world.restart(3)
        try world.confirm()
        return world
    }

    @Test(arguments: [0, 4] as [Int16])
    func `a directory from before the last service leads only where it is the only replica`(
        level: Int16
    ) throws {
        let world = try world(level: level)
        try world.restart(2, stored: try #require(world.epochs[2]) - 1)
        try world.report(by: 2)
        try world.awaitAnswers()
        #expect(world.leaders("t") == [-1])
        #expect(world.leaders("alone") == [2])
        #expect(try world.wait() == .candidate(absent: [], broken: []))
    }

    @Test func `a broker that was unregistered is still known to return from a backup`() throws {
        let world = try world()
        let served = try #require(world.epochs[2])
        _ = try world.beat(2, wantsFence: true, wantsShutdown: true)
        _ = try world.controller.unregister(2, now: world.now)
        var snapshot = MetadataImage(clusterID: world.image.clusterID)
        world.image.forEachRecord { _ = snapshot.apply($0) }
        #expect(snapshot.brokers[2] == nil)
        #expect(snapshot.lastUnfenced[2]?.epoch == served)
        try world.restart(2, stored: served - 1)
        try world.report(by: 2)
        try world.awaitAnswers()
        #expect(world.leaders("t") == [-1])
    }

    @Test(arguments: [(4, -1), (5, 2), (6, 2)] as [(Int64, Int32)])
    func `a snapshot from before the last stored offset is a backup`(stored: Int64, leader: Int32)
        throws
    {
        let world = try world()
        var request = AssignReplicasToDirsRequest()
        request.brokerId = 2
        request.brokerEpoch = try #require(world.epochs[2])
        request.storedOffset = request.brokerEpoch + 5
        _ = try world.controller.assignReplicas(request, now: world.now)
        for isFenced in [false, true] {
            _ = try world.beat(2, wantsFence: isFenced)
            var snapshot = MetadataImage(clusterID: world.image.clusterID)
            world.image.forEachRecord { _ = snapshot.apply($0) }
            #expect(snapshot.lastUnfenced == world.image.lastUnfenced)
        }
        try world.restart(2, stored: request.brokerEpoch + stored)
        try world.report(by: 2)
        try world.awaitAnswers()
        #expect(world.leaders("t") == [leader])
    }

    @Test func `an incarnation that never served makes no directory a backup`() throws {
        let world = try world()
        let served = world.epochs[2]
        try world.restart(2, serves: false)
        try world.restart(2, stored: served)
        try world.report(by: 2)
        #expect(world.leaders("t") == [2])
    }

    @Test func `a directory that was absent during the last service is no backup`() throws {
        let world = try world()
        let served = world.epochs[2]
        let own = world.registration(2).directories[0]
        _ = try world.beat(2, wantsFence: true, wantsShutdown: true)
        let other = Uuid(high: 9, low: 9_000)
        try world.register(world.registration(2, directories: [other]))
        _ = try world.beat(2)
        for directory in [.lostDirectory, other] { try world.assign(["t"], to: directory, on: 2) }
        _ = try world.beat(2, wantsFence: true, wantsShutdown: true)
        try world.restart(2, stored: served)
        try world.assign(["t"], to: own, on: 2)
        try world.report(by: 2)
        #expect(world.leaders("t") == [2])
        #expect(try world.partition().missingDirectories == [])
    }

    @Test func `below the feature level the metadata gets nothing new`() throws {
        let world = try world(level: 0)
        try world.restart(2)
        let partition = try world.partition()
        #expect(partition.leader == 2)
        #expect(partition.formerMembers == [])
        try world.report(by: 3, .refusing)
        #expect(try world.partition() == partition)
    }
}
