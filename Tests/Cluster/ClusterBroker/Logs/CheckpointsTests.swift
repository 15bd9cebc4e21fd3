import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterFixtures

@Suite struct CheckpointsTests {
    @Test func `a broker at rest lets its disk rest`() throws {
        let world = try BrokerWorld()
        try world.create("t")
        func tick(second: Int64) {
            world.broker.scheduler.tick(
                now: Instant(nanoseconds: second * 1_000_000_000), wallTime: world.now)
        }
        func highWatermark() throws -> Offset? {
            let partition = TopicPartition(topic: "t", partition: PartitionIndex(rawValue: 0))
            return try OffsetCheckpoint.load(.highWatermark, from: world.disk)?.offsets[partition]
        }
        for round in 1...2 as ClosedRange<Int64> {
            try world.append(["a"], to: world.replica("t"))
            world.settle()
            for second in 0...10 { tick(second: 100 * round + Int64(second)) }
            #expect(try highWatermark()?.rawValue == round)
            let changes = world.disk.changes
            for second in 11...60 { tick(second: 100 * round + Int64(second)) }
            #expect(world.disk.changes == changes)
        }
    }
}
