import ClusterCoordination
package import KafkaProtocol
import LogEngine
package import Syscalls

/// A transactional id in a list.
package struct TransactionListing: Sendable {
    package let id: String
    package let producerID: ProducerID
    package let state: Transaction.State
    package var preparedTime: Timestamp?
}

extension TransactionsPartition {
    /// A transaction as it is (DescribeTransactions).
    package func describe(_ id: String) throws(TransactionError) -> Transaction {
        guard !id.isEmpty else { throw .invalidRequest }
        return try state.withLock { state throws(TransactionError) in
            try state.checkService()
            guard let known = state.known[id] else { throw .notFound }
            return known.transaction
        }
    }

    func listEnding() throws(TransactionError) -> [TransactionListing] {
        try state.withLock { state throws(TransactionError) in
            try state.checkService()
            return state.ending.map { id, ending in
                TransactionListing(
                    id: id, producerID: ending.producer.id,
                    state: ending.marker.isCommit ? .prepareCommit : .prepareAbort)
            }
        }
    }

    /// The transactions that are open, or whose markers are being written.
    package func listUnfinished() throws(TransactionError) -> [TransactionListing] {
        try list { $1.state == .ongoing || $1.isEnding }
    }

    /// The transactional ids of this partition that are wanted (ListTransactions).
    ///
    /// `isWanted` runs without the lock, on a snapshot of the transactions.
    package func list(
        where isWanted: (String, Transaction) -> Bool
    ) throws(TransactionError) -> [TransactionListing] {
        let known = try state.withLock { state throws(TransactionError) in
            try state.checkService()
            return state.known
        }
        return known.compactMap { id, known in
            let transaction = known.transaction
            guard isWanted(id, transaction) else { return nil }
            return TransactionListing(
                id: id, producerID: transaction.producerID, state: transaction.state,
                preparedTime: transaction.preparedTime)
        }
    }
}
