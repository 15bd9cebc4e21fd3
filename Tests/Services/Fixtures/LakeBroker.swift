import BrokerSimulation
import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LakeService
import LogEngine
import SchemaService
import ServiceMessages
import StorageSimulation
import Syscalls
import Telemetry
import Testing
import Tiering

@testable import ClusterFixtures

/// A broker whose topic `t` is a table in the tier's store; the test moves its clocks and runs its steps.
final class LakeBroker {
    let store = SimulatedStore()
    let world: BrokerWorld
    /// The most that the lake's account has held between two steps.
    private(set) var maxMemory = 0
    private let stage = ServiceStage()

    /// The topic is committed each second, unless `configs` say otherwise.
    init(partitions: Int32 = 1, _ configs: [String: String] = [:], memoryBytes: Int64 = -1) throws {
        let services = [
            TieringService.factory(store), RegistryService.factory,
            LakeService.factory(own: nil, tier: store, keys: SimulatedKeyValueStore.self),
        ]
        let tier = try TierConfiguration("file:///tier")
        world = try BrokerWorld(services: services) {
            $0.tierQuickly()
            $0.tier = tier
            $0.memory.maxBytes = memoryBytes
        } equip: { [stage] environment in
            stage.equip(&environment)
        }
        try create("t", partitions: partitions, configs)
    }

    func create(_ name: String, partitions: Int32 = 1, _ configs: [String: String] = [:]) throws {
        let all = ["strom.lake": "iceberg", "strom.lake.commit.interval.ms": "1000"]
            .merging(configs) { $1 }
        try world.create(name, partitions: partitions, configs: all.map { ($0.key, $0.value) })
    }

    // MARK: Time

    /// Lets so many seconds pass, in ticks of 100 ms.
    func pass(_ seconds: Int = 2) {
        for _ in 0..<10 * seconds { tick(100) }
    }

    /// Moves the clocks, and runs at most so many of the steps that follow.
    func tick(_ milliseconds: Int64, steps: Int = .max) {
        world.wall += milliseconds
        store.setTime(world.wall)
        stage.tick(milliseconds, on: world.broker, wallTime: world.now)
        for _ in 0..<steps {
            guard stage.takeStep(orElse: world.settle) else { return }
            maxMemory = max(maxMemory, memory)
        }
    }

    /// Ends the process with the steps that it has not taken, and starts another.
    func crash(meanwhile: () throws -> Void = {}) throws {
        stage.clear()
        world.disk.crash(.kill)
        world.disk.restart()
        try meanwhile()
        try world.begin(clean: false)
    }

    // MARK: Acts

    /// Appends a batch with so many records, and makes it durable.
    func append(_ count: Int, to partition: Int32 = 0, of topic: String = "t") throws {
        try append((0..<count).map { Array("value \($0)".utf8) }, to: partition, of: topic)
    }

    /// With a `producer` the batch opens a transaction; record N is N times `stepMs` older than now.
    func append(
        _ values: [[UInt8]], to partition: Int32 = 0, of topic: String = "t", stepMs: Int64 = 0,
        by producer: Int64? = nil, hasKeys: Bool = false
    ) throws {
        let replica = try world.replica(topic, partition)
        var builder = RecordBatchBuilder()
        var transaction: TransactionalAppend?
        if let id = producer.map({ ProducerID(rawValue: $0) }) {
            builder.header.attributes.isTransactional = true
            builder.header.producerID = id
            builder.header.producerEpoch = ProducerEpoch(rawValue: 0)
            builder.header.baseSequence = 0
            let check = try replica.transactionCheck(
                producerID: id, epoch: ProducerEpoch(rawValue: 0), baseSequence: 0, now: world.now)
            if case .verify(let seen) = check { transaction = .init(verificationGuard: seen) }
        }
        for (index, value) in values.enumerated() {
            builder.append(
                timestamp: world.wall - Int64(index) * stepMs, key: hasKeys ? [UInt8(index)] : nil,
                value: value)
        }
        var bytes = builder.finish()
        let parsed = RecordBatchHeader(bytes.bytes)
        let count = bytes.count
        let header = try #require(parsed)
        var span = bytes.mutableBytes
        _ = try replica.append(
            &span, batchAt: 0..<count, header: header, requiredAcks: -1, now: world.now,
            transaction: transaction)
        world.settle()
    }

