package import Bytes
import KafkaMessages
package import KafkaProtocol

/// When a write counts as done.
package enum Acknowledgement: Int16, Sendable {
    /// At once; the broker does not answer.
    case none = 0
    /// When the leader has the records.
    case leader = 1
    /// When all replicas in sync have the records.
    case all = -1
}

extension KafkaClient {
    /// Sends a batch to the leader of its partition, and repeats it after a retriable error.
    ///
    /// - Returns: the offset of its first record; nil if the broker does not tell.
    package func produce(
        _ batch: borrowing ByteBuffer, topic name: String, partition index: Int32,
        acknowledged: Acknowledgement
    ) throws(ClientError) -> Offset? {
        var request = request(name, [(index, batch.count)], acknowledged)
        return try withLeader(of: index, topic: name) { broker, topic throws(ClientError) in
            request.topicData[0].topicId = topic.id
            // Later versions name the topic by its id alone.
            let newest: Int16 = topic.id.isZero ? 12 : .max
            guard acknowledged != .none else {
                try broker.tell(request, splicing: batch.bytes, atMost: newest)
                return nil
            }
            let response = try broker.ask(request, splicing: batch.bytes, atMost: newest)
            guard let result = response.responses.first?.partitionResponses.first else {
                throw .malformedAnswer(address: broker.address.description, api: .produce)
            }
            return try offset(result, in: PartitionName(name, index))
        }
    }

    /// Sends one batch for each of some partitions that have the same leader, with acks=all.
    ///
    /// `batches` holds the batches back to back, in the order of `parts`. Each partition gets its base offset or error.
    ///
    /// A partition in `readAt` refuses its batch if one of the keys has a record from that offset on. If its leader has not
    /// finished that check, `checked` gets the offset with which to send the batch again.
    package func produce(
        _ batches: borrowing ByteBuffer, topic name: String,
        _ parts: [(partition: Int32, byteCount: Int)], transactionalID: String? = nil,
        readAt: [Int32: Offset] = [:], checked: (Int32, Offset) -> Void = { _, _ in }
    ) throws(ClientError) -> [Int32: Result<Offset?, ClientError>] {
        var request = request(name, parts, .all)
        request.transactionalId = transactionalID
        for (index, part) in parts.enumerated() {
            request.topicData[0].partitionData[index].readAt =
                readAt[part.partition]?.rawValue ?? -1
        }
        // Later versions belong to the protocol in which the leader adds the partition to the transaction (KIP-890).
        let newest: Int16 = transactionalID == nil ? .max : 11
        let response = try withLeader(of: parts[0].partition, topic: name) {
            broker, topic throws(ClientError) in
            request.topicData[0].topicId = topic.id
            return try broker.ask(request, splicing: batches.bytes, atMost: newest)
        }
        var results: [Int32: Result<Offset?, ClientError>] = [:]
        for told in response.responses.flatMap(\.partitionResponses) {
            if told.errorCode == ErrorCode.offsetNotAvailable.rawValue, told.baseOffset >= 0 {
                checked(told.index, Offset(rawValue: told.baseOffset))
            }
            results[told.index] = Result { () throws(ClientError) in
                try offset(told, in: PartitionName(name, told.index))
            }
        }
        return results
    }

    private func request(
        _ topic: String, _ parts: [(partition: Int32, byteCount: Int)],
        _ acknowledged: Acknowledgement
    ) -> ProduceRequest {
        var data: ProduceRequest.TopicData = .init(name: topic)
        data.partitionData = parts.map { part in
            ProduceRequest.TopicData.PartitionData(
                index: part.partition, records: .spliced(byteCount: part.byteCount))
        }
        return ProduceRequest(
            acks: acknowledged.rawValue, timeoutMs: answerTimeoutMs, topicData: [data])
    }

    private func offset(
        _ result: ProduceResponse.Responses.PartitionResponses, in partition: PartitionName
    ) throws(ClientError) -> Offset? {
        let code = ErrorCode(rawValue: result.errorCode)
        // An earlier attempt has stored the batch, but the broker no longer knows its offset.
        if code == .duplicateSequenceNumber { return nil }
        let subject = "partition \(partition.index) of \(partition.topic)"
        if let record = result.recordErrors.first {
            throw .refusedRecord(
                code, number: Int(record.batchIndex), subject: subject,
                message: record.batchIndexErrorMessage ?? result.errorMessage)
        }
        try check(result.errorCode, subject, result.errorMessage)
        return Offset(rawValue: result.baseOffset)
    }

    /// Requests a producer ID, so that a batch that is sent twice is stored once.
    ///
    /// - Returns: nil if the broker has none, or none for this client.
    package func producerID() throws(ClientError) -> (id: ProducerID, epoch: ProducerEpoch)? {
        guard try connection().offers(InitProducerIdRequest.self) else { return nil }
        let request: InitProducerIdRequest = .init(
            transactionalId: nil, transactionTimeoutMs: Int32.max)
        return try retrying { () throws(ClientError) in
            let response = try ask(request)
            // Kafka before 2.8 needs a permission of its own for this.
            let isDenied = response.errorCode == ErrorCode.clusterAuthorizationFailed.rawValue
            if isDenied { return nil }
            try check(response.errorCode, "producer ID", nil)
            return (
                ProducerID(rawValue: response.producerId),
                ProducerEpoch(rawValue: response.producerEpoch)
            )
        }
    }
}
