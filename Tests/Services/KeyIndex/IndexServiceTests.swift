import Bytes
import ClusterReplication
import EventLoop
import KafkaMessages
import KafkaProtocol
import KeyIndex
import ServiceMessages
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterFixtures

@Suite struct IndexServiceTests {
    private let world: BrokerWorld
    private let steps = Lock<[@Sendable () -> Void]>([])

    init() throws {
        world = try BrokerWorld(
            services: [IndexService.factory(SimulatedKeyValueStore.self)], { _ in },
            equip: { [steps] in $0.serviceWork = { step in steps.withLock { $0.append(step) } } })
        try world.create("t", configs: [("strom.index", "key")])
        try world.create("plain")
    }

    @Test func `a look-up waits until the index has the newest record of its key`() throws {
        try append([("a", "old"), ("b", "other"), ("a", "new")])
        #expect(try lookUp("a").hits.map(\.offset) == [2])
        try append([("a", "newest")])
        #expect(try lookUp("a").hits.map(\.offset) == [3])
        #expect(try lookUp("c").hits.isEmpty)
    }

    @Test func `a tombstone hides the earlier record of its key`() throws {
        try append([("a", "value"), ("a", nil)])
        let hits = try lookUp("a").hits
        #expect(hits.map(\.offset) == [1])
        #expect(hits.map(\.body) == [[]])
    }

    @Test func `a key without a name is ambiguous while structs of two names have a record`() throws
    {
        let keys: [String] = ["a", "b"].map {
            #"{"schema":{"type":"struct","fields":[],"name":"\#($0)"},"payload":{}}"#
        }
        try append([(keys[0], "first"), (keys[1], "second")])
        let both: [LookUpKeysResponse.Hits] = try lookUp("{}", identity: "{}").hits
        #expect(both.map(\.offset) == [1])
        #expect(both.map(\.isAmbiguous) == [true])
        try append([(keys[1], nil)])
        let one: [LookUpKeysResponse.Hits] = try lookUp("{}", identity: "{}").hits
        #expect(one.map(\.offset) == [0])
        #expect(one.map(\.isAmbiguous) == [false])
    }

    @Test func `a topic without an index refuses look-ups`() throws {
        #expect(try lookUp("a", in: "plain").errorCode == ErrorCode.invalidConfig.rawValue)
    }

    @Test func `the work for idle topics does not grow with their number`() throws {
        let names = (0..<60).map { "idle\($0)" }
        for name in names { try world.create(name, configs: [("strom.index", "key")]) }
        let replicas = try names.map { try world.replica($0) }
        for _ in 0..<4 { runPass() }
        let before = replicas.map(\.state.uses.value)
        runPass()
        let visited = zip(replicas, before).count { $0.state.uses.value != $1 }
        #expect((1...8).contains(visited))
    }

    @Test func `an append brings an idle topic into the next pass`() throws {
        for number in 0..<60 {
            try world.create("idle\(number)", configs: [("strom.index", "key")])
        }
        for _ in 0..<4 { runPass() }
        for offset: Int64 in 0..<2 {
            try append([("a", "value")])
            runPass()
            let service = try #require(world.broker.service(IndexService.self))
            let response = service.answerAtOnce(
                request("a"), on: world.broker.core, mayBlock: true)
            #expect(response?.hits.map(\.offset) == [offset])
            runPass()
        }
    }

    /// Runs what a round of periodic tasks gives the indexer, and no other part of the broker.
    private func runPass() {
        let round = SchedulerRound(
            now: .now(), wallTime: world.now, trustedTime: world.now, trustsStamps: true,
            hasPaused: false)
        for task in world.broker.service(IndexService.self)?.tasks(of: world.broker.core) ?? [] {
            task.run(round)
        }
        while let step = steps.withLock({ $0.isEmpty ? nil : $0.removeFirst() }) { step() }
    }

    private func append(_ records: [(key: String, value: String?)]) throws {
        var builder = RecordBatchBuilder()
        for (key, value) in records {
            builder.append(
                timestamp: world.wall, key: Array(key.utf8), value: value.map { Array($0.utf8) })
        }
        let replica = try world.replica("t")
        let status = replica.status
        _ = try replica.append(
            builder, at: status.endOffset, in: status.leaderEpoch, now: world.now)
        world.settle()
    }

    private func request(_ key: String, identity: String? = nil, in topic: String = "t")
        -> LookUpKeysRequest
    {
        var request = LookUpKeysRequest()
        request.topic = topic
        request.partitions = [0]
        request.timeoutMs = 30_000
        request.keys = [WantedKey(Array(key.utf8), identity: identity.map { Array($0.utf8) })]
        return request
    }

    private func lookUp(_ key: String, identity: String? = nil, in topic: String = "t") throws
        -> LookUpKeysResponse
    {
        let request = request(key, identity: identity, in: topic)
        let answer = Lock<LookUpKeysResponse?>(nil)
        world.broker.service(IndexService.self)?.answer(request, on: world.broker.core) {
            response in
            answer.withLock { $0 = response }
        }
        while let step = steps.withLock({ $0.isEmpty ? nil : $0.removeFirst() }) { step() }
        return try #require(answer.withLock { $0 })
    }
}