    func endTransaction(of producer: Int64, commits: Bool) throws {
        _ = try world.replica("t").appendMarker(
            TransactionMarker(isCommit: commits, coordinatorEpoch: 0),
            producerID: ProducerID(rawValue: producer), producerEpoch: ProducerEpoch(rawValue: 0),
            transactionVersion: 0, now: world.now)
        world.settle()
    }

    func alter(_ name: String, _ value: String) throws {
        let decision = try world.broker.controller.incrementalAlterConfigs(
            [ResourceChange(.topic("t"), [ConfigChange(name, .set, value)])], now: world.now)
        #expect(decision.value.allSatisfy { $0.error == nil })
        world.settle()
    }

    /// Replaces the pointer as a faulty committer would.
    func movePointer(to offset: Int64, epoch last: Int32 = 0, ends: String = "") throws {
        let table = try table()
        var pointer = table.pointer
        pointer.version += 1
        pointer.positions[0] = .init(
            nextOffset: Offset(rawValue: offset), lastEpoch: LeaderEpoch(rawValue: last),
            epochEnds: ends)
        let epoch = try world.replica("t").status.leaderEpoch
        world.broker.core.alterLake(
            .commit(table: table.id, topic: table.topicID, pointer, in: epoch)
        ) { #expect($0 == .accepted) }
        world.settle()
    }

    /// Registers an Avro record with fields of the type `int`.
    func register(_ fields: [String], under subject: String = "t-value") {
        let list = fields.map { #"{\"name\":\"\#($0)\",\"type\":\"int\",\"default\":0}"# }
        let text =
            #"{\"type\":\"record\",\"name\":\"R\",\"fields\":[\#(list.joined(separator: ","))]}"#
        var request = RouteRequest()
        request.permissions = .all
        request.method = "POST"
        request.segments = ["subjects", subject, "versions"]
        request.body = Array(#"{"schema":"\#(text)"}"#.utf8)
        let status = Lock(0)
        world.broker.service(RegistryService.self)?.routes(of: world.broker.core).first?
            .answer(request, HttpReply { answer in status.withLock { $0 = answer.status } })
        pass(1)
        #expect(status.withLock { $0 } == 200)
    }

    /// Asks as a command does, and lets time pass until the answer.
    func ask(_ question: LakeOperation, _ table: String = "t", steps: Int = .max) throws
        -> AskLakeResponse
    {
        let answer = Lock<AskLakeResponse?>(nil)
        let request = AskLakeRequest(question, table: table, timeoutMs: 5000)
        world.broker.service(LakeService.self)?.answer(request, on: world.broker.core) { response in
            answer.withLock { $0 = response }
        }
        for _ in 0..<60 where answer.withLock({ $0 == nil }) { tick(100, steps: steps) }
        return try #require(answer.withLock { $0 })
    }

    // MARK: What there is

    func table(_ name: String = "t") throws -> LakeTable {
        try #require(world.broker.image.lakeTables.named(name))
    }

    func stored(_ name: String = "t") throws -> StoredTable {
        try StoredTable(table(name), in: store, under: "lake/")
    }

    /// The offsets of a partition's rows.
    func offsets(in partition: Int32 = 0, of name: String = "t") throws -> [Int64] {
        try stored(name).rows.filter { $0.partition == partition }.map(\.offset)
    }

    /// The names of the files that Delta's log adds, in its order.
    var deltaFiles: [String] {
        keys.filter { $0.contains("/_delta_log/") && $0.hasSuffix(".json") }.flatMap { key in
            String(decoding: store.objects[key] ?? [], as: UTF8.self).split(separator: "\"")
                .filter { $0.hasSuffix(".parquet") }.map(String.init)
        }
    }

    func status() throws -> AskLakeResponse.Tables { try #require(ask(.status).tables.first) }

    /// The keys of all tables' objects.
    var keys: [String] {
        store.objects.keys.filter { $0.hasPrefix("lake/") && !$0.hasPrefix("lake/strom-") }
            .sorted()
    }
    var alerts: [String] { world.broker.core.alerts.all(of: .failingLake).map(\.problem) }
    var memory: Int {
        world.broker.core.memory.serviceAccounts.first { $0.name == "lake" }?.byteCount ?? 0
    }

    /// The lines of the metrics that have a value other than 0.
    var metrics: [String] {
        var page = MetricsPage()
        world.broker.service(LakeService.self)?.writeMetrics(of: world.broker.core, to: &page)
        return String(decoding: page.bytes, as: UTF8.self).split(separator: "\n")
            .filter { $0.first != "#" && !$0.hasSuffix(" 0") }.map(String.init)
    }
}
