import ClusterTransactions
package import KafkaMessages
package import KafkaProtocol
import LogEngine
import Syscalls

/// DescribeTransactions (key 65): the state of transactional ids (T-19, KIP-664).
package enum DescribeTransactions: Api {
    package static let key = ApiKey.describeTransactions
    package static let versions: ClosedRange<Int16> = 0...0

    typealias Row = DescribeTransactionsResponse.TransactionStates

    package static func begin(
        _ request: DescribeTransactionsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        var response = DescribeTransactionsResponse()
        response.transactionStates = mentionedOnce(request.transactionalIds).map { id in
            do throws(TransactionError) {
                return row(id, try context.transactions(of: id).describe(id))
            } catch {
                return Row(errorCode: error.code.rawValue, transactionalId: id)
            }
        }
        return .reply(context.reply(response))
    }

    private static func row(_ id: String, _ transaction: Transaction) -> Row {
        var row: Row = .init(
            transactionalId: id, transactionState: transaction.state.name,
            transactionTimeoutMs: transaction.timeoutMs,
            transactionStartTimeMs: transaction.startTime?.rawValue ?? -1,
            producerId: transaction.producerID.rawValue, producerEpoch: transaction.epoch.rawValue,
            preparedTimeMs: transaction.preparedTime?.rawValue ?? -1)
        for partition in transaction.partitions.sorted() {
            if row.topics.last?.topic != partition.topic {
                row.topics.append(.init())
                row.topics[row.topics.count - 1].topic = partition.topic
            }
            row.topics[row.topics.count - 1].partitions.append(partition.partition.rawValue)
        }
        return row
    }
}
