import KafkaProtocol
import Testing

@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct ControllerRestoresTests {
    private func world(level: Int16 = 4) throws -> MemberWorld {
        let world = try MemberWorld(brokers: 1...3)
        try world.setLevel(level)
        try world.create("t", on: [[2, 3], [1, 2]])
        return world
    }

    private func restore(_ ids: [Int32], in world: MemberWorld) throws {
        for id in ids {
            var next = world.registration(id)
            next.losses.isRestored = true
            try world.succeed(with: next)
            try world.register(next)
            _ = try world.beat(id)
        }
    }

    @Test(arguments: [0, 4] as [Int16])
    func `the first broker of a restored cluster declares it for all`(level: Int16) throws {
        let world = try world(level: level)
        for round: Int32 in [1, 2] {
            try restore([2, 3, 1], in: world)
            let partitions = try #require(world.image.topics["t"]).partitions
            #expect(partitions.allSatisfy { $0.lossCount == (level == 4 ? round : 0) })
            #expect(partitions.allSatisfy { $0.leaderEpoch.rawValue / 100_000 == round })
            #expect(SchemasTopic.losses(in: world.image) == round)
        }
    }

    @Test func `a broker that is refused declares nothing`() throws {
        let world = try world()
        var copy = world.registration(2)
        copy.losses.isRestored = true
        #expect(throws: ClusterError.duplicateBroker) { try world.register(copy) }
        #expect(DeclaredRestore(in: world.image) == nil)
    }

    @Test func `a backup that is restored again later skips the epochs of the first time`() throws {
        let epochs = try [1_800_000_000_000, 1_800_003_600_000].map { (now: Int64) in
            let world = try world()
            world.milliseconds = now
            try restore([2], in: world)
            return try #require(DeclaredRestore(in: world.image)).epoch.rawValue
        }
        #expect(epochs[1] - epochs[0] == 3600)
    }

    @Test func `metadata from before a restore reaches the epoch of a later log in few records`()
        throws
    {
        let world = try world()
        let before = world.recordCount
        try world.report(by: 2, .ahead, lastEpoch: 30_000_000)
        #expect(try world.partition().leaderEpoch.rawValue == 30_000_001)
        #expect(world.recordCount == before + 2)
    }
}
