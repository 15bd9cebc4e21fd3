import ClusterCoordination
import ClusterMetadata
import ClusterTransactions
import KafkaMessages
import KafkaProtocol

/// PrepareTxn (key 10071, Strom's own): the first phase of a two-phase commit.
///
/// A prepared transaction has no timeout. Whoever knows its producer and its epoch can commit it with EndTxn, also
/// after the producer is gone. Only an InitProducerId without a producer id aborts it.
enum PrepareTxn: Api {
    static let key: ApiKey = .prepareTxn
    static let versions: ClosedRange<Int16> = 0...0

    static func begin(
        _ request: PrepareTxnRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        // A coordinator of Apache Kafka would abort the transaction after its timeout.
        guard context.image.usesOwnRecords else {
            return .reply(context.reply(PrepareTxnResponse(.unsupportedVersion)))
        }
        do throws(TransactionError) {
            let transactions = try context.transactions(of: request.transactionalId)
            let producer: ProducerIdentity = ProducerIdentity(
                id: ProducerID(rawValue: request.producerId),
                epoch: ProducerEpoch(rawValue: request.producerEpoch))
            let prepared = try transactions.prepare(
                request.transactionalId, of: producer, now: context.loop.wallTime)
            return AwaitedRecords.outcome(
                PrepareTxnResponse(), after: prepared.goal, in: transactions,
                late: PrepareTxnResponse(.coordinatorNotAvailable), context)
        } catch {
            return .reply(context.reply(PrepareTxnResponse(error.code(knowsFencing: true))))
        }
    }
}
