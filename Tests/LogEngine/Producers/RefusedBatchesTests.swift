import Bytes
import KafkaProtocol
import Syscalls
import Testing

@testable import LogEngine
@testable import LogFixtures

@Suite struct RefusedBatchesTests {
    /// A broker whose log knows no producer.
    private final class Broker {
        var refused = RefusedBatches(producerExpirationMs: 86_400_000)
        var now = Instant(nanoseconds: 0)
        var topic: Uuid? = Uuid(high: 1, low: 1)
        var hadOtherLeader = false

        private func batch(
            _ producer: Int64, _ epoch: Int16, _ sequence: Int32
        ) throws -> (RecordBatchHeader, RefusedBatches.Stream) {
            let bytes = TestBatch(1, producer: producer, epoch: epoch, sequence: sequence).bytes
            let parsed = unsafe RecordBatchHeader(bytes.span.bytes)
            let header = try #require(parsed)
            return (header, .init(of: header, topicName: "t", topicID: .zero, partition: 0))
        }

        @discardableResult
        func refuse(_ sequence: Int32, of producer: Int64 = 5) throws -> ErrorCode {
            let (header, stream) = try batch(producer, 0, sequence)
            return refused.note(header, in: stream, topic: topic, now: now)
        }

        func send(
            _ sequence: Int32, of producer: Int64 = 5, epoch: Int16 = 0
        ) throws -> RefusedBatches.Verdict {
            let (header, stream) = try batch(producer, epoch, sequence)
            let verdict = refused.judge(
                header, in: stream, topic: topic, hadOtherLeader: hadOtherLeader, now: now)
            if verdict != .admitted {
                refused.note(
                    header, in: stream, topic: topic, wasDoubted: verdict == .sendAgain, now: now)
            }
            return verdict
        }
    }

    @Test(arguments: [0, 7, Int32.max - 1, Int32.max])
    func `I-10: the batches behind a refused one are out of order until it comes again`(
        first: Int32
    ) throws {
        let broker = Broker()
        for _ in 0..<2 {
            try broker.refuse(first)
            #expect(try broker.send((first &+ 1) & .max) == .outOfOrder)
            #expect(try broker.send((first &+ 2) & .max) == .outOfOrder)
        }
        #expect(try broker.send(3, of: 6) == .admitted)
        #expect(try broker.send(0, epoch: 1) == .admitted)
        #expect(try broker.send(first) == .admitted)
    }

    @Test func `after another leader a producer goes on with the batch that it sends again`() throws
    {
        let broker = Broker()
        broker.hadOtherLeader = true
        #expect(try broker.send(0, of: 6) == .admitted)
        #expect(try broker.send(41) == .sendAgain)
        #expect(try broker.send(42) == .sendAgain)
        #expect(try broker.send(41) == .admitted)
    }

    /// Another broker may have taken the refused batch, and the producer was forgotten since.
    @Test(arguments: 0..<3)
    func `a refusal that may be settled costs one more attempt, and no more`(how: Int) throws {
        let broker = Broker()
        try broker.refuse(5)
        if how == 0 { broker.now = broker.now.advanced(byMilliseconds: 60_000) }
        if how == 1 { broker.topic = Uuid(high: 2, low: 2) }
        let next: Int32 = how == 2 ? 100 : 6
        #expect(try broker.send(next) == .sendAgain)
        #expect(try broker.send(next) == .admitted)
    }

    @Test func `a refusal for which there was no room still holds`() throws {
        let broker = Broker()
        for producer in 0..<Int64(RefusedBatches.limit) { try broker.refuse(0, of: 100 + producer) }
        #expect(try broker.refuse(0) == .notEnoughReplicas)
        #expect(try broker.send(1) == .sendAgain)
        #expect(try broker.send(9, of: 6) == .sendAgain)
        broker.now = broker.now.advanced(byMilliseconds: 60_000)
        #expect(try broker.send(9, of: 6) == .sendAgain)
        #expect(try broker.send(9, of: 6) == .admitted)
    }
}
