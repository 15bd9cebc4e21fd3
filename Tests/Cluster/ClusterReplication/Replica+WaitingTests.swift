import ClusterBroker
import ClusterMetadata
import ClusterReplication
import EventLoop
import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import ClusterFixtures

@Suite struct ReplicaWaitingTests {
    @Test(arguments: ["sync", "async"])
    func `progress grows by the bytes that readers are given`(durability: String) throws {
        let world = try BrokerWorld()
        try world.create("t", configs: [("strom.durability", durability)])
        let replica = try world.replica("t")
        let mailbox = try Mailbox<LoopEvent>()
        var before = replica.progress(tell: mailbox)
        for value in ["a", "bcd"] {
            let start = replica.status.highWatermark
            try world.append([value], to: replica)
            world.settle()
            #expect(mailbox.drain().count == 1)
            let slice = try #require(replica.read(at: start, ReadRequest()).slice)
            let now = replica.progress(tell: mailbox)
            #expect(now - before == slice.count)
            before = now
        }
        _ = try world.broker.checkpoints.deleteRecords(of: replica, before: Offset(rawValue: 1))
        #expect(mailbox.drain().count == 1)
        #expect(replica.progress(tell: mailbox) - before > Int(Int32.max))
    }

    @Test func `records on their way to the disk are seen after the sync that is under way`() throws
    {
        let world = try BrokerWorld()
        try world.create("t")
        let replica = try world.replica("t")
        #expect(replica.endAfterSync == nil)
        let batch = try world.append(["a"], to: replica, acks: 1)
        #expect(replica.endAfterSync == batch.end)
        #expect(replica.read(at: .zero, ReadRequest()).awaitsSync)
        #expect(!replica.read(at: batch.end, ReadRequest()).awaitsSync)
        #expect(!replica.awaitsOthers)
        world.settle()
        #expect(replica.endAfterSync == nil)
        #expect(!replica.read(at: batch.end, ReadRequest()).awaitsSync)
    }
}
