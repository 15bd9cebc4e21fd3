import Balancing
import ClusterMetadata
import Testing

struct PartitionLoadTests {
    @Test func `noise and the time of day do not keep partitions moving`() {
        let hour: Int64 = 3_600_000
        for seed in 0..<10 as Range<UInt64> {
            var dice = Dice(seed: seed)
            var places = (0..<40).map { _ in dice.replicas(2, of: 4) }
            let habits = places.map { _ in (rate: dice.roll(100...1000), phase: dice.roll(0...23)) }
            var loads = places.map { _ in PartitionLoad() }
            var latePlans = 0
            for time in 0..<14 * 24 {
                for (index, habit) in habits.enumerated() {
                    let rate =
                        habit.rate * ((time + habit.phase) % 24 < 12 ? 10 : 1) * dice.roll(50...150)
                    loads[index].note(
                        size: Int64(rate) << 10, written: Int64(rate) * 3600, inMs: hour,
                        windowMs: 72 * hour)
                }
                let partitions = loads.indices.map {
                    partition(
                        $0, on: places[$0], mib: Int64(loads[$0].peakBytes) >> 20,
                        traffic: loads[$0].traffic)
                }
                let next = ClusterLayout(brokers: brokers(4), partitions: partitions).balanced
                    .places
                if time > 72, next != places { latePlans += 1 }
                places = next
            }
            // A broker that was just within the tolerance may still be corrected.
            #expect(latePlans <= 2, "seed \(seed)")
        }
    }

    @Test func `a lasting change takes over, and wild numbers stay in range`() {
        var load = PartitionLoad(traffic: .min, peakBytes: .max, measuredMs: .max)
        load.note(size: .max, written: .max, inMs: .max, windowMs: 1000)
        for _ in 0..<400 { load.note(size: 70, written: 50, inMs: 100, windowMs: 1000) }
        #expect(load.traffic.rounded() == 500)
        #expect(load.peakBytes.rounded() == 70)
    }
}
