import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import StorageSimulation
import Telemetry
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct FetchTests {
    @Test(arguments: Int16(4)...12)
    func `in every version what was produced is read`(version: Int16) throws {
        let world = try ApiWorld()
        try world.create("t")
        _ = try world.produce(world.batch(["a", "b"]), to: "t")
        let part = try #require(try world.fetch("t", from: 0, version: version))
        #expect((part.errorCode, part.highWatermark) == (0, 2))
        #expect(part.records.byteCount > 61)
        #expect(part.abortedTransactions == nil)
    }

    @Test func `from version 13 on topics are named by their id`() throws {
        let world = try ApiWorld()
        let id = try world.create("t")
        _ = try world.produce(world.batch(["a"]), to: "t")
        let response = try world.ask(Fetch.self, version: 18) { request in
            request.maxBytes = 1000
            request.topics = [id, Uuid(high: 1, low: 1)].map { id in
                var topic = FetchRequest.Topics("", [(0, 0)])
                topic.topicId = id
                return topic
            }
        }
        #expect(response.responses.map { $0.partitions[0].errorCode } == [0, 100])
        #expect(response.responses[0].topicId == id)
        // As in Apache Kafka: null but for a topic that is not there.
        #expect(
            response.responses.map { $0.partitions[0].abortedTransactions?.count } == [nil, 0])
    }

    @Test func `a fetch waits for records, and is answered when they come`() throws {
        let world = try ApiWorld()
        try world.create("t")
        let held = try world.begin(Fetch.self, version: 11) { request in
            request.maxWaitMs = 1000
            request.minBytes = 1
            request.topics = [.init("t", [(0, 0)])]
        }
        #expect(held.waiting?.watched.count == 1)
        try world.proceed(held)
        #expect(held.answer == nil)
        _ = try world.produce(world.batch(["x"]), to: "t")
        try world.proceed(held)
        #expect(held.answer?.responses[0].partitions[0].highWatermark == 1)
    }

    @Test(arguments: [Int32(0), 1])
    func `a fetch that does not wait still gets a record that is on its way to the disk`(
        minBytes: Int32
    ) throws {
        let world = try ApiWorld()
        try world.create("t")
        func fetch(from offset: Int64) throws -> ApiWorld.Held<FetchResponse> {
            try world.begin(Fetch.self, version: 11) { request in
                request.minBytes = minBytes
                request.topics = [.init("t", [(Int32(0), offset)])]
            }
        }
        _ = try world.begin(Produce.self, version: 9) { request in
            request.acks = 1
            request.topicData = [.init("t", 0, world.batch(["x"]))]
        }
        let held = try fetch(from: 0)
        #expect(held.answer == nil)
        // Nothing is there that it could wait for.
        #expect(try fetch(from: 1).answer != nil)
        world.settle()
        try world.proceed(held)
        let part = try #require(held.answer).responses[0].partitions[0]
        #expect(part.highWatermark == 1)
        #expect(part.records.byteCount > 61)
    }

    @Test func `a fetch that does not wait is answered empty when the disk takes too long`() throws
    {
        let world = try ApiWorld()
        try world.create("t")
        _ = try world.begin(Produce.self, version: 9) { request in
            request.acks = 1
            request.topicData = [.init("t", 0, world.batch(["x"]))]
        }
        let held = try world.begin(Fetch.self, version: 11) { $0.topics = [.init("t", [(0, 0)])] }
        world.context.now = try #require(held.waiting).deadline
        try world.proceed(held)
        #expect(held.answer?.responses[0].partitions[0].records.byteCount == 0)
    }

    @Test func `a fetch whose time is up is answered with what there is`() throws {
        let world = try ApiWorld()
        try world.create("t")
        _ = try world.produce(world.batch(["x"]), to: "t")
        let held = try world.begin(Fetch.self, version: 11) { request in
            request.maxWaitMs = 500
            request.minBytes = 100_000
            request.topics = [.init("t", [(0, 0)])]
        }
        #expect(held.answer == nil)
        world.pass(milliseconds: 500)
        try world.proceed(held)
        let part = try #require(held.answer).responses[0].partitions[0]
        #expect(part.records.byteCount > 61)
    }

    @Test func `where those who wait keep much, a fetch is answered at once and asked again later`()
        throws
    {
        let world = try ApiWorld()
        try world.create("t")
        func fetch() throws -> ApiWorld.Held<FetchResponse> {
            try world.begin(Fetch.self, version: 11) { request in
                request.maxWaitMs = .max
                request.minBytes = 1
                request.topics = [.init("t", [(0, 0)])]
            }
        }
        let memory = world.broker.memory
        memory.enter(memory.limit / 4 + 1, in: .fetches)
        #expect(try fetch().answer?.throttleTimeMs == 500)
        let warnings = world.context.warnings
        #expect(!warnings.warn(about: "waiting fetches", now: world.context.now, "again"))
        // The fetch's own partition counts too.
        memory.enter(-320, in: .fetches)
        #expect(try fetch().answer == nil)
    }

    @Test func `the deletion of the topic ends a fetch that waits`() throws {
        let world = try ApiWorld()
        try world.create("t")
        let held = try world.begin(Fetch.self, version: 11) { request in
            request.maxWaitMs = 60_000
            request.minBytes = 1
            request.topics = [.init("t", [(0, 0)])]
        }
        _ = try world.ask(DeleteTopics.self, version: 5) { $0.topicNames = ["t"] }
        try world.proceed(held)
        let part = try #require(held.answer).responses[0].partitions[0]
        #expect(ErrorCode(rawValue: part.errorCode) == .unknownTopicOrPartition)
    }

    @Test func `only the first batch of all may be larger than what was asked for`() throws {
        let world = try ApiWorld()
        try world.create("t", partitions: 3)
        for partition in Int32(1)...2 {
            _ = try world.produce(world.batch(["x"]), to: "t", partition: partition)
        }
        let response = try world.ask(Fetch.self, version: 11) { request in
            request.maxBytes = 1
            request.topics = [.init("t", [(0, 0), (1, 0), (2, 0)])]
        }
        let parts = response.responses[0].partitions
        #expect(parts.map { $0.records.byteCount > 0 } == [false, true, false])
        #expect(parts.map(\.highWatermark) == [0, 1, 1])
    }

    @Test func `no answer is larger than its size can say, whatever client and broker allow`()
        throws
    {
        let world = try ApiWorld { $0.requests.fetchMaxBytes = .max }
        try world.create("t")
        let held = try world.begin(Fetch.self, version: 11) { request in
            request.maxWaitMs = 1000
            request.minBytes = 1
            request.maxBytes = .max
            request.topics = [.init("t", [(0, 0)])]
        }
        let pending = try #require(held.waiting as? Fetch.Pending)
        #expect(pending.limits.maxBytes <= Int(Int32.max) / 2 + 1)
    }

    @Test func `an offset outside of the log, a wrong epoch and a diverging one are told`() throws {
        let world = try ApiWorld()
        try world.create("t")
        _ = try world.produce(world.batch(["a", "b", "c"]), to: "t")
        let epoch = try world.look(up: -1, in: "t").leaderEpoch
        func code(_ offset: Int64, current: Int32 = -1, fetched: Int32 = -1) throws -> Int16? {
            try world.fetch("t", from: offset, current: current, fetched: fetched)?.errorCode
        }
        #expect(try code(4) == ErrorCode.offsetOutOfRange.rawValue)
        #expect(try code(-1) == ErrorCode.offsetOutOfRange.rawValue)
        #expect(try code(0, current: epoch) == 0)
        #expect(try code(0, current: epoch + 1) == ErrorCode.unknownLeaderEpoch.rawValue)
        #expect(try code(0, fetched: epoch + 3) == ErrorCode.offsetOutOfRange.rawValue)
        let diverging = try world.fetch("t", from: 5, fetched: epoch)
        #expect(diverging?.errorCode == 0)
        #expect(diverging?.divergingEpoch.epoch == epoch)
        #expect(diverging?.divergingEpoch.endOffset == 3)
    }

    @Test func `a session tells only what is new, from any connection`() throws {
        let world = try ApiWorld()
        try world.create("t", partitions: 2)
        let first = try world.ask(Fetch.self, version: 11) { request in
            request.sessionEpoch = 0
            request.topics = [.init("t", [(0, 0), (1, 0)])]
        }
        #expect(first.sessionId > 0)
        #expect(first.responses[0].partitions.count == 2)
        _ = try world.produce(world.batch(["x"]), to: "t", partition: 1)
        let second = try world.ask(Fetch.self, version: 11) { request in
            request.sessionId = first.sessionId
            request.sessionEpoch = 1
        }
        #expect(second.responses[0].partitions.map(\.partitionIndex) == [1])
        let wrong = try world.ask(Fetch.self, version: 11) { request in
            request.sessionId = first.sessionId
            request.sessionEpoch = 7
        }
        #expect(ErrorCode(rawValue: wrong.errorCode) == .invalidFetchSessionEpoch)
        #expect(wrong.responses.isEmpty)
    }
}

