import Bytes
package import KafkaMessages
import KafkaProtocol

extension KafkaClient {
    /// Tells a Strom broker which partitions to copy from another cluster, and returns its progress.
    ///
    /// The assignment travels in a tagged field of DescribeProducers, which other brokers ignore (decision 9).
    /// Repeating the call renews the broker's lease on the job.
    ///
    /// It does not retry, so that a broker that is down does not hold up the requests to the others.
    package func mirror(
        _ order: DescribeProducersRequest.Mirror, at broker: Int32
    ) throws(ClientError) -> DescribeProducersResponse.Mirror {
        let request: DescribeProducersRequest = .init(mirror: order)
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
        var request: FetchRequest = .init(maxBytes: Int32(maxBytes))
        for position in positions {
            if request.topics.last?.topic != position.partition.topic {
                request.topics.append(
                    FetchRequest.Topics(topic: position.partition.topic, topicId: position.topicID))
            }
            let partition: FetchRequest.Topics.Partitions = .init(
                partition: position.partition.index, fetchOffset: position.offset.rawValue,
                partitionMaxBytes: Int32(maxBytes / min(positions.count, 4)))
            request.topics[request.topics.count - 1].partitions.append(partition)
        }
        // Fetch versions after 12 name topics only by id, so they cannot be used if an id is unknown.
        let newest: Int16 = positions.contains(where: \.topicID.isZero) ? 12 : .max
        return try using(.broker(broker)) { connection throws(ClientError) in
            let answer = try connection.askKeepingFrame(request, atMost: newest)
            try check(answer.response.errorCode, "broker \(broker)", nil)
            return FetchedBatches(answer, to: positions)
        }
    }
}
