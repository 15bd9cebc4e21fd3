import Simulation
import SimulationCore
import Testing

/// A few seeds, for which a debug build also checks overlapping accesses.
///
/// `scripts/simulate` runs the bulk of the seeds with the release build.
struct ScenarioTests {
    @Test(arguments: Scenario.all)
    func `Each scenario passes its first seeds`(scenario: Scenario) throws {
        for seed in 0..<max(1, scenario.seedCount / 100) {
            #expect(try !scenario.run(seed: seed).trace.isEmpty)
        }
    }

    /// In these seeds an unclean leader's records reach the tier before the table (441), a full disk
    /// compacts (1421), a leader reports its recovery twice (2163), and a leader ends during a
    /// compaction (429).
    @Test(arguments: [441, 1421, 2163, 429] as [UInt64])
    func `A keyed topic gets over rare orders of faults`(seed: UInt64) throws {
        try KeyedWorld(seed: seed).run(steps: 20)
    }

    @Test(arguments: [2, 4, 6, 8] as [UInt64])
    func `A partitioned upsert table equals its log`(seed: UInt64) throws {
        try KeyedWorld(seed: seed).run(steps: 20)
    }

    @Test(arguments: [1, 5, 13] as [UInt64])
    func `A rescaling moves the rows of a partitioned upsert table`(seed: UInt64) throws {
        try DerivedWorld(seed: seed).run(steps: 16)
    }

    /// The seed 3 is diskless.
    @Test(arguments: 1..<5 as Range<UInt64>)
    func `A copy passes the markers that its source has deleted`(seed: UInt64) throws {
        try MirrorWorld(seed: seed).run(steps: 16)
    }

    /// Even seeds merge, and a leader's recent rows must agree with its log through every fault.
    @Test(arguments: [2, 6] as [UInt64])
    func `A merged table equals its model`(seed: UInt64) throws {
        try DerivedWorld(seed: seed).run(steps: 16)
    }

    /// The seed 2 has a separate controller.
    @Test(
        arguments: [.noWayIn, .noWayOut, .hangingLoop] as [PauseWorld.Fault], [1, 2] as [UInt64])
    func `Only a broker that answers nobody is withdrawn`(fault: PauseWorld.Fault, seed: UInt64)
        throws
    {
        try PauseWorld(seed: seed, faults: [fault]).run(steps: 1)
    }

    /// The seed 2 has a separate controller.
    @Test(arguments: [.longPauseOfAll, .lostController] as [PauseWorld.Fault], [1, 2] as [UInt64])
    func `A broker in doubt waits, and one that knows refuses`(
        fault: PauseWorld.Fault, seed: UInt64
    ) throws {
        try PauseWorld(seed: seed, faults: [fault]).run(steps: 1)
    }

    @Test func `A row expires unless it has changed`() throws {
        var expiryCount = 0
        var idleExpiryCount = 0
        for seed: UInt64 in [10, 14, 18, 22, 26, 30] {
            let world = try DerivedWorld(seed: seed)
            try world.run(steps: 16)
            expiryCount += world.eventCounts["expiries", default: 0]
            idleExpiryCount += world.eventCounts["idle expiries", default: 0]
        }
        #expect(expiryCount > 0)
        #expect(idleExpiryCount > 0)
    }

    /// In these seeds a broker misses that a rescaling was cancelled and begun again, and still leads an earlier child (989) or
    /// has its files (1423).
    @Test(arguments: [989, 1423] as [UInt64])
    func `A new child does not inherit from a cancelled one`(seed: UInt64) throws {
        try DerivedWorld(seed: seed).run(steps: 16)
    }

    @Test(arguments: [false, true], 0..<4 as Range<UInt64>)
    func `The first answer after a kill names the new leader`(ofController: Bool, seed: UInt64)
        throws
    {
        let answer = try ClusterWorld(seed: seed).askAfterKill(ofController: ofController)
        #expect(answer.namesNewLeader)
        #expect(answer.ms <= 300)
    }
}
