import ClusterBroker
import KafkaMessages
import KafkaProtocol
import Syscalls
import Telemetry
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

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

    @Test(arguments: [Int16(3), 5])
    func `only a new producer aborts a prepared transaction`(version: Int16) throws {
        #expect(try world.write(["x"], to: "t", by: producer) == 0)
        #expect(try prepare().errorCode == 0)
        let ended = try world.endTransaction(of: producer, commits: false, version: version)
        #expect(ended.errorCode == ErrorCode.invalidTxnState.rawValue)
        let raised = try world.initialize("x", id: producer.id, epoch: producer.epoch)
        #expect(raised.errorCode == ErrorCode.producerFenced.rawValue)
        #expect(try world.describe("x").preparedTimeMs == world.context.wallTime.rawValue)
        _ = try world.producer("x")
        #expect(try world.describe("x").preparedTimeMs == -1)
        let late = try world.endTransaction(of: producer, commits: true)
        #expect(late.errorCode == ErrorCode.producerFenced.rawValue)
    }

    @Test func `a commit of the older protocol can be repeated, and ends the epoch`() throws {
        #expect(try world.add([0], of: "t", to: producer) == [0])
        #expect(try prepare().errorCode == 0)
        for version: Int16 in [3, 3, 5] {
            let ended = try world.endTransaction(of: producer, commits: true, version: version)
            #expect(ended.errorCode == 0)
            world.end()
        }
        #expect(try world.add([0], of: "t", to: producer) == [ErrorCode.producerFenced.rawValue])
    }

    @Test func `only the producer's own open transaction is prepared`() throws {
        #expect(try prepare().errorCode == ErrorCode.invalidTxnState.rawValue)
        #expect(try world.write(["x"], to: "t", by: world.producer("x")) == 0)
        #expect(try prepare().errorCode == ErrorCode.producerFenced.rawValue)
    }
}
