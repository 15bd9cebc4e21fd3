import Bytes
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterReplication
@testable import KafkaGateway
@testable import GatewayFixtures

/// What a leader answers to broker 2, which follows it.
@Suite struct FollowerFetchTests {
    private final class World {
        let api: ApiWorld
        let topic: Uuid
        let epoch: Int64
        var session: (id: Int32, epoch: Int32) = (0, 0)

        init(partitions: Int = 1, replicas: [Int32] = [1, 2]) throws {
            api = try ApiWorld()
            let controller = api.broker.controller
            let endpoint = Endpoint(name: "PLAINTEXT", host: "b", port: 1, securityProtocol: 0)
            epoch = try controller.register(
                Registration(
                    id: 2, incarnation: Uuid(high: 2, low: 2), endpoints: [endpoint], rack: nil,
                    directories: []), now: api.context.wallTime
            ).value
            _ = try controller.unfence(2, epoch: epoch, now: api.context.wallTime)
            let places = (0..<Int32(partitions)).map { (partition: $0, brokers: replicas) }
            let made = try controller.createTopics(
                [NewTopic(name: "t", assignments: places)], now: api.context.wallTime)
            _ = try made.value[0].result.get()
            api.settle()
            topic = try #require(api.broker.image.topics["t"]).id
        }

        /// Fetches in the session; `positions` are those that have changed.
        func fetch(_ positions: [Int32: Int64]) throws -> ApiWorld.Held<FetchResponse> {
            try api.begin(Fetch.self, version: 18) { request in
                request.replicaState.replicaId = 2
                request.replicaState.replicaEpoch = epoch
                request.maxWaitMs = 500
                request.sessionId = session.id
                request.sessionEpoch = session.epoch
                var asked = FetchRequest.Topics()
                asked.topicId = topic
                asked.partitions = positions.sorted { $0.key < $1.key }.map { index, offset in
                    var partition = FetchRequest.Topics.Partitions()
                    partition.partition = index
                    partition.fetchOffset = offset
                    partition.logStartOffset = 0
                    partition.partitionMaxBytes = 1 << 20
                    return partition
                }
                if !positions.isEmpty { request.topics = [asked] }
            }
        }

        /// The partitions in the answer, with their high watermark and whether there are records.
        func told(_ held: ApiWorld.Held<FetchResponse>) -> [[Int64]]? {
            guard let answer = held.answer else { return nil }
            session = (answer.sessionId, session.epoch + 1)
            return answer.responses.flatMap(\.partitions).map {
                [Int64($0.partitionIndex), $0.highWatermark, $0.records.byteCount > 0 ? 1 : 0]
            }
        }
    }

    @Test func `a follower waits for records, and its next fetch commits them`() throws {
        let world = try World()
        let held = try world.fetch([0: 0])
        #expect(world.told(held) == nil)
        _ = try world.api.produce(world.api.batch(["a"]), to: "t", acks: 1)
        try world.api.proceed(held)
        #expect(world.told(held) == [[0, 0, 1]])
        world.api.settle()
        let next = try world.fetch([0: 1])
        #expect(next.answer == nil)
        // It is told of the high watermark when its time is over, or with records of another partition.
        world.api.context.now = world.api.context.now.advanced(byMilliseconds: 500)
        try world.api.proceed(next)
        #expect(world.told(next) == [[0, 1, 0]])
    }

    @Test func `records wake a new follower of which the leader's image does not know yet`() throws
    {
        let world = try World(replicas: [1])
        let held = try world.fetch([0: 0])
        #expect(!world.api.isWoken(held))
        _ = try world.api.produce(world.api.batch(["a"]), to: "t", acks: 1)
        #expect(world.api.isWoken(held))
    }

    @Test(arguments: [false, true])
    func `a deletion between two fetches is told at once, and only once`(isNewSession: Bool) throws
    {
        let world = try World()
        _ = try world.api.produce(world.api.batch(["a"]), to: "t", acks: 1)
        world.api.settle()
        let held = try world.fetch([0: 1])
        world.api.context.now = world.api.context.now.advanced(byMilliseconds: 500)
        try world.api.proceed(held)
        #expect(world.told(held) == [[0, 1, 0]])
        let replica = try #require(world.api.broker.replica(of: world.topic, 0))
        _ = try replica.deleteRecords(before: nil)
        if isNewSession { world.session = (0, 0) }
        let next = try world.fetch([0: 1])
        #expect(world.told(next) != nil)
        #expect(next.answer?.responses.first?.partitions.first?.logStartOffset == 1)
        #expect(try world.fetch([0: 1]).answer == nil)
    }

