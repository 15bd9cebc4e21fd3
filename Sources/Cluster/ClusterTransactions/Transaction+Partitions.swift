import ClusterCoordination
import KafkaProtocol
import LogEngine
import Syscalls

extension Transaction {
    /// Adds partitions to the transaction, and begins one if none is open (T-6).
    ///
    /// It serves AddPartitionsToTxn, AddOffsetsToTxn, and Produce requests that add their partition implicitly.
    ///
    /// - Returns: whether the state has changed.
    mutating func add(
        _ added: [TopicPartition], by producer: ProducerIdentity, clientVersion: Int16,
        limit: Int, now: Instant, wallTime: Timestamp
    ) throws(TransactionError) -> Bool {
        try check(producer)
        let isBegun = state == .ongoing
        if isBegun, added.allSatisfy(partitions.contains) { return false }
        let all = isBegun ? partitions.union(added) : Set(added)
        guard all.count <= limit else { throw .tooManyPartitions }
        if !isBegun {
            startTime = wallTime
            beginTime(at: now)
        }
        partitions = all
        state = .ongoing
        updateTime = wallTime
        previousProducerID = producerID
        self.clientVersion = clientVersion
        return true
    }

    /// Whether each of the partitions is in the transaction (KIP-890).
    func verify(
        _ asked: [TopicPartition], by producer: ProducerIdentity
    ) throws(TransactionError) -> [TransactionError?] {
        try check(producer)
        return asked.map { partition in
            state == .ongoing && partitions.contains(partition) ? nil : .abortable
        }
    }

    /// Throws unless the request has the current producer id and epoch (T-4, T-5).
    ///
    /// While a transaction is ending, every producer gets a retriable error, as in Kafka. Its id and epoch are checked
    /// when it retries after the end.
    private func check(_ producer: ProducerIdentity) throws(TransactionError) {
        guard !isEnding else { throw .concurrent }
        guard producer.id == producerID else { throw .invalidMapping }
        guard producer.epoch == epoch, epoch <= .lastGiven else { throw .fenced }
    }
}
