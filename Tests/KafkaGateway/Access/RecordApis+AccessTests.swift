import Security
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct RecordAccessTests {
    private func produce(
        _ world: ApiWorld, to topics: [String], acks: Int16 = 1, by client: ConnectionInfo
    ) throws -> [String: Int16] {
        let records = world.batch(["a"])
        let response = try world.ask(Produce.self, version: 12, on: client) { request in
            request.acks = acks
            request.topicData = topics.map { .init($0, 0, records) }
        }
        return Dictionary(
            uniqueKeysWithValues: response.responses.map {
                ($0.name, $0.partitionResponses[0].errorCode)
            })
    }

    @Test func `a refused topic keeps no other from being written`() throws {
        let world = try ApiWorld.withAuthorizer()
        for name in ["mine", "yours"] { try world.create(name) }
        try world.allow("alice", .write(.topic), on: "mine")
        let codes = try produce(
            world, to: ["yours", "mine", "nothing"], by: world.login("alice"))
        #expect(codes == ["mine": 0, "yours": 29, "nothing": 29])
        #expect(try world.end("mine") == 1)
        #expect(try world.end("yours") == 0)
    }

    @Test func `a producer that wants no answer learns of a refusal by the end of its connection`()
        throws
    {
        let world = try ApiWorld.withAuthorizer()
        try world.create("mine")
        try world.create("yours")
        try world.allow("alice", .write(.topic), on: "mine")
        #expect(throws: ApiWorld.Unanswered(isClosed: true)) {
            try produce(world, to: ["mine", "yours"], acks: 0, by: world.login("alice"))
        }
        #expect(throws: ApiWorld.Unanswered(isClosed: false)) {
            try produce(world, to: ["mine"], acks: 0, by: world.login("alice"))
        }
        #expect(throws: ApiWorld.Unanswered(isClosed: true)) {
            try produce(world, to: ["yours"], acks: 0, by: world.login("alice"))
        }
    }

    @Test(arguments: [-2, -1, 7] as [Int32])
    func `offsets require DESCRIBE, whatever the replica id`(replica: Int32) throws {
        let world = try ApiWorld.withAuthorizer()
        try world.create("t")
        try world.allow("alice", .describe(.topic), on: "t")
        try world.allow("bob", .clusterAction, on: "")
        let codes = try ["alice", "bob"].map { user in
            try world.ask(ListOffsets.self, on: world.login(user)) { request in
                var topic = ListOffsetsRequest.Topics()
                topic.name = "t"
                topic.partitions = [.init()]
                request.replicaId = replica
                request.topics = [topic]
            }.topics[0].partitions[0].errorCode
        }
        #expect(codes == [0, 29])
    }

    /// A fetch of one topic, in a session or without one.
    private func fetch(
        _ world: ApiWorld, _ topic: String?, session: Int32 = 0, epoch: Int32 = -1,
        replica: Int32 = -1, by client: ConnectionInfo
    ) throws -> FetchResponse {
        try world.ask(Fetch.self, version: 12, on: client) { request in
            request.replicaId = replica
            request.maxBytes = 1000
            request.sessionId = session
            request.sessionEpoch = epoch
            request.topics = (topic.map { [$0] } ?? []).map { name in
                var topic = FetchRequest.Topics()
                topic.topic = name
                var partition = FetchRequest.Topics.Partitions()
                partition.partitionMaxBytes = 1000
                topic.partitions = [partition]
                return topic
            }
        }
    }

    @Test func `a session ends to give records when the right is taken back`() throws {
        let world = try ApiWorld.withAuthorizer()
        try world.create("t")
        _ = try world.produce(world.batch(["a"]), to: "t")
        try world.allow("alice", .read(.topic), on: "t")
        let alice = world.login("alice")
        let first = try fetch(world, "t", epoch: 0, by: alice)
        #expect(first.responses[0].partitions[0].errorCode == 0)
        #expect(first.sessionId != 0)
        try world.deny("alice", .read(.topic), on: "t")
        let next = try fetch(world, nil, session: first.sessionId, epoch: 1, by: alice)
        #expect(next.responses[0].partitions[0].errorCode == 29)
        #expect(next.responses[0].partitions[0].highWatermark == -1)
    }

    @Test func `a client that says it is a broker must have the right of one`() throws {
        let world = try ApiWorld.withAuthorizer()
        try world.create("t")
        try world.allow("alice", .read(.topic), on: "t")
        let alice = world.login("alice")
        #expect(
            try fetch(world, "t", replica: 1, by: alice).responses[0].partitions[0].errorCode == 29)
        try world.allow("alice", .clusterAction, on: "")
        #expect(
            try fetch(world, "t", replica: 1, by: alice).responses[0].partitions[0].errorCode != 29)
    }
}
