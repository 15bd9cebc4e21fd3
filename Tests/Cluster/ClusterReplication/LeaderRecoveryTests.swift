import Bytes
import Configuration
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct LeaderRecoveryTests {
    private let world = CopiedPartition()
    private let producer = ProducerID(rawValue: 7)
    private var leader: Replica { world[2].replica }

    /// Both brokers have the first record of a transaction.
    init() throws {
        world.elect(1)
        try write(to: 1)
        world.settle()
    }

    private func write(to id: Int32, epoch: Int16 = 0, sequence: Int32 = 0) throws {
        try world.transact(as: producer, epoch: epoch, sequence: sequence, to: id, acks: 1)
    }

    private func abortedOffsets() -> [Int64] {
        world.settle([2])
        var request = ReadRequest()
        request.isolation = .readCommitted
        return leader.read(at: .zero, request).aborted.map(\.firstOffset.rawValue)
    }

    private func proposal() -> Replica.InSyncProposal? {
        leader.proposeInSync(maxLagMs: 30_000, now: world[2].network.now) { _ in true }
    }

    @Test func `TX1: an unclean leader aborts what is open, and fences the producer`() throws {
        world.electUncleanly(2)
        #expect(abortedOffsets() == [0])
        #expect(throws: ReplicaError.self) { try write(to: 2, sequence: 1) }
        try write(to: 2, epoch: 1)
    }

    @Test func `a clean leader lets the transaction go on`() throws {
        world.elect(2)
        try write(to: 2, sequence: 1)
        #expect(try leader.producers().map(\.transactionStart) == [.zero])
    }

    @Test func `a restart during the recovery spares what was begun after the election`() throws {
        world.electUncleanly(2)
        try write(to: 2, epoch: 1)
        world.settle([2])
        world[2].crash(.kill)
        world.elect(2, isr: [2], live: [2])
        #expect(try leader.producers().map(\.transactionStart?.rawValue) == [2])
    }

    @Test func `the recovery ends when the markers are on the disk`() {
        world.electUncleanly(2)
        #expect(proposal() == nil)
        world.settle([2])
        #expect(leader.mustConfirmInSync)
        #expect(proposal()?.members.map(\.id) == [2])
    }

    @Test func `a follower needs the markers to join, although nothing is committed`() {
        world.configuration.minInsyncReplicas = 2
        world.electUncleanly(2)
        world.settle([2])
        let next = [1, 2].map {
            leader.note(
                fetchBy: 1, brokerEpoch: 1, at: Offset(rawValue: $0), ReadRequest(),
                now: world[2].network.now)
        }
        #expect(next == [nil, .now])
    }

    @Test(arguments: [false, true])
    func `markers that a full disk has refused are written later`(byProducer: Bool) {
        world[2].disk.refuse(Refusal(of: [.write], with: .noSpace, count: 1))
        world.electUncleanly(2)
        #expect(leader.status.endOffset.rawValue == 1)
        if byProducer {
            #expect(throws: ReplicaError.self) { try write(to: 2, sequence: 1) }
        }
        #expect(proposal() == nil)
        #expect(abortedOffsets() == [0])
    }

    @Test func `a proposal that changes nothing does not keep followers out`() throws {
        world.electUncleanly(2)
        world.settle([2])
        let first = try #require(proposal())
        _ = leader.answer(.confirmed([2], partitionEpoch: first.partitionEpoch), to: first)
        _ = leader.note(
            fetchBy: 1, brokerEpoch: 1, at: leader.status.endOffset, ReadRequest(),
            now: world[2].network.now)
        #expect(proposal()?.members.map(\.id) == [2, 1])
    }
}
