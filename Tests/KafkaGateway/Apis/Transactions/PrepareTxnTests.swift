import ClusterBroker
import KafkaMessages
import KafkaProtocol
import Telemetry
import Testing

@testable import KafkaGateway

@Suite struct PrepareTxnTests {
    private let world: ApiWorld
    private var producer: TestProducer

    init() throws {
        world = try ApiWorld()
        try world.create("t")
        producer = try world.producer("x")
    }

    private func prepare() throws -> PrepareTxnResponse {
        try world.ask(PrepareTxn.self) {
            $0.transactionalId = "x"
            $0.producerId = producer.id
            $0.producerEpoch = producer.epoch
        }
    }

    /// Returns the ids of the forgotten transactions afterwards.
    private func pass(minutes: Int) -> [String] {
        for _ in 0..<minutes * 60 {
            world.pass(milliseconds: 1000)
            world.settle()
        }
        world.end()
        return world.broker.alerts.all(of: .forgottenTransaction).map(\.subject)
    }

    @Test func `a prepared transaction raises an alert and does not time out`() throws {
        #expect(try world.write(["x"], to: "t", by: producer) == 0)
        #expect(try prepare().errorCode == 0)
        #expect(pass(minutes: 14) == [])
        #expect(pass(minutes: 2) == ["x"])
        #expect(try world.endTransaction(of: producer, commits: true, version: 5).errorCode == 0)
        #expect(pass(minutes: 1) == [])
        #expect(try world.describe("x").transactionState == "CompleteCommit")
    }

    @Test mutating func `the next transaction of the id has its timeout again`() throws {
        #expect(try world.write(["x"], to: "t", by: producer) == 0)
        #expect(try prepare().errorCode == 0)
        producer.epoch = try world.endTransaction(of: producer, commits: true, version: 5)
            .producerEpoch
        world.end()
        #expect(try world.write(["y"], to: "t", by: producer) == 0)
        #expect(pass(minutes: 2) == [])
        #expect(try world.describe("x").transactionState == "CompleteAbort")
    }

    @Test func `only the producer's own open transaction is prepared`() throws {
        #expect(try prepare().errorCode == ErrorCode.invalidTxnState.rawValue)
        #expect(try world.write(["x"], to: "t", by: world.producer("x")) == 0)
        #expect(try prepare().errorCode == ErrorCode.producerFenced.rawValue)
    }
}
