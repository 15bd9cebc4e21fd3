import ClusterController
package import KafkaMessages
import KafkaProtocol
import Syscalls

/// What this broker needs from the controller of another node for its own clients.
extension LocalBroker {
    /// Sends a request to the controller of another node, once; `completion` gets nil if there is no answer.
    package func askController<Request: RequestMessage>(
        _ request: Request, _ completion: @escaping @Sendable (Request.Response?) -> Void
    ) {
        member.ask(request, of: quorum) { completion(try? $0.get()) }
    }

    /// Asks the controller to create a topic, unless it is asked already.
    ///
    /// Clients see the topic when it is there, and ask again until then.
    func requestTopic(_ topic: NewTopic) {
        guard requestedTopics.withLock({ $0.insert(topic.name).inserted }) else { return }
        member.ask(CreateTopicsRequest(topic), of: quorum) { [weak self] result in
            guard let self else { return }
            requestedTopics.withLock { names in _ = names.remove(topic.name) }
            guard let answer = (try? result.get())?.topics.first else { return }
            let error = ErrorCode(rawValue: answer.errorCode)
            guard error != .none, error != .topicAlreadyExists, error != .notController else {
                return
            }
            brokerLog.cannotCreate(topic.name, because: error, answer.errorMessage)
        }
    }

    /// Gets the next block of producer ids.
    func requestProducerIDs() {
        var request = AllocateProducerIdsRequest()
        request.brokerId = nodeID
        request.brokerEpoch = epoch
        member.ask(request, of: quorum) { [weak self] result in
            let response = try? result.get()
            // The controller answers when the block is committed.
            let first = response.flatMap { $0.errorCode == 0 ? $0.producerIdStart : nil }
            self?.producerIDs.give(first)
        }
    }
}

extension CreateTopicsRequest {
    fileprivate init(_ topic: NewTopic) {
        self.init()
        var entry = Topics()
        entry.name = topic.name
        entry.numPartitions = topic.partitionCount
        entry.replicationFactor = topic.replicationFactor
        entry.assignments = topic.assignments.map { partition, brokers in
            var assignment = Topics.Assignments()
            assignment.partitionIndex = partition
            assignment.brokerIds = brokers
            return assignment
        }
        entry.configs = topic.configs.map { name, value in
            var config = Topics.Configs()
            config.name = name
            config.value = value
            return config
        }
        topics = [entry]
        timeoutMs = 30_000
    }
}
