import KafkaMessages
import KafkaProtocol
import LogEngine
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct UnopenedLogsTests {
    /// Creates a topic anew, and begins a Produce before the old log's new name is durable.
    private func beginWrite(in world: ApiWorld) throws -> ApiWorld.Held<ProduceResponse> {
        try world.create("t")
        _ = try world.produce(world.batch(["old"]), to: "t")
        let controller = world.broker.controller
        let now = world.context.wallTime
        _ = try controller.deleteTopics([.init(name: "t")], now: now)
        let topic = NewTopic(name: "t", assignments: [(partition: 0, brokers: [1])])
        _ = try controller.createTopics([topic], now: now).value[0].result.get()
        while !world.broker.hasWaitingLogs {
            try #require(world.broker.syncs.runRound())
        }
        world.readEvents()
        let records = world.batch(["new"])
        let held = try world.begin(Produce.self, version: 12) { request in
            request.acks = 1
            request.topicData = [.init("t", 0, records)]
        }
        try world.proceed(held)
        #expect(held.answer == nil)
        #expect(held.waiting?.allowsPipelining == false)
        return held
    }

    @Test func `the first write to a topic that is created again waits for its log`() throws {
        let world = try ApiWorld()
        let held = try beginWrite(in: world)
        world.settle()
        try world.proceed(held)
        let answer = try #require(held.answer).responses[0].partitionResponses[0]
        #expect(answer.errorCode == 0)
        #expect(answer.baseOffset == 0)
        #expect(!world.broker.hasWaitingLogs)
    }

    @Test func `it is refused if the disk does not answer in time`() throws {
        let world = try ApiWorld()
        let held = try beginWrite(in: world)
        world.context.now = try #require(held.waiting).deadline
        try world.proceed(held)
        let answer = try #require(held.answer).responses[0].partitionResponses[0]
        #expect(answer.errorCode == ErrorCode.kafkaStorageError.rawValue)
    }
}
