import BrokerSimulation
import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import Diskless
import KafkaProtocol
import LogEngine
import LogTier
import StorageSimulation
import Telemetry
import Testing
import Tiering

@testable import ClusterController
@testable import ClusterFixtures

/// Each test begins with the diskless topic `t`, whose record "a" is in object 0 of the broker's WAL.
@Suite struct DisklessServiceTests {
    private let store = SimulatedStore()
    private let stage = ServiceStage()
    private let world: BrokerWorld
    private let folder: WalFolder
    private let wal: Uuid

    init() throws {
        var limits = WalLimits()
        limits.maxReplayBytes = 10_000
        let services = [
            TieringService.factory(store), DisklessService.factory(store, limits: limits),
        ]
        world = try BrokerWorld(services: services, { $0.tierQuickly() }, equip: stage.equip)
        let topic: TopicImage = try world.create("t", configs: [("diskless.enable", "true")])
        folder = WalFolder(of: world.broker.image.tierName ?? "")
        wal = topic.partitions[0].diskless?.wal ?? .zero
        pass()
        try produce("a")
    }

    /// Lets three seconds pass, which is more than the longest pause between two attempts.
    private func pass(ticks: Int = 30, of milliseconds: Int64 = 100) {
        for _ in 0..<ticks {
            world.wall += milliseconds
            stage.tick(milliseconds, on: world.broker, wallTime: world.now)
            while stage.takeStep(orElse: world.settle) {}
        }
    }

    private func produce(_ values: String...) throws {
        for value in values { try world.append([value], to: world.replica("t")) }
        pass()
    }

    private func consumed() throws -> [String] { try world.values(in: world.replica("t")) }

    @Test func `batches share an object, and an idle broker uploads none`() throws {
        try produce("b", "c")
        pass()
        let numbers: [Int64] = store.objects.keys.compactMap { folder.object(at: $0)?.number }
        #expect(numbers.sorted() == [0, 1])
    }

    @Test func `a record is committed only when the store has it`() throws {
        store.faults.isGone = true
        try produce("b")
        #expect(try consumed() == ["a"])
        store.faults.isGone = false
        pass()
        #expect(try consumed() == ["a", "b"])
    }

    @Test func `a fenced writer commits nothing, and the next leader replays its objects`() throws {
        let fenced: Replica = try world.replica("t")
        store.objects[folder.fence(of: wal)] = Array("strom\n".utf8)
        try produce("b")
        pass()
        #expect(fenced.status.highWatermark.rawValue < 2)
        #expect(try consumed() == ["a", "b"])
    }

    @Test(arguments: [0, 12])
    func `a long span is tiered before its partition is handed over`(more: Int) throws {
        for _ in 0..<more { try produce("b") }
        let leader: Replica = try world.replica("t")
        _ = try world.broker.controller.decide(now: world.now) {
            $0.handOver(PartitionKey(leader), to: 1)
        }
        _ = store.takeMovedBytes()
        for _ in 0..<2 { pass() }
        #expect(!leader.status.isLeader)
        #expect((store.takeMovedBytes()[folder.key(0, of: wal)] == nil) == (more > 0))
        #expect(try world.replica("t").status.highWatermark.rawValue == 1 + Int64(more))
    }

    @Test func `a transaction that keeps the log for an hour raises an alert`() throws {
        let replica: Replica = try world.replica("t")
        var batch = RecordBatchBuilder()
        batch.header.attributes.isTransactional = true
        batch.header.producerID = ProducerID(rawValue: 7)
        batch.header.producerEpoch = ProducerEpoch(rawValue: 0)
        batch.header.baseSequence = 0
        batch.append(timestamp: world.wall, key: nil, value: [1])
        var transaction = TransactionalAppend()
        if case .verify(let given) = try replica.transactionCheck(
            producerID: batch.header.producerID, epoch: batch.header.producerEpoch, baseSequence: 0,
            now: world.now)
        {
            transaction.verificationGuard = given
        }
        var buffer = ByteBuffer()
        let header = batch.finish(into: &buffer)
        var frame = buffer.mutableBytes
        _ = try replica.append(
            &frame, batchAt: 0..<header.byteCount, header: header, requiredAcks: -1,
            now: world.now, transaction: transaction)
        pass(ticks: 50, of: 60_000)
        #expect(world.broker.alerts.all(of: .retainedWal).isEmpty)
        pass(ticks: 20, of: 60_000)
        #expect(world.broker.alerts.all(of: .retainedWal).count == 1)
    }

