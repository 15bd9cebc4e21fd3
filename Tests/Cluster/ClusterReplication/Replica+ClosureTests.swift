import Bytes
import ClusterController
import ClusterMetadata
import KafkaProtocol
import LogEngine
import Testing

@testable import ClusterBroker
@testable import ClusterFixtures
@testable import ClusterReplication

@Suite struct ReplicaClosureTests {
    private let world: BrokerWorld
    private let replica: Replica
    private let closure = ClusterClosure(id: Uuid(high: 1, low: 1), phase: .closed, peer: "p")

    /// Producer 7 has an open transaction when the cluster is closed.
    init() throws {
        world = try BrokerWorld()
        try world.create("t")
        replica = try world.replica("t")
        try begin(7)
        try store(closure)
    }

    private func begin(_ producer: Int64) throws {
        var builder = RecordBatchBuilder()
        builder.header.producerID = ProducerID(rawValue: producer)
        builder.header.producerEpoch = ProducerEpoch(rawValue: 0)
        builder.header.baseSequence = 0
        builder.header.attributes.isTransactional = true
        builder.append(timestamp: 5, key: nil, value: [1])
        var buffer = ByteBuffer()
        let header = builder.finish(into: &buffer)
        var frame = buffer.mutableBytes
        var transaction = TransactionalAppend()
        let check = try replica.transactionCheck(
            producerID: header.producerID, epoch: header.producerEpoch, baseSequence: 0,
            now: world.now)
        if case .verify(let given) = check { transaction.verificationGuard = given }
        _ = try replica.append(
            &frame, batchAt: 0..<header.byteCount, header: header, requiredAcks: -1,
            now: world.now, transaction: transaction)
    }

    private func store(_ closure: ClusterClosure?) throws {
        _ = try world.broker.controller.decide(now: world.now) {
            $0.add(ClusterClosure.record(closure))
        }
        world.settle()
    }

    private func commit(_ producer: Int64, by epoch: Int32 = 0, decidedAt: Int64? = nil) throws
        -> AppendedBatch
    {
        let fence = decidedAt.map {
            MarkerFence(leaderEpoch: replica.leaderEpoch, decidedAt: Offset(rawValue: $0))
        }
        return try replica.appendMarker(
            TransactionMarker(isCommit: true, coordinatorEpoch: epoch),
            producerID: ProducerID(rawValue: producer), producerEpoch: ProducerEpoch(rawValue: 0),
            transactionVersion: 1, fence: fence, now: world.now)
    }

    @Test func `a closed log takes no record, and deletes none`() throws {
        #expect(throws: ReplicaError.closed(closure)) { try world.append(["a"], to: replica) }
        #expect(throws: ReplicaError.closed(closure)) { try replica.deleteRecords(before: nil) }
    }

    @Test func `it is settled when its transactions have ended, and then takes no marker`() throws {
        #expect(!replica.isSettled(for: closure))
        _ = try commit(7)
        // A repeated marker must wait for the commit of the first.
        #expect(try commit(7).end.rawValue == 2)
        world.settle()
        #expect(replica.isSettled(for: closure))
        _ = try commit(8)
        #expect(replica.status.endOffset.rawValue == 2)
    }

    /// The answered marker is of the same coordinator, of its successor, or of one on this broker.
    @Test(arguments: [(0, 5), (1, 6), (1, nil)] as [(Int32, Int64?)])
    func `a late copy of a marker that it has skipped does not end the next transaction`(
        epoch: Int32, decidedAt: Int64?
    ) throws {
        _ = try commit(7)
        _ = try commit(8, by: epoch, decidedAt: decidedAt)
        try store(nil)
        try begin(8)
        _ = try commit(8, decidedAt: 5)
        #expect(replica.status.endOffset.rawValue == 3)
        _ = try commit(8, by: epoch, decidedAt: 9)
        #expect(replica.status.endOffset.rawValue == 4)
    }

    @Test func `it is not settled for another closure`() throws {
        _ = try commit(7)
        world.settle()
        let other = ClusterClosure(id: Uuid(high: 2, low: 2), phase: .closed, peer: "p")
        #expect(!replica.isSettled(for: other))
    }
}