    @Test func `only partitions that have changed are told`() throws {
        let world = try World(partitions: 3)
        let held = try world.fetch([0: 0, 1: 0, 2: 0])
        _ = try world.api.produce(world.api.batch(["a"]), to: "t", partition: 1, acks: 1)
        try world.api.proceed(held)
        #expect(world.told(held) == [[1, 0, 1], [0, 0, 0], [2, 0, 0]])
        _ = try world.api.produce(world.api.batch(["b"]), to: "t", partition: 2, acks: 1)
        let next = try world.fetch([1: 1])
        #expect(world.told(next)?.first == [2, 0, 1])
        #expect(
            next.answer?.responses.flatMap(\.partitions).contains { $0.partitionIndex == 0 }
                == false)
    }

    @Test func `a follower that was taken out joins when a request of its session follows`() throws
    {
        let world = try World()
        let broker = world.api.broker
        let now = world.api.context.wallTime
        world.api.context.now = broker.core.clock()
        let replica = try #require(broker.replica(of: world.topic, 0))
        func isProposed() -> Bool {
            let proposal = replica.proposeInSync(maxLagMs: 1, now: world.api.context.now) { _ in
                true
            }
            return proposal?.members.contains { $0.id == 2 } == true
        }
        let held = try world.fetch([0: 0])
        _ = try broker.controller.fence(2, epoch: world.epoch, now: now)
        world.api.settle()
        // The leader has confirmed that it commits without the follower.
        var confirmed = try #require(broker.image.topics["t"]?.partition(0))
        confirmed.formerMembers = []
        confirmed.partitionEpoch += 1
        replica.applyPartitionChange(confirmed, on: 1, replica.configuration)
        #expect(!isProposed())
        try world.api.proceed(held)
        #expect(world.told(held) != nil, "the follower need not wait to fetch again")
        #expect(try world.fetch([:]).answer == nil)
        #expect(isProposed())
    }

    @Test func `a session that the connection does not know is rejected`() throws {
        let world = try World()
        let answer = try world.api.ask(Fetch.self, version: 18) { request in
            request.replicaState.replicaId = 2
            request.replicaState.replicaEpoch = world.epoch
            request.sessionId = 1
            request.sessionEpoch = 5
        }
        #expect(answer.errorCode == ErrorCode.fetchSessionIdNotFound.rawValue)
    }

    @Test func `KIP-951: a producer that waits for the follower is told of the next leader`() throws
    {
        let world = try World()
        let held = try world.api.begin(Produce.self, version: 12) { request in
            request.acks = -1
            request.timeoutMs = 1000
            request.topicData = [.init("t", 0, world.api.batch(["a"]))]
        }
        #expect(held.answer == nil)
        _ = try world.api.broker.controller.fence(
            1, epoch: world.api.broker.epoch, now: world.api.context.wallTime)
        world.api.settle()
        try world.api.proceed(held)
        let partition = try #require(held.answer?.responses.first?.partitionResponses.first)
        #expect(partition.errorCode == ErrorCode.notLeaderOrFollower.rawValue)
        #expect(partition.currentLeader.leaderId == 2)
        #expect(partition.currentLeader.leaderEpoch == 1)
        #expect(held.answer?.nodeEndpoints.map(\.host) == ["b"])
    }

    @Test func `a follower that is not in sync gets a step at a time while producers write`() throws
    {
        let world = try World(partitions: 2)
        _ = try world.api.broker.controller.fence(
            2, epoch: world.epoch, now: world.api.context.wallTime)
        world.api.settle()
        let large = world.api.batch([String(repeating: "x", count: 300_000)])
        for partition: Int32 in [0, 0, 1] {
            _ = try world.api.produce(large, to: "t", partition: partition)
        }
        func bytes(_ positions: [Int32: Int64]) throws -> Int {
            let held = try world.fetch(positions)
            _ = world.told(held)
            return try #require(held.answer).responses.flatMap(\.partitions)
                .reduce(0) { $0 + $1.records.byteCount }
        }
        #expect(try bytes([0: 0, 1: 0]) == large.count, "one batch, though it is larger")
        #expect(try bytes([0: 1]) == 2 * large.count, "nobody has written since")
    }
}
