import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import GatewayFixtures
@testable import KafkaGateway

/// Broker 2 falls silent, and loses `there` to broker 1, which has always led `here`.
@Suite final class ClientNudgesTests {
    private var world: FailoverWorld
    private var api: ApiWorld { world.api }
    private var unanswering: Set<Int32> = [2]

    init() throws {
        world = try FailoverWorld()
        try begin(isOn: true)
    }

    private func begin(isOn: Bool) throws {
        world = try FailoverWorld { $0.requests.nudgesClients = isOn }
        api.context.nudges = ClientNudges { [unowned self] in unanswering }
    }

    private func connect(_ software: String = "librdkafka", _ version: String = "2.16.0") throws
        -> ConnectionInfo
    {
        let address = api.connection.localAddress
        let client = ConnectionInfo(
            listener: "PLAINTEXT", localAddress: address, peerAddress: address)
        _ = try api.ask(ApiVersions.self, version: 3, on: client) {
            $0.clientSoftwareName = software
            $0.clientSoftwareVersion = version
        }
        return client
    }

    private func fill(
        _ request: inout ProduceRequest, _ topic: String = "here", acks: Int16 = -1,
        sequence: Int32? = nil
    ) {
        let batch = api.batch(["x"]) { header in
            guard let sequence else { return }
            header.producerID = ProducerID(rawValue: 7)
            header.producerEpoch = ProducerEpoch(rawValue: 0)
            header.baseSequence = sequence
        }
        request.acks = acks
        request.timeoutMs = 1000
        request.topicData = [.init(topic, 0, batch)]
    }

    /// The ports that the answer to a successful Produce gives to brokers.
    private func hint(_ client: ConnectionInfo, sequence: Int32? = nil, version: Int16 = 10) throws
        -> [Int32: Int32]
    {
        let response = try api.ask(Produce.self, version: version, on: client) {
            fill(&$0, acks: 1, sequence: sequence)
        }
        let entry = response.responses[0].partitionResponses[0]
        #expect(entry.errorCode == 0)
        #expect(entry.currentLeader.leaderId == (response.nodeEndpoints.isEmpty ? -1 : 1))
        return Dictionary(uniqueKeysWithValues: response.nodeEndpoints.map { ($0.nodeId, $0.port) })
    }

    private func fetch(_ client: ConnectionInfo) throws -> FetchResponse.Responses.Partitions {
        var asked = FetchRequest.Topics("here", [(0, 0)])
        asked.topicId = try #require(api.context.image.topics["here"]).id
        return try api.ask(Fetch.self, version: 16, on: client) { $0.topics = [asked] }.responses[0]
            .partitions[0]
    }

    /// The port at which Metadata has broker 2.
    private func listed(_ client: ConnectionInfo) throws -> Int32? {
        try api.ask(Metadata.self, on: client) { $0.topics = [.init(name: "there")] }
            .brokers.first { $0.nodeId == 2 }?.port
    }

    private func create(_ name: String, on brokers: [Int32]) throws {
        _ = try api.broker.controller.createTopics(
            [NewTopic(name: name, assignments: [(partition: 0, brokers: brokers)])],
            now: api.context.wallTime)
        api.settle()
    }

    /// Leaves only broker 1 in the in-sync set of a topic; with `isHeldOut`, the same image holds broker 2 out.
    private func shrink(_ name: String, isHeldOut: Bool) throws {
        try decideToShrink(name, isHeldOut: isHeldOut)
        api.settle()
    }

