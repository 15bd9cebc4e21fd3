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
        var builder = RecordBatchBuilder()
        builder.header.producerID = ProducerID(rawValue: 7)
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
        _ = try world.broker.controller.decide(now: world.now) {
            $0.add(ClusterClosure.record(closure))
        }
        world.settle()
    }

    private func commit(_ producer: Int64) throws -> AppendedBatch {
        try replica.appendMarker(
            TransactionMarker(isCommit: true, coordinatorEpoch: 0),
            producerID: ProducerID(rawValue: producer), producerEpoch: ProducerEpoch(rawValue: 0),
            transactionVersion: 1, now: world.now)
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

    @Test func `it is not settled for another closure`() throws {
        _ = try commit(7)
        world.settle()
        let other = ClusterClosure(id: Uuid(high: 2, low: 2), phase: .closed, peer: "p")
        #expect(!replica.isSettled(for: other))
    }
}
