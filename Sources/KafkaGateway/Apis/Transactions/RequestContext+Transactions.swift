import ClusterBroker
import ClusterCoordination
import ClusterGroups
import ClusterMetadata
import ClusterTransactions
import Configuration
import Encoding
import KafkaProtocol
import LogEngine

extension LoopContext {
    /// Returns the partition of `__transaction_state` that holds an id; throws unless this broker coordinates it.
    func transactions(of id: String) throws(TransactionError) -> TransactionsPartition {
        guard !id.isEmpty else { throw .invalidRequest }
        guard stance != .isWithdrawn else { throw .notCoordinator }
        return try broker.transactions.partition(of: id, in: image)
    }
}

extension RequestContext {
    /// Returns the partition of `__transaction_state` that holds an id; throws if it is empty (T-3) or
    /// not coordinated here.
    func transactions(of id: String) throws(TransactionError) -> TransactionsPartition {
        try loop.transactions(of: id)
    }

    /// Logs that a producer has tried to abort its prepared transaction, since the response has no room for a reason.
    func warnOfRefusedAbort(of id: String, by producerID: Int64) {
        loop.warnings.warn(
            about: "abort by \(producerID)", now: loop.now,
            "a producer cannot abort its prepared transaction",
            [
                "id": id,
                "advice":
                    "It stays open until POST /api/v1/transactions/ID/commit commits it, or until "
                    + "`\(commandLine("txn abort", id))` or a new producer with its id aborts it.",
            ])
    }

    /// Gives a new producer id; nil where none is at hand yet.
    func nextProducerID() -> ProducerID? {
        broker.producerIDs.nextProducerID(now: loop.wallTime)
    }

    /// The partition of `__consumer_offsets` in which a group's offsets are kept (T-16).
    ///
    /// If that topic does not exist yet, the number of its partitions is taken from the settings.
    func offsetsPartition(of groupID: String) -> TopicPartition {
        let made = image.topics[TopicName.consumerOffsets]?.partitions.count
        let count = made ?? loop.configuration.offsets.partitionCount
        return TopicPartition(
            topic: TopicName.consumerOffsets,
            partition: PartitionIndex(
                rawValue: GroupCoordinator.partition(of: groupID, count: Int32(count))))
    }
}

extension ProducerIdentity {
    /// As the wire has it.
    init(_ id: Int64, _ epoch: Int16) {
        self.init(id: ProducerID(rawValue: id), epoch: ProducerEpoch(rawValue: epoch))
    }
}
