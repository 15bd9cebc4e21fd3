import ClusterBroker
import ClusterReplication
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterFixtures

@Suite struct ReplicaCommittingTests {
    @Test func `where no descriptor is free, records wait for their sync, and are not lost (ST5)`()
        throws
    {
        let world = try BrokerWorld()
        try world.create("t")
        let replica = try world.replica("t")
        // The log's files are new, so that their directory is to be synced too.
        world.disk.refuse(Refusal(of: [.syncDirectory], with: .tooManyOpenFiles))
        let batch = try world.append(["a"], to: replica)
        world.settle()
        #expect(replica.status.isOnline)
        #expect(replica.status.highWatermark == .zero)
        world.disk.heal()
        world.broker.scheduler.tick(now: Instant(nanoseconds: 1), wallTime: world.now)
        world.settle()
        #expect(replica.status.highWatermark == batch.end)
        try world.crash(.powerLoss)
        #expect(try world.values(in: world.replica("t")) == ["a"])
    }
}
