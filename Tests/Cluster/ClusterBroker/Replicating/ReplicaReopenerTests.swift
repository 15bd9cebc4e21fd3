import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct ReplicaReopenerTests {
    private func reopen(_ world: BrokerWorld) {
        world.broker.core.reopener.reopenInterrupted(in: world.broker.image, now: world.now)
    }

    @Test(arguments: ["t-0", "t-0/\(PartitionMetadata.fileName)"])
    func `ST5: a new partition that finds no descriptor takes records later`(path: String) throws {
        let world = try BrokerWorld()
        world.disk.refuse(Refusal(of: [.list, .open], with: .tooManyOpenFiles, suffix: path))
        try world.create("t")
        try #require(try world.replica("t").isInterrupted)
        world.disk.heal()
        reopen(world)
        try world.append(["a"], to: world.replica("t"))
        world.settle()
        try world.crash(.powerLoss)
        #expect(try world.values(in: world.replica("t")) == ["a"])
    }

    @Test func `ST5: a log that a start could not open returns with its records`() throws {
        let world = try BrokerWorld()
        try world.create("t")
        try world.append(["a"], to: world.replica("t"))
        world.settle()
        #expect(world.broker.stop())
        world.disk.refuse(Refusal(of: [.list], with: .tooManyOpenFiles, suffix: "t-0"))
        try world.begin(clean: true)
        reopen(world)
        try #require(try world.replica("t").isInterrupted)
        world.disk.heal()
        reopen(world)
        try world.append(["b"], to: world.replica("t"))
        world.settle()
        #expect(try world.values(in: world.replica("t")) == ["a", "b"])
    }
}
