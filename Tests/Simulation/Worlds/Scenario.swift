internal import QuorumSimulation
package import SimulationCore

/// A kind of simulated world, and how much of it `make simulate` runs.
///
/// docs/internals/testing.md lists the statements that each scenario checks.
package struct Scenario: Sendable, CustomStringConvertible {
    package let name: String
    /// How many seeds `make simulate` runs; slow worlds get fewer.
    package let seedCount: UInt64
    /// The average number of each event that a seed must reach.
    ///
    /// With fewer, the seeds would pass without testing much.
    package let minEventsPerSeed: [String: Double]
    private let steps: Int
    private let makeWorld: @Sendable (UInt64) throws -> any SeededWorld

    private init(
        _ name: String, seeds: UInt64, steps: Int, minEventsPerSeed: [String: Double] = [:],
        _ makeWorld: @escaping @Sendable (UInt64) throws -> any SeededWorld
    ) {
        self.name = name
        seedCount = seeds
        self.steps = steps
        self.minEventsPerSeed = minEventsPerSeed
        self.makeWorld = makeWorld
    }

    package var description: String { name }

    /// Runs one seed to its end.
    ///
    /// A seed repeats exactly only with `SWIFT_DETERMINISTIC_HASHING=1`, because the order of sets
    /// and dictionaries otherwise changes with each process.
    package func run(seed: UInt64) throws(FailedSeed) -> any SeededWorld {
        var trace: [String] = []
        do {
            let world = try makeWorld(seed)
            defer { trace = world.trace }
            try world.run(steps: steps)
            return world
        } catch {
            throw FailedSeed(scenario: name, seed: seed, cause: error, trace: trace)
        }
    }

    /// All scenarios, the slowest first.
    package static let all = [
        Scenario("cluster", seeds: 100, steps: 40) { try ClusterWorld(seed: $0) },
        Scenario(
            "pauses", seeds: 150, steps: 3,
            minEventsPerSeed: [
                "withdrawals": 0.02, "dropped followers": 0.035, "needed followers": 0.035,
                "refused copies": 0.02, "leaders without a mark": 0.02, "nudges": 0.1,
                "unreachable brokers": 0.03, "long pauses": 0.03, "replaced leaders": 0.02,
            ]
        ) { try PauseWorld(seed: $0) },
        Scenario("registry", seeds: 12, steps: 40) {
            try ClusterWorld(seed: $0, hasRegistry: true)
        },
        Scenario("lake", seeds: 12, steps: 40) { try ClusterWorld(seed: $0, hasLake: true) },
        Scenario("queues", seeds: 12, steps: 40) { try ClusterWorld(seed: $0, hasQueues: true) },
        Scenario("balancer", seeds: 12, steps: 40) {
            try ClusterWorld(seed: $0, hasBalancer: true)
        },
        Scenario("diskless", seeds: 40, steps: 30) { seed in
            guard seed % 10 != 9 else { return try KeyedWorld(seed: seed, isDiskless: true) }
            return try ClusterWorld(
                seed: seed, hasRegistry: seed % 10 == 8, hasLake: seed % 10 == 7,
                hasQueues: seed % 10 == 6, isSmall: true, isDiskless: true)
        },
        Scenario(
            "zones", seeds: 30, steps: 14,
            minEventsPerSeed: [
                "relayed batches": 10, "reads of WALs": 3, "reads of parcels": 1, "plain frames": 1,
            ]
        ) { seed in
            try ClusterWorld(
                seed: seed, hasQueues: seed % 8 == 6, isSmall: true, isDiskless: true,
                hasZones: true)
        },
        Scenario("keyed", seeds: 25, steps: 20) { try KeyedWorld(seed: $0) },
        Scenario("derived", seeds: 30, steps: 16, minEventsPerSeed: ["rows": 5]) {
            try DerivedWorld(seed: $0)
        },
        Scenario(
            "markers", seeds: 100, steps: 60,
            minEventsPerSeed: [
                "commits": 5, "aborts": 2, "reused sequences": 0.2, "late leaders": 0.1,
            ]
        ) { try MarkerWorld(seed: $0) },
        Scenario("mirror", seeds: 30, steps: 16) { try MirrorWorld(seed: $0) },
        Scenario("damage", seeds: 12, steps: 24) { DamageWorld(seed: $0) },
        Scenario("tier", seeds: 300, steps: 250) { try TierWorld(seed: $0) },
        Scenario("topic", seeds: 300, steps: 150) { try TopicWorld(seed: $0) },
        Scenario("transaction", seeds: 300, steps: 2_800, minEventsPerSeed: ["transactions": 20]) {
            try TransactionWorld(seed: $0)
        },
        Scenario("log", seeds: 300, steps: 120) { try LogWorld(seed: $0) },
        Scenario(
            "compaction", seeds: 300, steps: 150,
            minEventsPerSeed: ["rounds": 1, "transactions": 1, "removed markers": 0.02]
        ) { try CompactionWorld(seed: $0) },
        Scenario(
            "quorum", seeds: 300, steps: 60,
            minEventsPerSeed: [
                "leaders": 2, "truncations": 0.5, "snapshots": 0.03, "voter changes": 2,
            ]
        ) { QuorumWorld(seed: $0) },
        // Five voters have 20 links. The factor is odd, so the seeds visit every set of cut links.
        Scenario("links", seeds: 300, steps: 5_000) {
            QuorumPartition(seed: $0 &* 654_321 % (1 << 20), voters: 5)
        },
    ]
}

/// A seed in which a statement did not hold.
package struct FailedSeed: Error, CustomStringConvertible {
    let scenario: String
    let seed: UInt64
    let cause: any Error
    /// What happened until the failure, oldest first.
    package let trace: [String]

    /// The cause, the end of the trace, and the command that replays the seed.
    package var description: String {
        (["\(cause)"] + trace.suffix(14) + ["scripts/simulate --trace \(scenario) \(seed)"])
            .joined(separator: "\n")
    }
}
