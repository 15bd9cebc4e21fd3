import Bytes
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import GatewayFixtures
@testable import KafkaGateway

@Suite struct WriteConditionTests {
    private let conflict: Int16 = ErrorCode.invalidUpdateVersion.rawValue

    @Test func `a batch is refused if one of its keys has a record from the offset on`() throws {
        let world = try ApiWorld()
        try world.create("t")
        _ = try world.put(["a", "b"])
        #expect(try world.put(["c", "b"], readAt: 1).errorCode == conflict)
        #expect(try world.put(["a"], readAt: 1).baseOffset == 2)
        #expect(try world.put(["a"], readAt: 2).errorCode == conflict)
        #expect(try world.put(["a"], readAt: 3).baseOffset == 3)
        #expect(try world.put(["d"], readAt: 5).errorCode == conflict, "the log has lost records")
        #expect(try world.end("t") == 4)
    }

    @Test func `a batch that the log still holds in this turn counts too`() throws {
        let world = try ApiWorld()
        try world.create("t", configs: ["preallocate": "true"])
        _ = try world.put(["b"])
        let response = try world.ask(Produce.self, version: 12) { request in
            request.acks = 1
            request.topicData = (0..<2).map { _ in .init("t", 0, world.batch(keys: ["a"])) }
            request.topicData[1].partitionData[0].readAt = 1
        }
        #expect(response.responses.map { $0.partitionResponses[0].errorCode } == [0, conflict])
    }

    @Test func `an open transaction counts for all but its own producer`() throws {
        let world = try ApiWorld()
        try world.create("t")
        let (first, second) = (try world.producer("x"), try world.producer("y"))
        #expect(try world.put(["a"], readAt: 0, by: first).errorCode == 0)
        #expect(try world.put(["a"], readAt: 0, by: first, sequence: 1).errorCode == 0)
        #expect(try world.put(["a"], readAt: 0).errorCode == conflict)
        #expect(try world.put(["a"], readAt: 0, by: second).errorCode == conflict)
        #expect(try world.put(["b"], readAt: 0, by: second).errorCode == 0)
    }

    @Test func `the retry of a stored batch gets its offset again`() throws {
        let world = try ApiWorld()
        try world.create("t")
        let producer = try world.producer("x")
        #expect(try world.put(["a"], readAt: 0, by: producer).baseOffset == 0)
        _ = try world.put(["a"])
        let retry = try world.put(["a"], readAt: 0, by: producer)
        #expect(retry.errorCode == 0)
        #expect(retry.baseOffset == 0)
        #expect(try world.end("t") == 2)
    }

    @Test func `a long check goes on where its last request has stopped`() throws {
        let world = try ApiWorld()
        try world.create("t")
        for key in ["b", "c", "d", "a"] {
            _ = try world.put([key], valueBytes: WriteCondition.maxRequestBytes / 3)
        }
        let first = try world.put(["a"], readAt: 0)
        #expect(first.errorCode == ErrorCode.offsetNotAvailable.rawValue)
        #expect(first.baseOffset == 3)
        #expect(try world.put(["a"], readAt: 3).errorCode == conflict)
        #expect(try world.put(["e"], readAt: 3).baseOffset == 4)
    }
}

extension ApiWorld {
    fileprivate func batch(
        keys: [String], by producer: TestProducer? = nil, sequence: Int32 = 0, valueBytes: Int = 1
    ) -> [UInt8] {
        var builder = RecordBatchBuilder()
        for key in keys {
            builder.append(
                timestamp: context.wallTime.rawValue, key: Array(key.utf8),
                value: [UInt8](repeating: 1, count: valueBytes))
        }
        if let producer {
            builder.header.producerID = ProducerID(rawValue: producer.id)
            builder.header.producerEpoch = ProducerEpoch(rawValue: producer.epoch)
            builder.header.baseSequence = sequence
            builder.header.attributes.isTransactional = true
        }
        let batch = builder.finish()
        return batch.bytes.array
    }

    fileprivate func put(
        _ keys: [String], readAt: Int64 = -1, by producer: TestProducer? = nil, sequence: Int32 = 0,
        valueBytes: Int = 1
    ) throws -> ProduceResponse.Responses.PartitionResponses {
        let bytes: [UInt8] = batch(
            keys: keys, by: producer, sequence: sequence, valueBytes: valueBytes)
        return try ask(Produce.self, version: 12) { request in
            request.acks = -1
            request.timeoutMs = 1000
            request.transactionalId = producer?.name
            request.topicData = [.init("t", 0, bytes)]
            request.topicData[0].partitionData[0].readAt = readAt
        }.responses[0].partitionResponses[0]
    }
}
