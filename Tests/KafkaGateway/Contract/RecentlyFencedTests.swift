import KafkaMessages
import Testing

@testable import ClusterBroker
@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct RecentlyFencedTests {
    private let world: FailoverWorld

    init() throws {
        world = try FailoverWorld()
        try world.fence()
    }

    private func brokers(_ held: ApiWorld.Held<MetadataResponse>) -> [Int32]? {
        held.answer?.brokers.map(\.nodeId)
    }

    @Test func `librdkafka finds a fenced broker in the list for two seconds`() throws {
        world.api.pass(milliseconds: 1999)
        let answer = try #require(try world.ask().answer)
        #expect(answer.brokers.map(\.nodeId) == [1, 2])
        #expect(answer.controllerId == 1)
        #expect(answer.topics[0].partitions[0].leaderId == 1)
        #expect(answer.topics[0].partitions[0].offlineReplicas == [2])
        world.api.pass(milliseconds: 1)
        #expect(brokers(try world.ask()) == [1])
    }

    @Test func `a broker that stops takes no broker from librdkafka`() throws {
        world.api.pass(milliseconds: 60_000)
        world.api.broker.core.hasJoined = false
        #expect(brokers(try world.ask(["here"])) == [1, 2])
        #expect(brokers(try world.ask([])) == [1])
        #expect(brokers(try world.ask(as: FailoverWorld.java)) == [1])
    }

    @Test func `other clients and other requests do not find it`() throws {
        #expect(brokers(try world.ask(as: FailoverWorld.java)) == [1])
        #expect(brokers(try world.ask(version: 11)) == [1])
        for topics in [nil, [], ["here"]] as [[String]?] {
            #expect(brokers(try world.ask(topics)) == [1])
        }
        #expect(try world.api.ask(DescribeCluster.self).brokers.map(\.brokerId) == [1])
    }
}
