package import KafkaMessages
package import KafkaProtocol

/// What a partition's leader knows of a producer (DescribeProducers, KIP-664).
package struct ActiveProducer: Equatable, Sendable {
    package let topic: String
    package let partition: Int32
    package let id: ProducerID
    package let epoch: Int32
    /// -1 where it has written nothing in this epoch.
    package let lastSequence: Int32
    /// The timestamp of its last record, in milliseconds since 1970.
    package let lastTimestampMs: Int64
    /// The epoch of the coordinator that wrote its last transaction marker; -1 if there is no marker yet.
    package let coordinatorEpoch: Int32
    /// The first offset of its open transaction in this partition; nil if it has none.
    package let transactionStart: Offset?
}

extension KafkaClient {
    /// The producers that the leader of a partition remembers, by their ids.
    package func producers(
        topic name: String, partition index: Int32
    ) throws(ClientError) -> [ActiveProducer] {
        let request = DescribeProducersRequest([PartitionName(name, index)])
        return try withLeader(of: index, topic: name) { broker, _ throws(ClientError) in
            guard let told = try broker.ask(request).topics.first?.partitions.first else {
                throw .malformedAnswer(
                    address: broker.address.description, api: .describeProducers)
            }
            try check(told.errorCode, "partition \(index) of \(name)", told.errorMessage)
            return told.activeProducers.map { ActiveProducer($0, name, index) }
                .sorted { $0.id.rawValue < $1.id.rawValue }
        }
    }

    /// The producers with an open transaction in partitions of one leader, without the partitions that it refuses.
    package func openTransactions(
        in partitions: [PartitionName], at broker: Int32
    ) throws(ClientError) -> [ActiveProducer] {
        let request = DescribeProducersRequest(partitions)
        var open: [ActiveProducer] = []
        for topic in try ask(request, of: .broker(broker)).topics {
            for partition in topic.partitions {
                if partition.errorCode != ErrorCode.topicAuthorizationFailed.rawValue {
                    try check(partition.errorCode, "topic \(topic.name)", partition.errorMessage)
                }
                for told in partition.activeProducers where told.currentTxnStartOffset >= 0 {
                    open.append(ActiveProducer(told, topic.name, partition.partitionIndex))
                }
            }
        }
        return open
    }

    /// Aborts a producer's open transaction in one partition, by sending an abort marker directly to the leader.
    ///
    /// It is for transactions that no coordinator will end. The marker is on the disk on return.
    package func abort(_ producer: ActiveProducer) throws(ClientError) {
        let topic: WriteTxnMarkersRequest.Markers.Topics = .init(
            name: producer.topic, partitionIndexes: [producer.partition])
        let marker: WriteTxnMarkersRequest.Markers = .init(
            producerId: producer.id.rawValue, producerEpoch: Int16(clamping: producer.epoch),
            transactionResult: false, topics: [topic],
            coordinatorEpoch: max(producer.coordinatorEpoch, 0))
        let request: WriteTxnMarkersRequest = .init(markers: [marker])
        let subject = "partition \(producer.partition) of \(producer.topic)"
        try withLeader(
            of: producer.partition, topic: producer.topic
        ) { broker, _ throws(ClientError) in
            let answer = try broker.ask(request).markers.first?.topics.first?.partitions.first
            guard let answer else {
                throw .malformedAnswer(address: broker.address.description, api: .writeTxnMarkers)
            }
            try check(answer.errorCode, subject, nil)
        }
    }
}

extension DescribeProducersRequest {
    /// Asks about these partitions.
    package init(_ partitions: [PartitionName]) {
        self.init()
        topics = partitions.byTopic().map { group in
            Topics(name: group.topic, partitionIndexes: group.partitions)
        }
    }
}

extension ActiveProducer {
    fileprivate init(
        _ told: DescribeProducersResponse.Topics.Partitions.ActiveProducers, _ topic: String,
        _ partition: Int32
    ) {
        self.topic = topic
        self.partition = partition
        id = ProducerID(rawValue: told.producerId)
        epoch = told.producerEpoch
        lastSequence = told.lastSequence
        lastTimestampMs = told.lastTimestamp
        coordinatorEpoch = told.coordinatorEpoch
        transactionStart =
            told.currentTxnStartOffset < 0 ? nil : Offset(rawValue: told.currentTxnStartOffset)
    }
}