/// Records that only the object store has.
@Suite struct TieredRecordsTests {
    private let store = SimulatedStore()

    /// A broker whose topic `t` has 16 records of 100 KB, most of them in the object store alone.
    private func world() throws -> ApiWorld {
        let world = try ApiWorld(store: store) { configuration in
            configuration.layers = BrokerLayers(given: [
                "strom.tier": "file:///tier", "remote.log.manager.task.interval.ms": "1000",
            ])
            configuration.logs.retentionCheckIntervalMs = 1000
            configuration.logs.initialTaskDelayMs = 1000
        }
        try world.create(
            "t",
            configs: [
                "remote.storage.enable": "true", "segment.bytes": "1048576",
                "local.retention.bytes": "1",
            ])
        for _ in 0..<16 {
            _ = try world.produce(
                world.batch([String(repeating: "x", count: 100_000)]), to: "t")
        }
        for _ in 0..<8 {
            world.pass(milliseconds: 1100)
            world.settle()
            world.useStore()
        }
        #expect(try world.look(up: -4, in: "t").offset == 10)
        return world
    }

    private func fetch(in world: ApiWorld) throws -> ApiWorld.Held<FetchResponse> {
        try world.begin(Fetch.self, version: 11) { request in
            request.maxWaitMs = 100
            request.minBytes = 1
            request.isolationLevel = 1
            request.topics = [.init("t", [(0, 0)])]
        }
    }

