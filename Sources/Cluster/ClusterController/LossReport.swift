package import ClusterMetadata
package import KafkaMessages

/// A broker's declaration, sent with its registration, that its disks may lack committed records.
package struct LossReport: Sendable, Equatable {
    /// Whether an operator has declared that the whole cluster comes from a backup.
    package var isRestored = false
    /// The logs that have lost records to damage; they are judged as those of a backup are.
    package var shortened: Set<PartitionKey> = []
    /// The logs that may have lost records, and remain candidates.
    package var doubtful: Set<PartitionKey> = []

    package init() {}

    init(_ request: BrokerRegistrationRequest) {
        isRestored = request.isRestored
        for log in request.doubtfulLogs {
            let key = PartitionKey(topic: log.topicId, partition: log.partitionIndex)
            if log.isShortened { shortened.insert(key) } else { doubtful.insert(key) }
        }
    }

    /// Adds it to a registration.
    package func write(to request: inout BrokerRegistrationRequest) {
        request.isRestored = isRestored
        request.doubtfulLogs = shortened.union(doubtful).sorted().map { key in
            BrokerRegistrationRequest.DoubtfulLogs(
                topicId: key.topic, partitionIndex: key.partition,
                isShortened: shortened.contains(key))
        }
    }
}
