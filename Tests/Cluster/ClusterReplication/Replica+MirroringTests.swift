import Bytes
import KafkaProtocol
import Testing

@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct ReplicaMirroringTests {
    /// A batch with one record at each offset.
    private func batch(_ offsets: Range<Int64>, producer: Int64 = -1) -> ByteBuffer {
        var builder = RecordBatchBuilder()
        builder.header.baseOffset = Offset(rawValue: offsets.lowerBound)
        builder.header.producerID = ProducerID(rawValue: producer)
        builder.header.attributes.isTransactional = producer >= 0
        for offset in offsets {
            builder.append(timestamp: 5, key: nil, value: Array("\(offset)".utf8))
        }
        return builder.finish()
    }

    private func mirror(
        _ offsets: [Range<Int64>], from start: Int64? = nil, in epoch: LeaderEpoch? = nil,
        sparing spared: Set<ProducerID> = [], to replica: Replica, _ world: BrokerWorld
    ) throws {
        var bytes = ByteBuffer()
        for offsets in offsets { bytes.append(batch(offsets).bytes) }
        var frame = bytes.mutableBytes
        try replica.append(
            mirrored: &frame, at: 0..<frame.byteCount,
            from: Offset(rawValue: start ?? offsets[0].lowerBound), sparing: spared,
            in: epoch ?? replica.status.leaderEpoch, now: world.now)
    }

    private func world() throws -> (BrokerWorld, Replica) {
        let world = try BrokerWorld()
        try world.create("t", configs: [("strom.mirror", "true")])
        return (world, try world.replica("t"))
    }

    @Test func `copied records keep their offsets, also where some are missing`() throws {
        let (world, replica) = try world()
        try mirror([100..<103, 105..<107], to: replica, world)
        #expect(replica.status.endOffset.rawValue == 107)
        #expect(replica.status.startOffset.rawValue == 100)
        try world.restart()
        let reopened = try world.replica("t")
        #expect(reopened.status.startOffset.rawValue == 100)
        #expect(reopened.status.endOffset.rawValue == 107)
    }

    @Test func `what is sent twice is there once`() throws {
        let (world, replica) = try world()
        try mirror([0..<3, 3..<5], to: replica, world)
        try mirror([0..<3, 3..<5, 5..<6], to: replica, world)
        world.settle()
        #expect(try world.values(in: replica) == (0..<6).map { "\($0)" })
    }

    @Test func `clients write to no mirror, and the mirror to no other topic`() throws {
        let (world, replica) = try world()
        #expect(throws: ReplicaError.policyViolation) { try world.append(["a"], to: replica) }
        try world.create("own")
        let own = try world.replica("own")
        #expect(throws: ReplicaError.policyViolation) { try mirror([0..<1], to: own, world) }
        #expect(replica.status.endOffset == .zero)
    }

    @Test func `a copy begins where the partition does, before its first record`() throws {
        let (world, replica) = try world()
        try mirror([50..<52], from: 7, to: replica, world)
        #expect(replica.status.startOffset.rawValue == 7)
        #expect(replica.status.endOffset.rawValue == 52)
    }

    @Test func `a copy of a partition without records ends where that does`() throws {
        let (world, replica) = try world()
        try mirror([], from: 30, to: replica, world)
        #expect(replica.status.endOffset.rawValue == 30)
    }

    /// A copy in which the producers 0 and 1 have a transaction open, at these offsets.
    private func worldWithOpenTransactions() throws -> (BrokerWorld, Replica) {
        let (world, replica) = try world()
        for producer: Int64 in 0..<2 {
            var bytes = batch(producer..<producer + 1, producer: producer)
            var frame = bytes.mutableBytes
            try replica.append(
                mirrored: &frame, at: 0..<frame.byteCount, from: Offset(rawValue: producer),
                in: replica.status.leaderEpoch, now: world.now)
        }
        world.settle()
        return (world, replica)
    }

    private func open(in replica: Replica) throws -> [Int64] {
        try replica.producers().filter { $0.transactionStart != nil }.map(\.id.rawValue)
    }

    @Test(arguments: [[], [Int64(4)..<5]])
    func `transactions end at the offsets that the other cluster has deleted`(
        batches: [Range<Int64>]
    ) throws {
        let (world, replica) = try worldWithOpenTransactions()
        try mirror(batches, from: 4, to: replica, world)
        world.settle()
        #expect(replica.status.lastStableOffset.rawValue == 4 + Int64(batches.count))
        try world.restart()
        #expect(try open(in: try world.replica("t")) == [])
    }

    @Test func `a deletion within the next batch ends no transaction`() throws {
        let (world, replica) = try worldWithOpenTransactions()
        try mirror([2..<6], from: 5, to: replica, world)
        #expect(try open(in: replica) == [0, 1])
    }

    @Test func `a transaction outlasts a deletion only without its records`() throws {
        let (world, replica) = try worldWithOpenTransactions()
        let spared: Set = [ProducerID(rawValue: 1)]
        #expect(throws: ReplicaError.self) { try mirror([3..<4], to: replica, world) }
        #expect(throws: ReplicaError.self) {
            try mirror([3..<4], sparing: spared, to: replica, world)
        }
        #expect(replica.status.endOffset.rawValue == 2)
        replica.startIsDurable(at: try replica.deleteRecords(before: nil, followsSource: true))
        try mirror([3..<4], sparing: spared, to: replica, world)
        #expect(try open(in: replica) == [1])
    }

    @Test func `what an earlier leader has fetched is not appended`() throws {
        let (world, first) = try world()
        let epoch = first.status.leaderEpoch
        try world.restart()
        let replica = try world.replica("t")
        #expect(throws: ReplicaError.self) { try mirror([9..<10], in: epoch, to: replica, world) }
        #expect(replica.status.endOffset == .zero)
    }
}
