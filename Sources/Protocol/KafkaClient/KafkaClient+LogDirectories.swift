import KafkaMessages
package import KafkaProtocol

/// A data directory of a broker (KIP-113).
package struct LogDirectory: Sendable {
    package let broker: Int32
    package let path: String
    /// ``ErrorCode/none``, or why the broker cannot use it.
    package let error: ErrorCode
    /// The size of the disk and its free space; nil if the broker does not tell (before Kafka 3.3).
    package let totalBytes: Int64?
    package let usableBytes: Int64?
    /// Whether it gets no new replicas (KIP-1066).
    package let isCordoned: Bool
    package let replicas: [Replica]

    /// The copy of a partition.
    package struct Replica: Sendable {
        package let partition: PartitionName
        package let byteCount: Int64
        /// How many records it is behind.
        package let lag: Int64
        /// Whether it is being moved into this directory.
        package let isFuture: Bool
        /// What the partition has in the object store; only the leader of a tiered partition tells it.
        package var storedByteCount: Int64?
    }
}

extension KafkaClient {
    /// The data directories of brokers, with the replicas of some partitions; nil stands for all.
    package func logDirectories(
        of brokers: [Int32]? = nil, holding partitions: [PartitionName]? = nil
    ) throws(ClientError) -> [LogDirectory] {
        let known = brokers == nil ? try metadata(of: []).brokers.map(\.nodeId).sorted() : []
        var request = DescribeLogDirsRequest()
        request.topics = partitions?.byTopic().map { group in
            DescribeLogDirsRequest.Topics(topic: group.topic, partitions: group.partitions)
        }
        var directories: [LogDirectory] = []
        for broker in brokers ?? known {
            directories += try retrying { () throws(ClientError) in
                let response = try ask(request, of: .broker(broker))
                try check(response.errorCode, "directories of broker \(broker)", nil)
                return response.results.map { LogDirectory($0, of: broker) }
            }
        }
        return directories
    }
}

extension KafkaClient {
    /// Asks a broker to move its replicas of partitions to another data directory.
    package func move(
        _ partitions: [PartitionName], to directory: String, on broker: Int32
    ) throws(ClientError) -> [PartitionOutcome] {
        var target: AlterReplicaLogDirsRequest.Dirs = .init(path: directory)
        target.topics = partitions.byTopic().map { group in
            AlterReplicaLogDirsRequest.Dirs.Topics(name: group.topic, partitions: group.partitions)
        }
        let request: AlterReplicaLogDirsRequest = .init(dirs: [target])
        return try retrying { () throws(ClientError) in
            try ask(request, of: .broker(broker)).results.flatMap { topic in
                topic.partitions.map { result in
                    let code: ErrorCode = ErrorCode(rawValue: result.errorCode)
                    let message: String? =
                        switch code {
                        case .invalidReplicaAssignment:
                            "The data directory \(directory) is cordoned."
                        case .logDirNotFound: "Broker \(broker) has no data directory \(directory)."
                        default: nil
                        }
                    return PartitionOutcome(
                        topic: topic.topicName, partition: result.partitionIndex, code: code,
                        message: message)
                }
            }
        }
    }
}

extension LogDirectory {
    init(_ told: DescribeLogDirsResponse.Results, of broker: Int32) {
        self.broker = broker
        path = told.logDir
        error = ErrorCode(rawValue: told.errorCode)
        totalBytes = told.totalBytes < 0 ? nil : told.totalBytes
        usableBytes = told.usableBytes < 0 ? nil : told.usableBytes
        isCordoned = told.isCordoned
        replicas = told.topics.flatMap { topic in
            topic.partitions.map { partition in
                Replica(
                    partition: PartitionName(topic.name, partition.partitionIndex),
                    byteCount: partition.partitionSize, lag: partition.offsetLag,
                    isFuture: partition.isFutureKey,
                    storedByteCount: partition.storedBytes < 0 ? nil : partition.storedBytes)
            }
        }
    }
}