    @Test func `a long replay goes through the tier, and keeps only its last piece`() throws {
        let values = (0..<5).map { "\($0)" + String(repeating: "x", count: 20_000) }
        for value in values { try produce(value) }
        try world.broker.controller.closeWal(wal, now: world.now)
        var largest: Int64 = 0
        for _ in 0..<200 {
            pass(ticks: 1)
            largest = max(largest, (try? world.replica("t"))?.status.byteCount ?? 0)
        }
        #expect(20_000..<40_000 ~= largest)
        #expect(try world.replica("t").status.isLeader)
        #expect(try world.replica("t").storedByteCount ?? 0 > 100_000)
        #expect(try world.replica("t").status.highWatermark.rawValue == 6)
    }

    @Test(arguments: [false, true])
    func `a producer that can send no more halves the wait for the next upload`(waits: Bool) throws
    {
        let replica: Replica = try world.replica("t")
        try world.append(["b"], to: replica)
        pass(ticks: 1, of: 10)
        if waits { replica.hurryUpload() }
        try world.append(["c"], to: replica)
        pass(ticks: 18, of: 10)
        #expect(replica.status.highWatermark.rawValue == (waits ? 3 : 2))
    }

    @Test(arguments: [false, true])
    func `a restarted writer reports that its newest object was deleted`(isDeleted: Bool) throws {
        try produce("b")
        pass()
        if isDeleted { store.objects[folder.key(1, of: wal)] = nil }
        try world.crash(.kill)
        pass()
        #expect(
            world.broker.alerts.all(of: .lostObjects).map(\.subject)
                == (isDeleted ? [folder.key(1, of: wal)] : []))
    }

    @Test func `a new leader leaves a mark that an older backup would find`() throws {
        let marks = { store.objects.keys.filter { $0.contains("/history/") } }
        pass()
        let before = marks()
        try world.broker.controller.closeWal(wal, now: world.now)
        pass(ticks: 4, of: 1)
        #expect(marks() != before)
    }

    @Test func `one wrong answer does not hide a fence`() throws {
        let fenced: Replica = try world.replica("t")
        store.objects[folder.fence(of: wal)] = Array("strom\n".utf8)
        store.denyOnce([folder.fence(of: wal)])
        try produce("b")
        #expect(fenced.status.highWatermark.rawValue < 2)
    }

    @Test func `a seal waits for a list that has all confirmed objects`() throws {
        store.faults.listsLag = true
        try produce("b")
        try world.broker.controller.closeWal(wal, now: world.now)
        pass()
        store.faults.listsLag = false
        pass()
        #expect(try consumed() == ["a", "b"])
    }

    @Test func `a replay gets over a wrong 404 without another election`() throws {
        store.denyOnce([folder.key(0, of: wal)])
        try world.broker.controller.closeWal(wal, now: world.now)
        pass()
        #expect(try consumed() == ["a"])
        #expect(try world.replica("t").leaderEpoch.rawValue <= 2)
    }

    @Test(arguments: [nil, [1, 2, 3]] as [[UInt8]?])
    func `a partition returns when its object does`(remains: [UInt8]?) throws {
        try produce("b")
        let bytes = store.objects[folder.key(0, of: wal)]
        store.objects[folder.key(0, of: wal)] = remains
        try world.broker.controller.closeWal(wal, now: world.now)
        for _ in 0..<4 { pass() }
        #expect(world.broker.alerts.all(of: .lostObjects).count == 1)
        store.objects[folder.key(0, of: wal)] = bytes
        for _ in 0..<4 { pass() }
        #expect(try consumed() == ["a", "b"])
        #expect(world.broker.alerts.all(of: .lostObjects).isEmpty)
    }

    @Test func `a cache keeps few snapshots of the segments that it has dropped`() throws {
        for number in 0..<8 {
            try world.append(["\(number)"], to: world.replica("t"), sequence: Int32(number))
            pass()
            try world.replica("t").withLog { log throws(LogError) in try log.roll() }
        }
        for _ in 0..<12 { pass() }
        #expect(
            world.disk.files.keys.count { $0.hasPrefix("t-0/") && $0.hasSuffix(".snapshot") } == 2)
    }

    @Test(arguments: [false, true])
    func `a failover finds a leader unless a confirmed object is lost`(isLost: Bool) throws {
        try produce("b")
        if isLost { store.objects[folder.key(0, of: wal)] = nil }
        try world.broker.controller.closeWal(wal, now: world.now)
        pass()
        let partition: PartitionImage? = world.broker.image.topics["t"]?.partitions[0]
        #expect(partition?.hasLeader == !isLost)
    }
}
