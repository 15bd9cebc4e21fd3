import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct AwaitedMarkersTests {
    private let world: ApiWorld
    private let producer: TestProducer

    /// A transaction is decided, and nobody has written a marker yet.
    init() throws {
        world = try ApiWorld()
        try world.create("t")
        producer = try world.producer("x")
        #expect(try world.add([0], of: "t", to: producer) == [0])
        #expect(try world.endTransaction(of: producer, commits: true, version: 3).errorCode == 0)
    }

    @Test func `partitions are added as soon as the markers are written`() throws {
        let held = try world.begin(AddPartitionsToTxn.self, version: 3) { request in
            request.v3AndBelowTransactionalId = producer.name
            request.v3AndBelowProducerId = producer.id
            request.v3AndBelowProducerEpoch = producer.epoch
            var topic = AddPartitionsToTxnRequest.V3AndBelowTopics()
            topic.name = "t"
            topic.partitions = [0]
            request.v3AndBelowTopics = [topic]
        }
        #expect(held.answer == nil)
        world.end()
        try world.proceed(held)
        world.settle()
        try world.proceed(held)
        let results = held.answer?.resultsByTopicV3AndBelow.flatMap(\.resultsByPartition)
        #expect(results?.map(\.partitionErrorCode) == [0])
        #expect(try world.describe("x").transactionState == "Ongoing")
    }

    @Test func `a client is told to come again if the markers take long`() throws {
        let held = try world.begin(AddOffsetsToTxn.self, version: 3) { request in
            request.transactionalId = producer.name
            request.producerId = producer.id
            request.producerEpoch = producer.epoch
            request.groupId = "g"
        }
        world.pass(milliseconds: 99)
        try world.proceed(held)
        #expect(held.answer == nil)
        world.pass(milliseconds: 1)
        try world.proceed(held)
        #expect(held.answer?.errorCode == ErrorCode.concurrentTransactions.rawValue)
    }
}