    /// Lets the store answer until the request is answered: manifest, details, batches.
    private func proceed<Response>(_ held: ApiWorld.Held<Response>, in world: ApiWorld) throws {
        for _ in 0..<4 where held.answer == nil {
            world.useStore()
            try world.proceed(held)
        }
    }

    @Test func `a fetch waits for the object store, and no longer than allowed`() throws {
        let world = try world()
        let held = try fetch(in: world)
        #expect(held.answer == nil)
        try proceed(held, in: world)
        let part = try #require(held.answer?.responses[0].partitions[0])
        #expect(part.errorCode == 0)
        #expect(part.records.byteCount > 100_000)

        let other = try self.world()
        let late = try fetch(in: other)
        other.pass(milliseconds: 100)
        try other.proceed(late)
        #expect(late.answer == nil)
        other.pass(milliseconds: 400)
        try other.proceed(late)
        #expect(late.answer?.responses[0].partitions[0].errorCode == 0)
        #expect(late.answer?.responses[0].partitions[0].records.byteCount == 0)
    }

    @Test func `if the object store is away, the client may try again`() throws {
        let world = try world()
        store.faults.isGone = true
        let held = try fetch(in: world)
        try proceed(held, in: world)
        let code = held.answer?.responses[0].partitions[0].errorCode
        #expect(code == ErrorCode.kafkaStorageError.rawValue)
    }

    @Test func `a search by time waits for the object store`() throws {
        let world = try world()
        let held = try world.begin(ListOffsets.self, version: 11) { request in
            var topic = ListOffsetsRequest.Topics()
            topic.name = "t"
            var partition = ListOffsetsRequest.Topics.Partitions()
            partition.timestamp = 1
            topic.partitions = [partition]
            request.replicaId = -1
            request.topics = [topic]
        }
        #expect(held.answer == nil)
        try proceed(held, in: world)
        let found = try #require(held.answer?.topics[0].partitions[0])
        #expect(found.errorCode == 0)
        #expect(found.offset == 0)
        #expect(try world.look(up: -5, in: "t").offset == 9)
        #expect(try world.look(up: -6, in: "t").offset == 10)
        #expect(try world.look(up: -2, in: "t").offset == 0)
    }
}
