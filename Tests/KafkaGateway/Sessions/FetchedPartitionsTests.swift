import ClusterBroker
import ClusterController
import ClusterMetadata
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import LogEngine
import Security
import SimulationCore
import Telemetry
import Testing

@testable import GatewayFixtures
@testable import KafkaGateway

@Suite struct FetchedPartitionsTests {
    private typealias Place = (topic: String, partition: Int32, offset: Int64)

    private let world: ApiWorld
    private let consumer: ConnectionInfo
    private let all: [Place] = (0..<6).map { ($0 < 4 ? "t" : "u", $0 % 4, 0) }

    init() throws {
        world = try ApiWorld.withAuthorizer()
        try world.create("t", partitions: 4)
        try world.create("u", partitions: 2)
        for topic in ["t", "u"] { try world.allow("alice", .read(.topic), on: topic) }
        consumer = world.login("alice")
    }

    private func fetch(
        _ places: [Place], waitMs: Int32 = 0, isolation: Int8 = 0,
        on connection: ConnectionInfo? = nil
    ) throws -> ApiWorld.Held<FetchResponse> {
        try world.begin(Fetch.self, version: 11, on: connection ?? consumer) { request in
            request.maxWaitMs = waitMs
            request.minBytes = 1
            request.isolationLevel = isolation
            request.topics = places.map { .init($0.topic, [($0.partition, $0.offset)]) }
        }
    }

    private func deleteRecords(of topic: String, _ partition: Int32) throws {
        _ = try world.ask(DeleteRecords.self) { request in
            request.timeoutMs = 1000
            request.topics = [.init()]
            request.topics[0].name = topic
            request.topics[0].partitions = [.init()]
            request.topics[0].partitions[0].partitionIndex = partition
            request.topics[0].partitions[0].offset = -1
        }
    }

    private func codes(_ held: ApiWorld.Held<FetchResponse>) -> [Int16]? {
        held.answer?.responses.flatMap(\.partitions).map(\.errorCode)
    }

    @Test(arguments: UInt64(0)..<10)
    func `a connection that remembers gets the answers of one that does not`(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        var places = all
        var isolation: Int8 = 0
        for _ in 0..<60 {
            let index = Int.random(in: places.indices, using: &random)
            let (topic, partition, _) = places[index]
            var asked = places
            switch Int.random(in: 0..<10, using: &random) {
            case 0, 1: _ = try world.produce(world.batch(["x"]), to: topic, partition: partition)
            case 2, 3: places[index].offset = try world.end(topic, partition)
            case 4: places[index].offset = Int64.random(in: 0..<3, using: &random)
            case 5: places.shuffle(using: &random)
            case 6: asked[index] = asked[0]
            case 7: isolation = 1 - isolation
            case 8: try deleteRecords(of: topic, partition)
            default: places.append(places.removeFirst())
            }
            let remembered = try fetch(asked, isolation: isolation).answer
            let fresh = try fetch(asked, isolation: isolation, on: world.login("alice")).answer
            #expect(try "\(#require(remembered))" == "\(#require(fresh))")
        }
    }

    @Test func `only the partitions with news are read again, in any order of the request`() throws
    {
        _ = try fetch(all)
        _ = try fetch(all.reversed())
        #expect(consumer.fetched?.readPositions == [])
        let held = try fetch(all, waitMs: 1000)
        _ = try world.begin(Produce.self, version: 9) { request in
            request.acks = 1
            request.topicData = [.init("u", 1, world.batch(["x"]))]
        }
        while world.broker.syncs.runRound() {}
        try world.proceed(held)
        #expect(held.answer?.responses[1].partitions[1].highWatermark == 1)
        #expect(consumer.fetched?.readPositions == [5])
    }

    @Test func `an idle partition shows a record that is on its way to the disk`() throws {
        _ = try fetch(all)
        _ = try world.begin(Produce.self, version: 9) { request in
            request.acks = 1
            request.topicData = [.init("t", 2, world.batch(["x"]))]
        }
        #expect(try fetch(all).answer == nil)
    }

    @Test func `a new ACL counts for idle partitions at once`() throws {
        #expect(try codes(fetch(all)) == [0, 0, 0, 0, 0, 0])
        let denial = Acl(ResourcePattern(.topic, "u"), principal: "User:alice", .read, .deny)
        _ = try world.broker.controller.createAcls([denial], now: world.context.wallTime)
        while world.broker.syncs.runRound() {}
        world.readEvents()
        #expect(try codes(fetch(all)) == [0, 0, 0, 0, 29, 29])
    }

    @Test func `another principal on the connection needs permissions of its own`() throws {
        _ = try fetch(all)
        consumer.principal = Principal(name: "bob")
        #expect(try codes(fetch(all)) == [29, 29, 29, 29, 29, 29])
    }

    @Test func `a replica that has stopped is not taken for idle`() throws {
        _ = try fetch(all)
        let topic = try #require(world.context.image.topics["u"])
        try #require(world.broker.replica(of: topic.id, 0)).endService()
        #expect(
            try codes(fetch(all))?.map { $0 != 0 } == [false, false, false, false, true, false])
    }

    @Test func `the ledger has what is remembered, and unknown partitions are forgotten`() throws {
        _ = try fetch(all)
        #expect(world.broker.memory[.fetches] > 0)
        _ = try fetch(all + [("absent", 0, 0)])
        #expect(world.broker.memory[.fetches] == 0)
    }
}
