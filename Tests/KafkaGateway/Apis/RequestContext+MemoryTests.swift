import ClusterBroker
import Configuration
import KafkaMessages
import KafkaProtocol
import Telemetry
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct RequestMemoryTests {
    let closed = ApiWorld.Unanswered(isClosed: true)

    @Test func `a request whose answer would take too much memory ends the connection`() throws {
        let world = try ApiWorld { $0.memory.maxBytes = 1 << 20 }
        try world.create("t")
        #expect(throws: closed) {
            try world.ask(Fetch.self, version: 4) {
                $0.topics = [.init("t", Array(repeating: (0, 0), count: 1000))]
            }
        }
        #expect(throws: closed) {
            try world.ask(Metadata.self) {
                $0.topics = (0..<2000).map { .init("t\($0)") }
            }
        }
        #expect(try world.fetch("t", from: 0)?.errorCode == 0)
    }

    /// Every API is asked about by the table, before it begins.
    @Test func `a request of too many short names has no effect`() throws {
        let world = try ApiWorld { $0.memory.maxBytes = 1 << 20 }
        try world.create("t")
        let names = ["t"] + (0..<2000).map { String($0, radix: 36) }
        #expect(throws: closed) {
            try world.ask(DeleteTopics.self, version: 5) { $0.topicNames = names }
        }
        #expect(throws: closed) {
            try world.ask(ConsumerGroupDescribe.self) { $0.groupIds = names }
        }
        #expect(throws: closed) {
            try world.ask(ElectLeaders.self) { request in
                var topic = ElectLeadersRequest.TopicPartitions()
                topic.topic = "t"
                topic.partitions = Array(0..<2000)
                request.topicPartitions = [topic]
            }
        }
        #expect(try world.end("t") == 0)
    }

    @Test func `a request that finds no memory has no effect until it is begun again`() throws {
        let world = try ApiWorld { $0.memory.maxBytes = 1 << 20 }
        func create() throws -> CreateTopicsResponse {
            try world.ask(CreateTopics.self) { request in
                request.topics = (0..<8).map { number in
                    var topic = CreateTopicsRequest.Topics()
                    topic.name = "t\(number)"
                    topic.numPartitions = 1
                    topic.replicationFactor = 1
                    return topic
                }
            }
        }
        #expect(world.broker.memory.beginLarge())
        #expect(throws: ApiWorld.PutOff.self) { try create() }
        world.broker.memory.endLarge()
        let made = try create()
        #expect(made.topics.allSatisfy { $0.errorCode == 0 && $0.configs?.isEmpty == false })
    }

    @Test func `a request that waits forgets what the client calls itself`() throws {
        let world = try ApiWorld()
        try world.create("t")
        let fetch = try world.begin(Fetch.self, version: 11) { request in
            request.maxWaitMs = 1000
            request.minBytes = 1
            request.topics = [.init("t", [(0, 0)])]
        }
        let fetching = try #require(fetch.waiting as? Fetch.Pending)
        #expect(fetching.context.header.clientID == nil)
        let produce = try world.begin(Produce.self, version: 9) { request in
            request.acks = -1
            request.timeoutMs = 1000
            request.topicData = [.init("t", 0, world.batch(["x"]))]
        }
        let producing = try #require(produce.waiting as? Produce.Pending)
        #expect(producing.context.header.clientID == nil)
    }

    @Test func `a resource that is named often is answered once`() throws {
        let world = try ApiWorld()
        try world.create("t")
        let metadata = try world.ask(Metadata.self) { request in
            request.topics = Array(repeating: .init("t"), count: 100)
        }
        #expect(metadata.topics.count == 1)
        let configs = try world.ask(DescribeConfigs.self) { request in
            var resource = DescribeConfigsRequest.Resources()
            resource.resourceType = 2
            resource.resourceName = "t"
            resource.configurationKeys = nil
            request.resources = Array(repeating: resource, count: 100)
        }
        #expect(configs.results.count == 1)
    }
}
