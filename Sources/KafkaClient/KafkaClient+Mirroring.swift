package import Bytes
package import KafkaMessages
package import KafkaProtocol

extension KafkaClient {
    /// Has a broker of Strom copy partitions of another cluster, and returns how far it is.
    ///
    /// It asks once, so that a broker that is down does not hold up the requests to the others.
    package func mirror(
        _ order: DescribeProducersRequest.Mirror, at broker: Int32
    ) throws(ClientError) -> DescribeProducersResponse.Mirror {
        var request = DescribeProducersRequest()
        request.mirror = order
        return try using(.broker(broker)) { connection throws(ClientError) in
            let report = try connection.ask(request).mirror
            try check(report.errorCode, "the mirror at broker \(broker)", nil)
            guard report.id == order.id else {
                throw .notSupported(
                    address: connection.address.description, api: .describeProducers)
            }
            return report
        }
    }

    /// Fetches the stored batches of several partitions from their leader, once and without waiting for records.
    package func fetchBatches(
        _ positions: [FetchedBatches.Position], maxBytes: Int, at broker: Int32
    ) throws(ClientError) -> FetchedBatches {
        var request = FetchRequest()
        request.maxBytes = Int32(maxBytes)
        for position in positions {
            if request.topics.last?.topic != position.partition.topic {
                var topic = FetchRequest.Topics()
                (topic.topic, topic.topicId) = (position.partition.topic, position.topicID)
                request.topics.append(topic)
            }
            var partition = FetchRequest.Topics.Partitions()
            partition.partition = position.partition.index
            partition.fetchOffset = position.offset.rawValue
            partition.partitionMaxBytes = Int32(maxBytes / min(positions.count, 4))
            request.topics[request.topics.count - 1].partitions.append(partition)
        }
        // Without the ids of the topics, versions that name them by ids are of no use.
        let newest: Int16 = positions.contains(where: \.topicID.isZero) ? 12 : .max
        return try using(.broker(broker)) { connection throws(ClientError) in
            let answer = try connection.askKeepingFrame(request, atMost: newest)
            try check(answer.response.errorCode, "broker \(broker)", nil)
            return FetchedBatches(answer, to: request)
        }
    }
}

/// What one fetch has returned for several partitions.
package struct FetchedBatches: ~Copyable {
    package var frame: ByteBuffer
    package let parts: [PartitionName: Part]
    /// Whether no partition has a batch.
    package let isEmpty: Bool

    /// From where on a partition is fetched.
    package struct Position: Sendable {
        package let partition: PartitionName
        /// Zero if the cluster has no topic ids.
        package let topicID: Uuid
        package let offset: Offset

        package init(_ partition: PartitionName, topicID: Uuid, offset: Offset) {
            self.partition = partition
            self.topicID = topicID
            self.offset = offset
        }
    }

    /// The answer for one partition.
    package struct Part: Sendable {
        package let code: ErrorCode
        /// The place of the whole batches in ``frame``.
        package let batches: Range<Int>
        /// The offset of the first record of the partition.
        package let start: Offset
        /// The offset after the last record that consumers see.
        package let end: Offset
    }

    fileprivate init(
        _ answer: consuming BrokerConnection.Answer<FetchResponse>, to request: FetchRequest
    ) {
        let names = Dictionary(request.topics.map { ($0.topicId, $0.topic) }) { $1 }
        var parts: [PartitionName: Part] = [:]
        for topic in answer.response.responses {
            let name = topic.topicId.isZero ? topic.topic : names[topic.topicId] ?? ""
            for partition in topic.partitions {
                parts[PartitionName(name, partition.partitionIndex)] = Part(
                    partition, in: answer.frame.bytes)
            }
        }
        self.parts = parts
        isEmpty = parts.values.allSatisfy(\.batches.isEmpty)
        frame = answer.intoFrame()
    }
}

extension FetchedBatches.Part {
    /// Leaves out a last batch that the limit of bytes has cut off.
    fileprivate init(_ partition: FetchResponse.Responses.Partitions, in frame: RawSpan) {
        var (code, range) = (ErrorCode(rawValue: partition.errorCode), 0..<0)
        if case .inFrame(let records) = partition.records { range = records }
        let bytes = frame.extracting(range)
        var size = 0
        while let header = RecordBatchHeader(bytes, at: size), header.magic == 2,
            header.byteCount >= RecordBatchHeader.byteCount,
            header.byteCount <= bytes.byteCount - size
        {
            size += header.byteCount
        }
        // Messages of Kafka before 0.11 have their format in the same byte, and can be shorter than a header.
        if size == 0, bytes.byteCount > 16, bytes.integer(at: 16, as: Int8.self) != 2 {
            code = .unsupportedForMessageFormat
        }
        self.init(
            code: code, batches: range.prefix(size),
            start: Offset(rawValue: partition.logStartOffset),
            end: Offset(rawValue: partition.highWatermark))
    }
}
