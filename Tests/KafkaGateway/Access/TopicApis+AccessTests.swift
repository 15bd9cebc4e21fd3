import Bytes
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import Security
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct TopicAccessTests {
    private func metadata(
        _ world: ApiWorld, _ names: [String]?, version: Int16 = 8, creates: Bool = false,
        by client: ConnectionInfo
    ) throws -> MetadataResponse {
        try world.ask(Metadata.self, version: version, on: client) { request in
            request.topics = names?.map { name in
                var topic = MetadataRequest.Topics()
                topic.name = name
                return topic
            }
            request.allowAutoTopicCreation = creates
            request.includeTopicAuthorizedOperations = version >= 8
        }
    }

    @Test func `a hidden topic looks like one that does not exist, and lists leave it out (S-14)`()
        throws
    {
        let world = try ApiWorld.withAuthorizer()
        for name in ["seen", "hidden"] { try world.create(name) }
        try world.allow("alice", .describe(.topic), on: "seen")
        let alice = world.login("alice")
        let asked = try metadata(world, ["hidden", "nothing"], by: alice)
        #expect(asked.topics.map(\.errorCode) == [29, 29])
        #expect(!asked.brokers.isEmpty)
        for version in [0, 8] as [Int16] {
            let names = version == 0 ? [] : [String]?.none
            let all = try metadata(world, names, version: version, by: alice)
            #expect(all.topics.map(\.name) == ["seen"])
            // In the oldest version an empty list asks for all: what is refused leaves none.
            #expect(
                try metadata(world, ["hidden"], version: version, by: alice).topics.map(\.name)
                    == ["hidden"])
        }
        let page = try world.ask(DescribeTopicPartitions.self, on: alice) {
            $0.responsePartitionLimit = 1
        }
        #expect(page.topics.map(\.name) == ["seen"])
        #expect(page.nextCursor == nil)
    }

    @Test func `the operations allowed on a topic are told with those implied (S-12)`() throws {
        let world = try ApiWorld.withAuthorizer()
        try world.create("t")
        try world.allow("alice", .write(.topic), .alterConfigs(.topic), on: "t")
        let answer = try metadata(world, ["t"], by: world.login("alice"))
        #expect(answer.topics[0].topicAuthorizedOperations == 1 << 4 | 1 << 8 | 1 << 10 | 1 << 11)
    }

    @Test func `a topic is created for who may create it`() throws {
        let world = try ApiWorld.withAuthorizer()
        let alice = world.login("alice")
        try world.allow("alice", .describe(.topic), on: "new")
        #expect(try metadata(world, ["new"], by: alice).topics[0].errorCode == 3)
        #expect(try metadata(world, ["new"], creates: true, by: alice).topics[0].errorCode == 29)
        world.settle()
        #expect(world.context.image.topics["new"] == nil)
        try world.allow("alice", .create(.topic), on: "new")
        #expect(try metadata(world, ["new"], creates: true, by: alice).topics[0].errorCode == 3)
        world.settle()
        #expect(world.context.image.topics["new"] != nil)
    }

    @Test func `who creates a topic is told its settings only with another right`() throws {
        let world = try ApiWorld.withAuthorizer()
        try world.allow("alice", .create(.cluster), on: "")
        func create(_ name: String) throws -> CreateTopicsResponse.Topics {
            try world.ask(CreateTopics.self, on: world.login("alice")) { request in
                var topic = CreateTopicsRequest.Topics()
                topic.name = name
                topic.numPartitions = 1
                topic.replicationFactor = 1
                request.topics = [topic]
            }.topics[0]
        }
        let hidden = try create("a")
        #expect((hidden.errorCode, hidden.topicConfigErrorCode) == (0, 29))
        #expect(hidden.numPartitions == -1)
        #expect(hidden.configs?.isEmpty != false)
        try world.allow("alice", .describeConfigs(.topic), on: "b")
        let told = try create("b")
        #expect((told.topicConfigErrorCode, told.numPartitions) == (0, 1))
    }

    @Test func `a topic that may not be described is neither deleted nor named`() throws {
        let world = try ApiWorld.withAuthorizer()
        let id = try world.create("t")
        let alice = world.login("alice")
        func delete(name: String?, id: Uuid = .zero) throws -> DeleteTopicsResponse.Responses {
            try world.ask(DeleteTopics.self, on: alice) { request in
                var topic = DeleteTopicsRequest.Topics()
                topic.name = name
                topic.topicId = id
                request.topics = [topic]
            }.responses[0]
        }
        #expect(try delete(name: "t").errorCode == 29)
        #expect(try delete(name: "nothing").errorCode == 29)
        let byID = try delete(name: nil, id: id)
        #expect(byID.errorCode == 29)
        #expect(byID.name == nil)
        try world.allow("alice", .describe(.topic), on: "*")
        #expect(try delete(name: "nothing").errorCode == 3)
        #expect(try delete(name: nil, id: id).name == "t")
        try world.allow("alice", .delete(.topic), on: "t")
        #expect(try delete(name: nil, id: id).errorCode == 0)
    }
}
