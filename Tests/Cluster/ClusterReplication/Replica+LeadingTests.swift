import ClusterMetadata
import EventLoop
import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import ClusterFixtures
@testable import ClusterReplication

@Suite struct ReplicaLeadingTests {
    private let world = CopiedPartition()
    private let producer = ProducerID(rawValue: 7)

    private func isAcknowledged(_ batch: AppendedBatch) throws -> Bool {
        try !world[1].replica.awaitsCommit(of: batch, tell: Mailbox<LoopEvent>())
    }

    @Test func `TX2: a replaced leader acknowledges no repeat of a transactional batch`() throws {
        world.elect(1)
        try world.transact(as: producer, to: 1)
        world.settle()
        world.elect(2, live: [2])
        let repeated = try world.transact(as: producer, to: 1)
        world.settle()
        #expect(try !isAcknowledged(repeated))
        world.tell(1)
        #expect(throws: ReplicaError.self) { try isAcknowledged(repeated) }
    }

    @Test func `a true retry gets its offset once the followers have fetched again`() throws {
        world.elect(1)
        let first = try world.transact(as: producer, to: 1)
        world.settle()
        let repeated = try world.transact(as: producer, to: 1)
        world.settle()
        #expect(try isAcknowledged(repeated))
        #expect(repeated.baseOffset == first.baseOffset)
        world.elect(2)
        try world.transact(as: producer, sequence: 1, to: 2)
        #expect(try world[2].replica.producers().map(\.transactionStart) == [.zero])
    }

    @Test func `a leader without followers in sync appends nothing for a retry`() throws {
        world.elect(1, isr: [1])
        let first = try world.transact(as: producer, to: 1)
        #expect(try world.transact(as: producer, to: 1).end == first.end)
    }
}
