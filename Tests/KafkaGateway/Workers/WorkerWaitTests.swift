import ClusterBroker
import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Syscalls
import Telemetry
import Testing

@testable import GatewayFixtures
@testable import KafkaGateway

@Suite struct WorkerWaitTests {
    private let world: ApiWorld
    /// The steps that wait for a worker.
    private let steps = Lock<[@Sendable () -> Void]>([])

    init() throws {
        world = try ApiWorld()
        try world.create("t")
        world.context.table = world.context.table.served { [steps] step in
            steps.withLock { $0.append(step) }
        }
    }

    private var stepCount: Int { steps.withLock { $0.count } }

    private func runStep() throws {
        try #require(stepCount == 1)
        steps.withLock { $0.removeFirst() }()
    }

    private func beginCreation() throws -> ApiWorld.Held<CreateTopicsResponse> {
        try world.begin(CreateTopics.self) {
            $0.topics = [.init(name: "new", numPartitions: 1, replicationFactor: 1)]
        }
    }

    private func beginLookup(of timestamp: Int64) throws -> ApiWorld.Held<ListOffsetsResponse> {
        try world.begin(ListOffsets.self) { request in
            request.replicaId = -1
            request.topics = [.init(name: "t", partitions: [.init(timestamp: timestamp)])]
        }
    }

    @Test func `large requests for workers stay in their sockets while many bytes wait`() throws {
        var held: [ApiWorld.Held<FindCoordinatorResponse>] = []
        while !world.context.isBackedUp(for: .findCoordinator) {
            try #require(held.count < 1000)
            held.append(try beginSearch(ofKeys: 20_000))
        }
        #expect(!world.context.isBackedUp(for: .produce))
        for step in steps.withLock({ exchange(&$0, with: []) }) { step() }
        #expect(world.context.table.backlog.value == 0)
    }

    private func beginSearch(ofKeys count: Int) throws -> ApiWorld.Held<FindCoordinatorResponse> {
        try world.begin(FindCoordinator.self) { request in
            request.keyType = 9
            request.coordinatorKeys = Array(repeating: "key", count: count)
        }
    }

    /// Begins a lookup by time that waits for a sync, and stops before the loop has seen its second step.
    private func lookupBeforeSync() throws -> ApiWorld.Held<ListOffsetsResponse> {
        _ = try world.begin(Produce.self, version: 12) { request in
            request.acks = 1
            request.topicData = [.init("t", 0, world.batch(["a"]))]
        }
        let held = try beginLookup(of: 0)
        try runStep()
        // The loop has only now learnt what to watch, so it may have dropped a wake.
        try world.proceed(held)
        try runStep()
        return held
    }

    @Test func `the loop answers others while a worker has a request`() throws {
        let held = try beginCreation()
        #expect(try world.end("t") == 0)
        #expect(world.broker.image.topics["new"] == nil)
        for _ in 0..<5 where held.answer == nil {
            try runStep()
            world.settle()
            try world.proceed(held)
        }
        #expect(held.answer?.topics.map(\.errorCode) == [0])
        #expect(world.context.image.topics["new"] != nil)
    }

    @Test func `only large and slow requests of clients leave the loop`() throws {
        #expect(try beginSearch(ofKeys: 16_000).answer != nil)
        #expect(try beginLookup(of: -2).answer != nil)
        #expect(try world.begin(OffsetFetch.self) { $0.groups = [.init(topics: [])] }.answer != nil)
        #expect(stepCount == 0)
        _ = try beginSearch(ofKeys: 17_000)
        _ = try beginLookup(of: 0)
        _ = try beginLookup(of: -3)
        _ = try world.begin(OffsetFetch.self) { $0.groups = [.init(topics: nil)] }
        _ = try world.begin(ListTransactions.self)
        #expect(stepCount == 5)
    }

    @Test func `a request that waits takes no step until it is woken`() throws {
        let held = try lookupBeforeSync()
        try world.proceed(held)
        #expect(stepCount == 0)
        world.settle()
        try world.proceed(held)
        try runStep()
        try world.proceed(held)
        #expect(held.answer?.topics[0].partitions[0].offset == 0)
    }

    @Test func `a wake during a step is not lost`() throws {
        let held = try lookupBeforeSync()
        world.settle()
        try world.proceed(held)
        try runStep()
        try world.proceed(held)
        #expect(held.answer?.topics[0].partitions[0].offset == 0)
    }

    @Test func `the end of all waits reaches a request that is in a step`() throws {
        let held = try lookupBeforeSync()
        world.context.endsWaits = true
        try world.proceed(held)
        world.context.endsWaits = false
        try runStep()
        try world.proceed(held)
        let code = held.answer?.topics[0].partitions[0].errorCode
        #expect(code == ErrorCode.offsetNotAvailable.rawValue)
    }

    @Test func `an abandoned request does not begin`() throws {
        try beginCreation().waiting?.abandon()
        try runStep()
        world.settle()
        #expect(world.broker.image.topics["new"] == nil)
    }

    @Test(arguments: [true, false])
    func `a request without memory begins again until its time is over`(isFreed: Bool) throws {
        let ledger = world.context.memory.ledger
        let count = max(world.context.memory.allowance / ApiTable.partByteCount + 1, 17_000)
        try #require(ledger.beginLarge())
        let held = try beginSearch(ofKeys: count)
        try runStep()
        try world.proceed(held)
        #expect(held.waiting?.deadline == world.context.nextRetry)
        if isFreed { ledger.endLarge() }
        world.pass(milliseconds: 30_000)
        try world.proceed(held)
        try runStep()
        let result = held.waiting?.finish(in: world.context)
        let reply = try #require(result)
        #expect(reply.end == (isFreed ? nil : .memory))
    }
}
