import Simulation
import Testing

/// Seeds of a broker that keeps old segments in an object store: the machine stops at any moment, and the store refuses,
/// loses answers, stores late, and is away: TI1 to TI3, TI6, TI9, TI11, TI12, OB1 to OB5.
struct TierCrashTests {
    /// Each argument runs every eighth seed.
    @Test(arguments: 0..<8 as Range<UInt64>)
    func `Every record can be read, wherever it is`(first: UInt64) {
        Seeds.run(every: 8, from: first, steps: 250, of: "TierCrashTests") { seed in
            try TierWorld(seed: seed)
        }
    }
}
