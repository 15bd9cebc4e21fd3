package import Bytes
package import KafkaMessages
import KafkaProtocol
package import Security

extension KafkaClient {
    /// Creates a topic; -1 partitions or replicas take the broker's default.
    ///
    /// `assignment` has the brokers of each partition, instead of the two numbers.
    ///
    /// - Returns: the topic's id, zero if the broker is too old to tell.
    package func createTopic(
        _ name: String, partitions: Int32 = -1, replicas: Int16 = -1,
        assignment: [[Int32]] = [], configs: [(key: String, value: String)] = [],
        onlyValidating: Bool = false
    ) throws(ClientError) -> Uuid {
        var request = CreateTopicsRequest()
        request.topics = [
            .init(
                name, partitions: partitions, replicas: replicas, assignment: assignment,
                configs: configs)
        ]
        request.timeoutMs = answerTimeoutMs
        request.validateOnly = onlyValidating
        var existed: Bool?
        return try retrying { () throws(ClientError) in
            if existed == nil { existed = try existingTopic(name) != nil }
            guard let result = try change(request).topics.first else {
                throw .refused(.unknownServerError, subject: "topic \(name)", message: nil)
            }
            if result.errorCode == ErrorCode.topicAlreadyExists.rawValue, mayBeDone,
                existed == false, let created = try existingTopic(name)
            {
                return created.topicId
            }
            try check(result.errorCode, "topic \(name)", result.errorMessage)
            return result.topicId
        }
    }

    /// Adds partitions to a topic, so that it has `count`.
    package func addPartitions(to name: String, count: Int32) throws(ClientError) {
        let topic: CreatePartitionsRequest.Topics = .init(
            name: name, count: count, assignments: nil)
        let request: CreatePartitionsRequest = .init(topics: [topic], timeoutMs: answerTimeoutMs)
        try retrying { () throws(ClientError) in
            for result in try change(request).results {
                if result.errorCode == ErrorCode.invalidPartitions.rawValue, mayBeDone,
                    try existingTopic(name)?.partitions.count == Int(count)
                {
                    return
                }
                try checkTopic(result.errorCode, name, result.errorMessage)
            }
        }
    }

    /// Deletes a topic and all its records.
    ///
    /// With an `id` it deletes no other topic of that name, and succeeds if the topic is gone.
    package func deleteTopic(_ name: String, id: Uuid? = nil) throws(ClientError) {
        var topic = DeleteTopicsRequest.Topics()
        topic.name = id == nil ? name : nil
        topic.topicId = id ?? .zero
        let request: DeleteTopicsRequest = .init(
            topics: [topic], topicNames: [name], timeoutMs: answerTimeoutMs)
        try retrying { () throws(ClientError) in
            for result in try change(request).responses
            where result.errorCode != ErrorCode.unknownTopicId.rawValue {
                if result.errorCode == ErrorCode.unknownTopicOrPartition.rawValue, mayBeDone {
                    return
                }
                try checkTopic(result.errorCode, name, result.errorMessage)
            }
        }
    }

    /// What this client may do with a topic (KIP-430).
    package func operations(onTopic name: String) throws(ClientError) -> [AclOperation] {
        let topic: MetadataRequest.Topics = .init(name: name)
        let request: MetadataRequest = .init(
            topics: [topic], allowAutoTopicCreation: false, includeTopicAuthorizedOperations: true)
        let bits = try ask(request).topics.first?.topicAuthorizedOperations ?? 0
        return AclOperation.allCases.filter { bits >> $0.rawValue & 1 == 1 }
    }

    /// The topic, or nil if it does not exist.
    private func existingTopic(
        _ name: String
    ) throws(ClientError) -> MetadataResponse.Topics? {
        try metadata(of: [name]).topics.first { $0.errorCode == 0 }
    }

    /// Throws the error that a broker answered with for a topic, if it is one.
    package func checkTopic(_ code: Int16, _ name: String, _ message: String?) throws(ClientError) {
        if ErrorCode(rawValue: code) == .unknownTopicOrPartition { throw .noSuchTopic(name) }
        try check(code, "topic \(name)", message)
    }
}

extension CreateTopicsRequest.Topics {
    /// -1 partitions or replicas take the broker's default.
    package init(
        _ name: String, partitions: Int32, replicas: Int16, assignment: [[Int32]] = [],
        configs: [(key: String, value: String)]
    ) {
        self.init()
        self.name = name
        self.numPartitions = partitions
        self.replicationFactor = replicas
        self.assignments = assignment.enumerated().map { index, brokers in
            CreateTopicsRequest.Topics.Assignments(partitionIndex: Int32(index), brokerIds: brokers)
        }
        self.configs = configs.map { key, value in
            CreateTopicsRequest.Topics.Configs(name: key, value: value)
        }
    }
}
