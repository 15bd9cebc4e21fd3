import Bytes
import KafkaMessages
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import KafkaGateway
@testable import GatewayFixtures

/// librdkafka takes the success of a batch for a success of all before it (I-10).
@Suite struct SequencedBatchTests {
    private func send(
        _ world: ApiWorld, _ sequence: Int32, bytes: Int = 1, acks: Int16 = 1
    ) throws -> ErrorCode {
        let batch = world.batch([String(repeating: "x", count: bytes)]) { header in
            header.producerID = ProducerID(rawValue: 7)
            header.producerEpoch = ProducerEpoch(rawValue: 0)
            header.baseSequence = sequence
        }
        return ErrorCode(rawValue: try world.produce(batch, to: "t", acks: acks).errorCode)
    }

    private func expectOrder(_ world: ApiWorld, by code: ErrorCode) throws {
        #expect(try send(world, 1) == code)
        #expect(try send(world, 2) == code)
        for sequence in 0..<3 as Range<Int32> { #expect(try send(world, sequence) == .none) }
    }

    /// Makes broker 2 take part, and creates the topic on these brokers.
    private func create(on brokers: [Int32], in world: ApiWorld) throws -> Int64 {
        let controller = world.broker.controller
        let now = world.context.wallTime
        let endpoint = Endpoint(name: "PLAINTEXT", host: "b", port: 1, securityProtocol: 0)
        let epoch = try controller.register(
            Registration(
                id: 2, incarnation: Uuid(high: 2, low: 2), endpoints: [endpoint], rack: nil,
                directories: []), now: now
        ).value
        _ = try controller.unfence(2, epoch: epoch, now: now)
        let topic = NewTopic(name: "t", assignments: [(partition: 0, brokers: brokers)])
        _ = try controller.createTopics([topic], now: now).value[0].result.get()
        world.settle()
        return epoch
    }

    @Test func `a batch that came before its topic is not overtaken`() throws {
        let world = try ApiWorld()
        #expect(try send(world, 0) == .unknownTopicOrPartition)
        try world.create("t")
        try expectOrder(world, by: .notEnoughReplicas)
    }

    @Test func `a batch that is too large, or has bad acks, is not overtaken`() throws {
        let world = try ApiWorld()
        try world.create("t")
        #expect(try send(world, 0, bytes: 2 << 20) == .messageTooLarge)
        #expect(try send(world, 0, acks: 2) == .invalidRequiredAcks)
        try expectOrder(world, by: .outOfOrderSequenceNumber)
    }

    @Test func `batches behind one that a full disk has refused get the same error`() throws {
        let world = try ApiWorld()
        try world.create("t")
        #expect(try send(world, 0) == .none)
        world.disk.refuse(Refusal(of: [.write], with: .noSpace, suffix: ".log"))
        #expect(try send(world, 1, bytes: 200_000) == .kafkaStorageError)
        world.disk.heal()
        #expect(try send(world, 2) == .kafkaStorageError)
        #expect(try send(world, 3) == .kafkaStorageError)
        // The client has given the first one up.
        #expect(try send(world, 2) == .outOfOrderSequenceNumber)
        #expect(try send(world, 3) == .outOfOrderSequenceNumber)
        for sequence in 1..<4 as Range<Int32> { #expect(try send(world, sequence) == .none) }
    }

    @Test(arguments: [true, false])
    func `a batch that came while another broker led is not overtaken`(cameHere: Bool) throws {
        let world = try ApiWorld()
        let epoch = try create(on: [2, 1], in: world)
        if cameHere { #expect(try send(world, 0) == .notLeaderOrFollower) }
        _ = try world.broker.controller.fence(2, epoch: epoch, now: world.context.wallTime)
        world.settle()
        #expect(try send(world, 1) == .notEnoughReplicas)
        for sequence in 0..<2 as Range<Int32> { #expect(try send(world, sequence) == .none) }
    }

    @Test(arguments: [true, false])
    func `librdkafka sends the batch behind the first gap at a new leader again`(isLibrdkafka: Bool)
        throws
    {
        let world = try ApiWorld()
        _ = try world.ask(ApiVersions.self, version: 3) {
            $0.clientSoftwareName = isLibrdkafka ? "librdkafka" : "other"
            $0.clientSoftwareVersion = "2.3.0"
        }
        let epoch = try create(on: [2, 1], in: world)
        _ = try world.broker.controller.fence(2, epoch: epoch, now: world.context.wallTime)
        world.settle()
        let code: ErrorCode = isLibrdkafka ? .notEnoughReplicas : .outOfOrderSequenceNumber
        #expect(try send(world, 0) == .none)
        #expect(try send(world, 2) == code)
        #expect(try send(world, 3) == code)
        for sequence in 1..<4 as Range<Int32> { #expect(try send(world, sequence) == .none) }
        // A gap that stays is told of.
        #expect(try send(world, 5) == code)
        #expect(try send(world, 5) == .outOfOrderSequenceNumber)
        #expect(try send(world, 6) == .outOfOrderSequenceNumber)
    }

    @Test func `a batch that went to the leader of a deleted topic is not overtaken`() throws {
        let world = try ApiWorld()
        _ = try create(on: [2], in: world)
        let controller = world.broker.controller
        let now = world.context.wallTime
        _ = try controller.deleteTopics([.init(name: "t")], now: now)
        let topic = NewTopic(name: "t", assignments: [(partition: 0, brokers: [1])])
        _ = try controller.createTopics([topic], now: now).value[0].result.get()
        world.settle()
        #expect(try send(world, 8) == .notEnoughReplicas)
        for sequence in 7..<9 as Range<Int32> { #expect(try send(world, sequence) == .none) }
    }
}
