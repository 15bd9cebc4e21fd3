import Simulation
import Testing

/// Seeds of topics that are deleted and created again, also while their checkpoints are written; of names
/// that begin alike; of damaged snapshots of the metadata; of machines that sleep or are switched off, and
/// of wrong clocks: ST1, ST11, ST15, RP6.
struct TopicCrashTests {
    /// Each argument runs every eighth seed.
    @Test(arguments: 0..<8 as Range<UInt64>)
    func `A topic keeps what is its own, and nothing of those before it`(first: UInt64) {
        Seeds.run(every: 8, from: first, steps: 150, of: "TopicCrashTests") { seed in
            try TopicWorld(seed: seed)
        }
    }
}
