import ClusterGroups
import Configuration
import Testing

@testable import ClusterFixtures

@Suite struct `OffsetsPartition+TimeoutsTests` {
    /// Also where a member of the classic protocol asks for an id, and never comes.
    @Test(arguments: [false, true])
    func `a group of KIP-848 keeps its offsets from when its last member left`(
        isTriedByAnother: Bool
    ) throws {
        let world = try CoordinatedWorld(initialDelayMs: -1) { $0.offsets.retentionMinutes = 1 }
        try world.broker.create("t")
        let epoch = try world.beat("m").epoch
        try world.commit(7) { request in
            request.memberID = "m"
            request.generation = epoch
        }
        for _ in 0..<2 {
            world.pass(milliseconds: 40_000)
            try world.beat("m", epoch: epoch)
        }
        try world.beat("m", epoch: -1)
        #expect(try leftOffset(in: world) == 7, "the commit is older than a minute")
        if isTriedByAnother {
            var request = CoordinatedWorld.request("c")
            request.takesIDFirst = true
            #expect(throws: GroupError.self) { try world.join(request) }
            #expect(try leftOffset(in: world) == 7)
        }
        world.pass(milliseconds: 40_000)
        try world.restart()
        #expect(try leftOffset(in: world) == 7)
        world.pass(milliseconds: 20_000)
        #expect(try leftOffset(in: world) == nil)
    }

    /// What is committed once all that is too old is forgotten.
    private func leftOffset(in world: CoordinatedWorld) throws -> Int64? {
        try world.partition.expireOffsets(now: world.broker.now)
        return try world.fetched().number
    }
}
