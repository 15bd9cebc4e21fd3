import EventLoop
import KafkaMessages
import KafkaProtocol
import LogEngine
import Testing

@testable import ClusterBroker
@testable import ClusterCoordination
@testable import ClusterPeers
@testable import ClusterTransactions
@testable import ClusterFixtures

@Suite struct TransactionVerifierTests {
    private static let producer = ProducerIdentity(
        id: ProducerID(rawValue: 7), epoch: ProducerEpoch(rawValue: 1))

    /// Makes broker 2 add two partitions of `t`.
    private func add(_ world: TransactedWorld) throws -> [TransactionError?] {
        let answers = try Mailbox<[TransactionError?]>()
        world.broker.broker.verifier.ask(
            2, toAdd: [TransactedWorld.place(0), TransactedWorld.place(1)], to: "x",
            by: Self.producer, verifyOnly: false, answers.post)
        try answers.wait()
        return answers.drain()[0]
    }

    @Test(
        arguments: [
            (ErrorCode.none, nil), (.concurrentTransactions, .concurrent),
            (.producerFenced, .fenced), (.transactionAbortable, .abortable),
            // These may pass.
            (.notCoordinator, .loading), (.unknownTopicOrPartition, .loading),
        ] as [(ErrorCode, TransactionError?)])
    func `a coordinator on another broker answers for each partition`(
        code: ErrorCode, meaning: TransactionError?
    ) throws {
        let peer = try ScriptedPeer { connection in
            try connection.offer((AddPartitionsToTxnRequest.apiKey, 0...5))
            while true { try connection.answer(connection.next(), Self.answer([.none, code])) }
        }
        defer { peer.stop() }
        let world = try TransactedWorld(hasNetwork: true)
        defer { world.broker.broker.core.member.peers.stop() }
        try world.meet(2, at: peer.address)
        #expect(try add(world) == [nil, meaning])
    }

    @Test func `without an answer the client is to try again`() throws {
        let world = try TransactedWorld(hasNetwork: true)
        defer { world.broker.broker.core.member.peers.stop() }
        #expect(try add(world) == [.loading, .loading], "there is no such broker")
        try world.meet(2, at: ScriptedPeer.nobody())
        #expect(try add(world) == [.loading, .loading])
    }

    private static func answer(_ codes: [ErrorCode]) -> AddPartitionsToTxnResponse {
        typealias Result = AddPartitionsToTxnResponse.ResultsByTransaction
        var topic = Result.TopicResults()
        topic.name = "t"
        topic.resultsByPartition = codes.enumerated().map { index, code in
            var partition = Result.TopicResults.ResultsByPartition()
            partition.partitionIndex = Int32(index)
            partition.partitionErrorCode = code.rawValue
            return partition
        }
        var result = Result()
        result.transactionalId = "x"
        result.topicResults = [topic]
        var response = AddPartitionsToTxnResponse()
        response.resultsByTransaction = [result]
        return response
    }
}
