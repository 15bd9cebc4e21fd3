import Bytes
import ClusterPeers
import EventLoop
import KafkaMessages
import Syscalls
import Testing

@testable import ClusterBroker
@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct AwaitedFailoverTests {
    private let world: FailoverWorld
    private let java = FailoverWorld.java

    init() throws {
        world = try FailoverWorld()
    }

    /// The leader that the answer names; nil while the request waits.
    private func leader(in held: ApiWorld.Held<MetadataResponse>) throws -> Int32? {
        try world.api.proceed(held)
        return held.answer?.topics.last?.partitions[0].leaderId
    }

    @Test func `other clients, and requests that name no other leader, cause no probe`() throws {
        #expect(try world.ask(as: java).answer != nil)
        for topics in [nil, [], ["here"], ["missing"]] as [[String]?] {
            #expect(try world.ask(topics).answer != nil)
        }
        #expect(world.probeCount == 0)
    }

    @Test func `requests of librdkafka share a probe, and are answered when the leader runs`()
        throws
    {
        let held = try [world.ask(), world.ask(["there", "there"], as: "confluent-kafka-python")]
        #expect(try held.map(leader) == [nil, nil])
        #expect(world.probeCount == 1)
        #expect(try world.ask(as: java).answer != nil)
        try world.answerProbe(.success(FailoverWorld.incarnation))
        #expect(!world.api.context.mailbox.isEmpty)
        // A later probe is not theirs.
        #expect(try world.ask().answer == nil)
        #expect(try held.map(leader) == [2, 2])
    }

    @Test(
        arguments: [.failure(.refused), .success(Uuid(high: 9, low: 9))]
            as [Result<Uuid, PeerFailure>])
    func `all answers wait until a broker that has ended is fenced`(
        result: Result<Uuid, PeerFailure>
    ) throws {
        let first = try world.ask()
        try world.answerProbe(.failure(.disconnected))
        let second = try world.ask(as: java)
        try world.answerProbe(result)
        world.api.pass(milliseconds: 200)
        let held = [first, second, try world.ask(nil, as: java)]
        #expect(try held.map(leader) == [nil, nil, nil])
        try world.fence()
        #expect(try held.map(leader) == [1, 1, 1])
    }

    @Test func `a broker that nobody fences holds answers for half a second, once`() throws {
        let held = try world.ask()
        try world.answerProbe(.failure(.refused))
        world.api.pass(milliseconds: 499)
        #expect(try leader(in: held) == nil)
        world.api.pass(milliseconds: 1)
        #expect(try leader(in: held) == 2)
        world.api.context.now = Instant.now().advanced(byMilliseconds: 500)
        #expect(try world.ask().answer != nil)
        try world.answerProbe(.failure(.refused))
        #expect(try world.ask().answer != nil)
    }

    @Test
    func `a silent broker holds answers for a tenth of a second, until it has answered again`()
        throws
    {
        let held = try world.ask()
        #expect(held.waiting?.deadline == world.api.context.now.advanced(byMilliseconds: 100))
        world.api.pass(milliseconds: 100)
        #expect(try leader(in: held) == 2)
        #expect(try world.ask().answer != nil)
        try world.answerProbe(.failure(.timedOut))
        #expect(try world.ask().answer != nil)
        try world.answerProbe(.success(FailoverWorld.incarnation))
        #expect(try world.ask().answer == nil)
    }

    @Test func `a broker that closes every connection is probed three times`() throws {
        let held = try world.ask()
        for _ in 0..<3 { try world.answerProbe(.failure(.disconnected)) }
        #expect(world.probeCount == 0)
        #expect(try leader(in: held) == 2)
        // Ten seconds later it may be back.
        world.api.context.now = Instant.now().advanced(byMilliseconds: 10_000)
        #expect(try world.ask().answer == nil)
    }

    @Test func `a lost request of the quorum holds all answers until the probe is back`() throws {
        world.api.broker.quorumListener.quorumMisses(2)
        let held = try world.ask(as: java)
        #expect(try leader(in: held) == nil)
        // Apache Kafka names no incarnation.
        try world.answerProbe(.success(.zero))
        #expect(try leader(in: held) == 2)
    }

    @Test func `a broker that stops answers at once`() throws {
        let held = try world.ask()
        world.api.context.endsWaits = true
        #expect(try leader(in: held) == 2)
    }

    @Test func `a request that would keep much memory does not wait`() throws {
        #expect(try world.ask().waiting?.keptByteCount ?? 0 >= ApiTable.partByteCount)
        let long = String(repeating: "x", count: 30_000)
        let count = world.api.context.memory.allowance / 30_000 + 1
        #expect(try world.ask(["there"] + Array(repeating: long, count: count)).answer != nil)
    }
}
