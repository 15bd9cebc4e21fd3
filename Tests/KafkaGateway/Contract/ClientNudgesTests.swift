import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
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
    private func hint(_ client: ConnectionInfo, _ topic: String = "here") throws -> [Int32: Int32] {
        let response = try api.ask(Produce.self, version: 10, on: client) {
            fill(&$0, topic, acks: 1)
        }
        let entry = response.responses[0].partitionResponses[0]
        #expect(entry.errorCode == 0)
        #expect(entry.currentLeader.leaderId == (response.nodeEndpoints.isEmpty ? -1 : 1))
        return Dictionary(uniqueKeysWithValues: response.nodeEndpoints.map { ($0.nodeId, $0.port) })
    }

    private func produce(_ client: ConnectionInfo, sequence: Int32?) throws -> ErrorCode {
        let response = try api.ask(Produce.self, version: 9, on: client) {
            fill(&$0, sequence: sequence)
        }
        return ErrorCode(rawValue: response.responses[0].partitionResponses[0].errorCode)
    }

    private func fetch(_ client: ConnectionInfo) throws -> FetchResponse.Responses.Partitions {
        var asked = FetchRequest.Topics("here", [(0, 0)])
        asked.topicId = try #require(api.context.image.topics["here"]).id
        return try api.ask(Fetch.self, version: 16, on: client) { $0.topics = [asked] }.responses[0]
            .partitions[0]
    }

    private func metadata(_ client: ConnectionInfo, _ topics: [String]? = ["there"]) throws
        -> MetadataResponse
    {
        try api.ask(Metadata.self, on: client) { $0.topics = topics?.map { .init(name: $0) } }
    }

    /// The port at which Metadata has broker 2.
    private func listed(_ client: ConnectionInfo, _ topics: [String]? = ["there"]) throws -> Int32?
    {
        try metadata(client, topics).brokers.first { $0.nodeId == 2 }?.port
    }

    /// Takes `there` from broker 2 without fencing it.
    private func holdOut() throws {
        let topic = try #require(api.context.image.topics["there"])
        var next = topic.partitions[0]
        next.leader = 1
        next.isr = [1]
        let record = try #require(
            PartitionChangeRecord(from: topic.partitions[0], to: next, of: 0, topic: topic.id))
        _ = try api.broker.controller.decide(now: api.context.wallTime) {
            $0.add(.partitionChange(record))
        }
        let before = api.context.image
        api.settle()
        var after = api.context.image
        after.brokers[2]?.heldOut = .silent
        api.context.nudges.note(from: before, to: after, in: api.context)
        try #require(api.context.nudges.round == 1)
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
        let held = try api.begin(Produce.self, version: 10, on: connect()) { fill(&$0) }
        try #require(held.answer == nil)
        try world.fence()
        try api.proceed(held)
        #expect(held.answer?.nodeEndpoints.map(\.port) == [0])
    }

    @Test func `an old idempotent producer is refused once, and nothing overtakes that batch`()
        throws
    {
        let client = try connect("librdkafka", "2.0.2")
        #expect(try produce(client, sequence: 0) == .none)
        try world.fence()
        #expect(try produce(client, sequence: 1) == .notLeaderOrFollower)
        #expect(try produce(client, sequence: 2) == .notEnoughReplicas)
        #expect(try api.end("here") == 1)
        #expect(try produce(client, sequence: 1) == .none)
        #expect(try produce(client, sequence: 2) == .none)
    }

    @Test func `producers without idempotence or without answers are never refused`() throws {
        let (plain, unanswered) = try (
            connect("librdkafka", "2.0.2"), connect("librdkafka", "2.0.2")
        )
        try world.fence()
        #expect(try produce(plain, sequence: nil) == .none)
        #expect(throws: ApiWorld.Unanswered(isClosed: false)) {
            try self.api.begin(Produce.self, version: 9, on: unanswered) {
                self.fill(&$0, acks: 0, sequence: 0)
            }
        }
        #expect(api.context.nudges.counts.isEmpty)
    }

    @Test(arguments: [
        ("librdkafka", "2.16.0"), ("apache-kafka-java", "3.9.0"), ("kafka-python", "3.0.12"),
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

    @Test func `only old librdkafka finds the lost broker, at port 0, when it names topics`() throws
    {
        let (old, new) = try (connect("librdkafka", "2.8.0"), connect())
        try world.fence()
        #expect(try listed(old) == 0)
        #expect(try listed(old, nil) == nil)
        #expect(try listed(new) == nil)
    }

    @Test func `an unknown client gets nothing`() throws {
        let client = try connect("sarama", "1.60.0")
        try holdOut()
        #expect(try hint(client) == [:])
        #expect(try produce(client, sequence: 0) == .none)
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

    @Test func `a client keeps a silent broker that may still lead its partitions`() throws {
        _ = try api.broker.controller.createTopics(
            [NewTopic(name: "kept", assignments: [(partition: 0, brokers: [2, 1])])],
            now: api.context.wallTime)
        api.settle()
        let client = try connect()
        try holdOut()
        #expect(try hint(client, "here") == [:])
        #expect(try listed(client, ["there", "kept"]) == 1)
        #expect(try listed(client, []) == 1)
        #expect(try listed(client) == nil)
        #expect(try hint(client, "there") == [2: 0])
        // The end of the session takes the rest, and begins another round.
        try world.fence()
        #expect(try hint(client, "here") == [2: 0])
    }

    @Test func `nudges end when the broker answers again`() throws {
        let client = try connect()
        try holdOut()
        #expect(try listed(client) == nil)
        unanswering = []
        #expect(try listed(client) == 1)
        #expect(try hint(client) == [:])
    }

    @Test func `a crowd is nudged bit by bit`() throws {
        let crowd = try (0..<101).map { _ in try connect() }
        try world.fence()
        #expect(try crowd.count { try hint($0) == [2: 0] } == 100)
        api.pass(milliseconds: 1000)
        #expect(try hint(crowd[100]) == [2: 0])
    }

    @Test func `Java's producer gets nothing`() throws {
        let client = try connect("apache-kafka-java", "4.2.1")
        try world.fence()
        #expect(try produce(client, sequence: 0) == .none)
        #expect(try hint(client) == [:])
    }
}
