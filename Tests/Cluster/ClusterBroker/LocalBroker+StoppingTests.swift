import Configuration
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterFixtures

@Suite struct LocalBrokerStoppingTests {
    /// A stop that writes for each log takes minutes where there are many.
    @Test func `a stop writes nothing for logs of a few records, and a start neither`() throws {
        let world = try BrokerWorld(smallTail: 64 << 10)
        try world.create("t", partitions: 50)
        for partition in 0..<50 as Range<Int32> {
            try world.append(["a"], to: world.replica("t", partition))
        }
        world.settle()
        let before = world.disk.changes
        #expect(world.broker.stop())
        // These belong to the metadata log and the checkpoints.
        #expect(world.disk.changes - before < 50)
        try world.begin(clean: true)
        #expect(world.disk.changes - before < 100)
        for partition in 0..<50 as Range<Int32> {
            #expect(try world.values(in: world.replica("t", partition)) == ["a"])
        }
        try world.crash(.powerLoss)
        #expect(try world.values(in: world.replica("t", 49)) == ["a"])
    }
}
