import Configuration
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct MetadataPublisherTests {
    /// What the checkpoint of the deleted topic still writes must not end up in the directory of the new one.
    @Test(arguments: [".index", ".timeindex", ".snapshot", "-checkpoint.tmp"])
    func `a topic that is deleted and created during its checkpoint begins anew`(
        suffix: String
    ) throws {
        let world = try BrokerWorld()
        let old = try world.create("t")
        try world.append(["a", "b"], to: world.replica("t"))
        world.settle()
        let broker = world.broker
        let now = world.now
        func settle() { while broker.syncs.runRound() {} }
        let interruption = Interruption(openingIn: "t-0", suffix: suffix) {
            _ = try? broker.controller.deleteTopics([.init(name: "t")], now: now)
            while broker.syncs.runRound() {}
            _ = try? broker.controller.createTopics([NewTopic(name: "t")], now: now)
            while broker.syncs.runRound() {}
            // The new topic is published, and takes nothing yet.
            let id = broker.image.topics["t"]?.id ?? old.id
            #expect(id != old.id)
            #expect(broker.replica(of: id, 0)?.status.isOnline == false)
        }
        world.disk.interrupt(with: interruption)
        #expect(broker.checkpoints.checkpoint(broker.replicas.inUse))
        settle()
        let new = try #require(broker.image.topics["t"])
        #expect(new.id != old.id)
        #expect(world.disk.files.keys.allSatisfy { !$0.hasPrefix("t-0/") })
        try world.append(["c"], to: world.replica("t"))
        settle()
        try world.crash(.kill)
        #expect(try world.values(in: world.replica("t")) == ["c"])
    }
}
