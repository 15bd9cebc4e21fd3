import enum ClusterMetadata.TopicName
import KafkaClient
import KafkaProtocol

/// What an abort discards is at most the records from the transaction's first offset to the end of each partition.
extension LossSurvey {
    /// `isWhole` is false if the description may leave out topics that are hidden from the caller.
    func loss(
        of transaction: TransactionDescription, _ ranges: [PartitionName: Range<Int64>],
        isWhole: Bool
    )
        -> Loss
    {
        let counts: [Int64?] = transaction.recordPartitions.map { partition in
            guard let end = ranges[partition]?.upperBound,
                let producers = try? client.producers(
                    topic: partition.topic, partition: partition.index)
            else { return nil }
            return producers.first { $0.id == transaction.producerID }?.openCount(before: end) ?? 0
        }
        let isPrepared: Bool = transaction.preparedTimeMs != nil
        return Loss(
            .transaction(isPrepared: isPrepared, inOnePartition: false), of: transaction.id,
            count: isWhole ? counts.total : nil, isSideEffect: isPrepared)
    }

    func loss(of producer: ActiveProducer, _ ranges: [PartitionName: Range<Int64>]) -> Loss {
        let partition: PartitionName = PartitionName(producer.topic, producer.partition)
        // A transaction may hang because its coordinator is gone.
        let isPrepared: Bool? = try? client.preparedTransaction(of: producer) != nil
        return Loss(
            .transaction(isPrepared: isPrepared, inOnePartition: true), of: "\(partition)",
            count: ranges[partition].map { producer.openCount(before: $0.upperBound) },
            isSideEffect: isPrepared != false)
    }
}

extension TransactionDescription {
    /// Its partitions, without those that get the offsets of its groups.
    var recordPartitions: [PartitionName] {
        partitions.filter { !TopicName.isInternal($0.topic) }.flatMap { each in
            each.partitions.map { PartitionName(each.topic, $0) }
        }
    }
}

extension ActiveProducer {
    fileprivate func openCount(before end: Int64) -> Int64 {
        max(0, end - (transactionStart?.rawValue ?? end))
    }
}