    private func decideToShrink(_ name: String, isHeldOut: Bool) throws {
        let topic = try #require(api.context.image.topics[name])
        let silent = try #require(api.context.image.brokers[2])
        var next = topic.partitions[0]
        next.leader = 1
        next.isr = [1]
        let record = try #require(
            PartitionChangeRecord(from: topic.partitions[0], to: next, of: 0, topic: topic.id))
        _ = try api.broker.controller.decide(now: api.context.wallTime) { draft in
            if isHeldOut { draft.change(silent) { $0.heldOut = HoldReason.silent.rawValue } }
            draft.add(.partitionChange(record))
        }
    }

    /// Takes `there` from broker 2 without fencing it.
    private func holdOut() throws {
        try shrink("there", isHeldOut: true)
        try #require(api.context.nudges.round == 1)
    }

    /// Begins a Produce that waits for broker 2 as a follower.
    private func beginFollowedWrite(_ client: ConnectionInfo) throws
        -> ApiWorld.Held<ProduceResponse>
    {
        try create("followed", on: [1, 2])
        let held = try api.begin(Produce.self, version: 10, on: client) { fill(&$0, "followed") }
        api.settle()
        try api.proceed(held)
        try #require(held.answer == nil)
        return held
    }

    /// Lets time pass, and returns the ports in the answer; nil if there is no answer yet.
    private func ports(in held: ApiWorld.Held<ProduceResponse>, afterMs: Int64 = 0) throws
        -> [Int32]?
    {
        api.pass(milliseconds: afterMs)
        try api.proceed(held)
        #expect((held.answer?.responses[0].partitionResponses[0].errorCode ?? 0) == 0)
        return held.answer?.nodeEndpoints.map(\.port)
    }

    @Test func `an older connection gets one hint, and a newer one none`() throws {
        let older = try connect("confluent-kafka-python", "2.16.1-rdkafka-2.16.1")
        #expect(try hint(older) == [:])
        try world.fence()
        #expect(try hint(connect()) == [:])
        #expect(try hint(older) == [2: 0])
        #expect(try hint(older) == [:])
        #expect(try api.end("here") == 4)
        #expect(api.context.nudgeCounts == ["hint": 1, "refusal": 0])
    }

    @Test func `a Produce that has waited for the silent broker gets the hint`() throws {
        let held = try beginFollowedWrite(connect())
        try holdOut()
        try shrink("followed", isHeldOut: true)
        #expect(try ports(in: held) == [0])
    }

    @Test func `an answer that is ready before the controller's verdict waits for its hint`() throws
    {
        let held = try beginFollowedWrite(connect())
        try shrink("followed", isHeldOut: false)
        #expect(try ports(in: held) == nil)
        #expect(try ports(in: held, afterMs: 200) == nil)
        try holdOut()
        #expect(try ports(in: held, afterMs: 20) == [0])
    }

    @Test func `an answer that is ready before its loop has the image waits for its hint`() throws {
        let held = try beginFollowedWrite(connect())
        try create("kept", on: [2, 1])
        try holdOut()
        for name in ["followed", "kept"] { try decideToShrink(name, isHeldOut: true) }
        while api.broker.syncs.runRound() {}
        api.broker.scheduler.tick(now: api.context.now, wallTime: api.context.wallTime)
        try #require(api.broker.image.topics["kept"]?.partitions[0].leader == 1)
        let isAnswered = held.waiting?.finish(in: api.context) != nil
        try #require(!isAnswered)
        #expect(try ports(in: held, afterMs: 20) == [0])
    }

    @Test func `without a verdict, answers wait for half a second, and only once`() throws {
        let client = try connect()
        let held = try beginFollowedWrite(client)
        try shrink("followed", isHeldOut: false)
        #expect(try ports(in: held) == nil)
        #expect(try ports(in: held, afterMs: 480) == nil)
        #expect(try ports(in: held, afterMs: 20) == [])
        let next = try api.begin(Produce.self, version: 10, on: client) { fill(&$0, "followed") }
        api.settle()
        #expect(try ports(in: next) == [])
    }

    @Test func `an answer waits for no hint once the broker answers again`() throws {
        let held = try beginFollowedWrite(connect())
        try shrink("followed", isHeldOut: false)
        #expect(try ports(in: held) == nil)
        unanswering = []
        #expect(try ports(in: held, afterMs: 20) == [])
    }

    @Test func `other clients and other partitions wait for no hint`() throws {
        let java = try beginFollowedWrite(connect("apache-kafka-java", "4.2.1"))
        let elsewhere = try api.begin(Produce.self, version: 10, on: connect()) { fill(&$0) }
        try shrink("followed", isHeldOut: false)
        #expect(try ports(in: java) == [])
        #expect(try ports(in: elsewhere) == [])
    }

    @Test func `a producer of librdkafka before 2.5 gets nothing, also with idempotence`() throws {
        let client = try connect("librdkafka", "2.0.2")
        try world.fence()
        #expect(try hint(client, sequence: 0, version: 7) == [:])
        #expect(api.context.nudges.counts.isEmpty)
    }

    @Test(arguments: [
        ("librdkafka", "2.16.0"), ("apache-kafka-java", "3.9.0"), ("kafka-python", "3.0.12"),
        ("karafka", "v2.5.1-rdkafka-ruby-v0.22.2-librdkafka-v2.11.1"),
        ("ClickHouse", "v25.8.2.29-lts"),
    ])
    func `a consumer gets what has waited, and then one refusal that names no leader`(
        software: String, version: String
    )
        throws
    {
        _ = try api.produce(api.batch(["x"]), to: "here")
        let client = try connect(software, version)
        try world.fence()
        #expect(try fetch(client).records.byteCount > 0)
        api.pass(milliseconds: 100)
        let refused = try fetch(client)
        #expect(refused.errorCode == ErrorCode.notLeaderOrFollower.rawValue)
        #expect(refused.currentLeader.leaderId == -1)
        #expect(try fetch(client).records.byteCount > 0)
    }

    @Test func `a consumer is refused one partition of each topic that has a new leader`() throws {
        let places: [[Int32]] = [[1, 2], [1, 2], [2, 1]]
        let names = ["first", "second"]
        _ = try api.broker.controller.createTopics(
            names.map { name in
                NewTopic(name: name, assignments: places.enumerated().map { (Int32($0), $1) })
            }, now: api.context.wallTime)
        api.settle()
        let client = try connect("librdkafka", "2.0.2")
        try world.fence()
        api.pass(milliseconds: 100)
        let response = try api.ask(Fetch.self, version: 11, on: client) { request in
            request.topics = [.init("here", [(0, 0)])] + names.map { .init($0, [(0, 0), (1, 0)]) }
        }
        let refused = response.responses.map { topic in
            topic.partitions.map { $0.errorCode == ErrorCode.notLeaderOrFollower.rawValue }
        }
        #expect(refused == [[false], [true, false], [true, false]])
    }

    @Test(arguments: ["2.0.2", "2.8.0", "2.16.0"])
    func `Metadata omits the lost broker, and gives it no other address`(version: String) throws {
        let older = try connect("librdkafka", version)
        try world.fence()
        #expect(try listed(older) == nil)
        #expect(try listed(connect("librdkafka", version)) == nil)
    }

    @Test func `an unknown client gets nothing`() throws {
        let client = try connect("sarama", "1.60.0")
        try holdOut()
        #expect(try hint(client) == [:])
        api.pass(milliseconds: 100)
        #expect(try fetch(client).errorCode == 0)
        #expect(try listed(client) == 1)
    }

    @Test func `nobody is nudged for a broker whose process has ended, or with the setting off`()
        throws
    {
        for isOn in [true, false] {
            try begin(isOn: isOn)
            unanswering = isOn ? [] : [2]
            let client = try connect()
            try world.fence()
            #expect(try hint(client) == [:])
            #expect(try listed(client) == 1)
        }
    }

    @Test func `a producer without idempotence keeps a silent broker that still leads anything`()
        throws
    {
        try create("kept", on: [2, 1])
        let client = try connect()
        try holdOut()
        #expect(try hint(client) == [:])
        #expect(try listed(client) == 1)
        // The end of the session takes the rest, and begins another round.
        try world.fence()
        #expect(try hint(client) == [2: 0])
        #expect(try listed(client) == nil)
    }

    @Test func `a producer without idempotence keeps a broker that has a partition's only replica`()
        throws
    {
        try create("single", on: [2])
        let client = try connect()
        try world.fence()
        #expect(try hint(client) == [:])
        #expect(try listed(client) == nil)
    }

    @Test func `idempotent producers and consumers are nudged whatever the broker still leads`()
        throws
    {
        try create("single", on: [2])
        let (producer, consumer) = try (connect(), connect())
        try holdOut()
        #expect(try hint(producer, sequence: 0) == [2: 0])
        api.pass(milliseconds: 100)
        #expect(try fetch(consumer).errorCode == ErrorCode.notLeaderOrFollower.rawValue)
    }

    @Test func `nudges end when the broker answers again`() throws {
        let client = try connect()
        try holdOut()
        #expect(try listed(client) == nil)
        unanswering = []
        #expect(try listed(client) == 1)
        #expect(try hint(client) == [:])
    }

    @Test func `a crowd of consumers is refused bit by bit`() throws {
        let allowed = 100 + 500 / LoopContext.loops(of: api.context.configuration)
        let crowd = try (0...allowed).map { _ in try connect() }
        _ = try api.produce(api.batch(["x"]), to: "here")
        try world.fence()
        api.pass(milliseconds: 100)
        #expect(try crowd.count { try fetch($0).errorCode != 0 } == allowed)
        api.pass(milliseconds: 1000)
        #expect(try fetch(crowd[allowed]).errorCode == ErrorCode.notLeaderOrFollower.rawValue)
    }

    @Test func `each producer of a crowd gets its hint at once`() throws {
        let crowd = try (0..<150).map { _ in try connect() }
        try world.fence()
        #expect(try crowd.allSatisfy { try hint($0) == [2: 0] })
    }

    @Test func `Java's producer gets nothing`() throws {
        let client = try connect("apache-kafka-java", "4.2.1")
        try world.fence()
        #expect(try hint(client) == [:])
    }
}
