import Bytes
import ClusterBroker
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import KeyIndex
import ServiceMessages
import StorageSimulation
import Syscalls
import Testing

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

    private func lookUp(_ key: String, identity: String? = nil, in topic: String = "t") throws
        -> LookUpKeysResponse
    {
        var request = LookUpKeysRequest()
        request.topic = topic
        request.partitions = [0]
        request.timeoutMs = 30_000
        request.keys = [WantedKey(Array(key.utf8), identity: identity.map { Array($0.utf8) })]
        let answer = Lock<LookUpKeysResponse?>(nil)
        world.broker.service(IndexService.self)?.answer(request, on: world.broker.core) {
            response in
            answer.withLock { $0 = response }
        }
        while let step = steps.withLock({ $0.isEmpty ? nil : $0.removeFirst() }) { step() }
        return try #require(answer.withLock { $0 })
    }
}
