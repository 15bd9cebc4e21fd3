import Simulation
import Testing

/// Whole brokers that form a cluster, on machines that lose their power, pause, and do not reach each other.
///
/// docs/internals/testing.md lists the statements that are checked.
struct ClusterCrashTests {
    /// Each argument runs every eighth seed.
    ///
    /// Unless `SEEDS` is set, a quarter of them run: a world of whole
    /// brokers takes longer than one of a single log.
    @Test(arguments: 0..<8 as Range<UInt64>)
    func `A cluster keeps what it has decided, and decides again when the faults end`(first: UInt64)
    {
        Seeds.run(every: Seeds.areChosen ? 8 : 32, from: first, steps: 40, of: "ClusterCrashTests")
        { seed in
            try ClusterWorld(seed: seed)
        }
    }

    @Test(arguments: 0..<4 as Range<UInt64>)
    func `The schema registry gives no id twice, and each node serves each schema`(first: UInt64) {
        Seeds.run(every: Seeds.areChosen ? 4 : 512, from: first, steps: 40, of: "ClusterCrashTests")
        {
            seed in
            try ClusterWorld(seed: seed, hasRegistry: true)
        }
    }

    @Test(arguments: 0..<8 as Range<UInt64>)
    func `A table gets each committed record once`(first: UInt64) {
        Seeds.run(every: Seeds.areChosen ? 8 : 512, from: first, steps: 40, of: "ClusterCrashTests")
        {
            seed in
            try ClusterWorld(seed: seed, hasLake: true)
        }
    }

    @Test(arguments: 0..<8 as Range<UInt64>)
    func `A share group gets each record, and none again that it has accepted`(first: UInt64) {
        Seeds.run(every: Seeds.areChosen ? 8 : 512, from: first, steps: 40, of: "ClusterCrashTests")
        { seed in
            try ClusterWorld(seed: seed, hasQueues: true)
        }
    }

    @Test(arguments: 0..<2 as Range<UInt64>)
    func `The balancer loses no record, replaces a dead node, and comes to rest`(first: UInt64) {
        Seeds.run(every: Seeds.areChosen ? 2 : 512, from: first, steps: 40, of: "ClusterCrashTests")
        { seed in
            try ClusterWorld(seed: seed, hasBalancer: true)
        }
    }

    @Test(arguments: 0..<8 as Range<UInt64>)
    func `Keyed topics give their newest records to look-ups, tables and histories`(first: UInt64) {
        Seeds.run(every: Seeds.areChosen ? 8 : 512, from: first, steps: 20, of: "Keyed.topics") {
            seed in
            try KeyedWorld(seed: seed)
        }
    }

    /// An unclean leader's records go to the tier before the table; a full disk compacts; a leader reports its recovery twice.
    @Test(arguments: [441, 1421, 2163] as [UInt64])
    func `A keyed topic gets over rare orders of faults`(seed: UInt64) throws {
        try KeyedWorld(seed: seed).run(steps: 20)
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
