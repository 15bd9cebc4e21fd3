package import KafkaMessages
package import KafkaProtocol

/// What a broker answered for one partition.
package struct PartitionOutcome: Equatable, Sendable {
    package let topic: String
    package let partition: Int32
    package let code: ErrorCode
    package let message: String?
}

extension PartitionOutcome {
    /// What a dry run expects a broker to answer.
    package init(expecting code: ErrorCode, for name: PartitionName) {
        self.init(topic: name.topic, partition: name.index, code: code, message: nil)
    }
}

extension KafkaClient {
    /// Elects the preferred leader of partitions, of all for nil; or any leader if `unclean` is set.
    ///
    /// - Returns: the outcome for each partition; for nil, only for those that needed an election.
    package func electLeaders(
        of partitions: [PartitionName]?, unclean: Bool
    ) throws(ClientError) -> [PartitionOutcome] {
        var request: ElectLeadersRequest = .init(
            electionType: unclean ? 1 : 0, timeoutMs: answerTimeoutMs)
        request.topicPartitions = partitions?.byTopic().map { group in
            ElectLeadersRequest.TopicPartitions(topic: group.topic, partitions: group.partitions)
        }
        return try retrying { () throws(ClientError) in
            if unclean { try require(1, of: ElectLeadersRequest.self, api: .electLeaders) }
            let response = try change(request)
            try check(response.errorCode, "election", nil)
            return response.replicaElectionResults.flatMap { topic in
                topic.partitionResult.map { result in
                    outcome(
                        PartitionName(topic.topic, result.partitionId), result.errorCode,
                        result.errorMessage, madeBefore: .electionNotNeeded)
                }
            }
        }
    }

    /// Moves partitions to other brokers, the preferred leader first; nil cancels a move.
    package func reassign(
        _ replicas: [PartitionName: [Int32]?], keepingReplicationFactor: Bool = false
    ) throws(ClientError) -> [PartitionOutcome] {
        var request: AlterPartitionReassignmentsRequest = .init(
            timeoutMs: answerTimeoutMs, allowReplicationFactorChange: !keepingReplicationFactor)
        request.topics = replicas.keys.byTopic().map { group in
            var topic: AlterPartitionReassignmentsRequest.Topics = .init(name: group.topic)
            topic.partitions = group.partitions.map { index in
                AlterPartitionReassignmentsRequest.Topics.Partitions(
                    partitionIndex: index,
                    replicas: replicas[PartitionName(group.topic, index)] ?? nil)
            }
            return topic
        }
        return try retrying { () throws(ClientError) in
            if keepingReplicationFactor {
                try require(
                    1, of: AlterPartitionReassignmentsRequest.self,
                    api: .alterPartitionReassignments)
            }
            let response = try change(request)
            try check(response.errorCode, "reassignment", response.errorMessage)
            return response.responses.flatMap { topic in
                topic.partitions.map { result in
                    outcome(
                        PartitionName(topic.name, result.partitionIndex), result.errorCode,
                        result.errorMessage, madeBefore: .noReassignmentInProgress)
                }
            }
        }
    }

    /// Returns the outcome for a partition.
    ///
    /// `madeBefore` is the error that a retry gets if the first attempt took effect. It counts as success if an earlier
    /// attempt may have done so.
    private func outcome(
        _ partition: PartitionName, _ code: Int16, _ message: String?, madeBefore: ErrorCode
    ) -> PartitionOutcome {
        let code = ErrorCode(rawValue: code)
        return PartitionOutcome(
            topic: partition.topic, partition: partition.index,
            code: mayBeDone && code == madeBefore ? .none : code, message: message)
    }

    /// The partitions that are moving to other brokers.
    package func reassignments() throws(ClientError) -> [ListPartitionReassignmentsResponse.Topics]
    {
        let request: ListPartitionReassignmentsRequest = .init(timeoutMs: answerTimeoutMs)
        return try retrying { () throws(ClientError) in
            let response = try ask(request, of: .controller)
            try check(response.errorCode, "reassignments", response.errorMessage)
            return response.topics
        }
    }

    /// Throws unless the controller supports this version of the API, since an older one would drop an option.
    private func require<Request: RequestMessage>(
        _ version: Int16, of request: Request.Type, api: ApiKey
    ) throws(ClientError) {
        let connection = try connection(to: .controller)
        guard connection.version(of: request) ?? 0 >= version else {
            throw .notSupported(address: connection.address.description, api: api)
        }
    }
}
