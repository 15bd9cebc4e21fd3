package import KafkaClient
package import KafkaProtocol
import Syscalls

extension KafkaClient {
    /// Aborts the transaction of an ID; without an open one its producer is left alone.
    ///
    /// `confirm` sees the open transaction first, and prevents the abort by throwing.
    ///
    /// - Returns: `ongoing` if it was open, `prepareAbort` if it was being aborted, and otherwise nil.
    package func abortTransaction(
        of id: String, confirm: (TransactionDescription) throws -> Void = { _ in }
    ) throws -> TransactionState? {
        let transaction: TransactionDescription = try describeTransaction(id)
        switch transaction.state {
        case TransactionState.ongoing.name:
            try confirm(transaction)
            try fence(transactionalID: id)
            return .ongoing
        case TransactionState.prepareCommit.name:
            throw Failure("the transaction of \(id) is already being committed")
        case TransactionState.prepareAbort.name: return .prepareAbort
        default: return nil
        }
    }

    /// Aborts the transaction that begins at an offset, in that partition alone, and returns its producer.
    ///
    /// `confirm` sees the producer first, and prevents the abort by throwing.
    package func abortTransaction(
        at start: Int64, of partition: PartitionName,
        confirm: (ActiveProducer) throws -> Void = { _ in }
    ) throws -> ActiveProducer {
        let producer: ActiveProducer = try producer(withTransactionAt: start, of: partition)
        try confirm(producer)
        try abort(producer)
        return producer
    }

    /// The producer whose open transaction begins at an offset.
    package func producer(withTransactionAt start: Int64, of partition: PartitionName) throws
        -> ActiveProducer
    {
        let known = try producers(topic: partition.topic, partition: partition.index)
        guard let producer = known.first(where: { $0.transactionStart?.rawValue == start }) else {
            throw Failure(
                "no open transaction starts at offset \(start) of \(partition)",
                advice: "`strom txn producers \(partition)` shows open transactions.")
        }
        return producer
    }

    /// The prepared transaction that a producer has open in its partition, if there is one.
    ///
    /// It throws if the coordinators cannot tell, or may not tell this client.
    package func preparedTransaction(of producer: ActiveProducer) throws -> TransactionDescription?
    {
        var filter: TransactionFilter = TransactionFilter()
        filter.producerIDs = [producer.id]
        let listings: [TransactionListing] = try transactions(filter)
        if listings.isEmpty {
            try requireCoordinators(or: "nobody knows whether the transaction is prepared")
            try requireDescribe(
                ofTransactions: "the transactional IDs that may own the transaction")
        }
        guard let listed = listings.first(where: { $0.preparedTimeMs != nil }) else { return nil }
        let transaction: TransactionDescription = try describeTransaction(listed.id)
        let isThere: Bool = transaction.partitions.contains {
            $0.topic == producer.topic && $0.partitions.contains(producer.partition)
        }
        return isThere ? transaction : nil
    }
}
