import KafkaMessages
package import KafkaProtocol

extension KafkaClient {
    /// Deletes the records of a partition before an offset; nil deletes all records.
    ///
    /// - Returns: the first offset that is left.
    package func deleteRecords(
        before offset: Offset?, of partition: PartitionName
    ) throws(ClientError) -> Offset {
        let wanted: DeleteRecordsRequest.Topics.Partitions = .init(
            partitionIndex: partition.index, offset: offset?.rawValue ?? -1)
        let topic: DeleteRecordsRequest.Topics = .init(name: partition.topic, partitions: [wanted])
        let request: DeleteRecordsRequest = .init(topics: [topic], timeoutMs: answerTimeoutMs)
        return try withLeader(
            of: partition.index, topic: partition.topic
        ) { broker, _ throws(ClientError) in
            guard let result = try broker.ask(request).topics.first?.partitions.first else {
                throw .malformedAnswer(address: broker.address.description, api: .deleteRecords)
            }
            guard result.errorCode != ErrorCode.policyViolation.rawValue else {
                let found: MetadataResponse.Topics = try self.topic(partition.topic)
                guard found.isMerged || found.isMergeInput else {
                    throw .keptByCompaction(partition.topic)
                }
                throw .refused(
                    .policyViolation, subject: "topic \(partition.topic)",
                    message:
                        "only tombstones delete the rows of a merged table, and its input keeps the changes that are not merged"
                )
            }
            try check(
                result.errorCode, "partition \(partition.index) of \(partition.topic)", nil)
            return Offset(rawValue: result.lowWatermark)
        }
    }
}

extension ClientError {
    /// The refusal to delete the records of a topic that is only compacted.
    package static func keptByCompaction(_ topic: String) -> ClientError {
        .refused(
            .policyViolation, subject: "topic \(topic)",
            message: "its records cannot be deleted, because its cleanup.policy is only compact. "
                + "Set retention.ms=-1 and cleanup.policy=compact,delete, delete the records, and reset both"
        )
    }
}
