package import Bytes
package import ClusterMetadata
package import KafkaMessages

/// The state of a broker's disks, which it sends with each heartbeat.
///
/// A report exists only in memory, and holds until the next heartbeat. A broker that sends none counts as healthy.
package struct DiskReport: Sendable, Equatable {
    /// The data directories that cannot store records now.
    package var unwritable: Set<Uuid> = []
    /// The data directories that are slow, or were unwritable a moment ago.
    package var doubtful: Set<Uuid> = []
    /// Replicas in other directories whose logs are out of service.
    package var failedReplicas: Set<PartitionKey> = []
    /// Whether the directory with the metadata log is unwritable or doubtful.
    package var isMetadataDoubtful = false
    /// The topics whose index of keys is unfinished, so that the broker could not answer their lookups.
    package var unindexedTopics: Set<Uuid> = []

    package init(
        unwritable: Set<Uuid> = [], doubtful: Set<Uuid> = [],
        failedReplicas: Set<PartitionKey> = [],
        isMetadataDoubtful: Bool = false
    ) {
        self.unwritable = unwritable
        self.doubtful = doubtful
        self.failedReplicas = failedReplicas
        self.isMetadataDoubtful = isMetadataDoubtful
    }

    /// The report of a broker whose disks work.
    package static let sound = DiskReport()

    /// Whether a disk has a fault or is slow.
    package var hasTrouble: Bool {
        hasUnwritableReplicas || !doubtful.isEmpty || isMetadataDoubtful
    }

    /// Whether the broker has replicas that cannot store records.
    package var hasUnwritableReplicas: Bool { !unwritable.isEmpty || !failedReplicas.isEmpty }

    /// Whether a broker's replica is in an unwritable directory.
    func isUnwritable(_ partition: PartitionImage, on broker: BrokerImage) -> Bool {
        Self.holds(partition, on: broker, in: unwritable)
    }

    /// Whether a broker's replica cannot store records.
    func cannotStore(_ key: PartitionKey, _ partition: PartitionImage, on broker: BrokerImage)
        -> Bool
    {
        isUnwritable(partition, on: broker) || failedReplicas.contains(key)
    }

    /// Whether a broker's replica can take over from one that cannot store records.
    func canTakeOver(_ key: PartitionKey, _ partition: PartitionImage, on broker: BrokerImage)
        -> Bool
    {
        !cannotStore(key, partition, on: broker) && !Self.holds(partition, on: broker, in: doubtful)
    }

    /// Whether a broker's replica is in one of `directories`.
    ///
    /// The metadata may not name its directory yet, so this is also true if the set has all of the broker's
    /// directories.
    private static func holds(
        _ partition: PartitionImage, on broker: BrokerImage, in directories: Set<Uuid>
    ) -> Bool {
        guard !directories.isEmpty else { return false }
        return directories.contains(partition.directory(on: broker.id))
            || broker.directories.allSatisfy(directories.contains)
    }
}

extension DiskReport {
    /// The report in the tags of a heartbeat.
    package init(_ request: BrokerHeartbeatRequest) {
        unwritable = Set(request.troubledLogDirs)
        doubtful = Set(request.doubtfulLogDirs)
        isMetadataDoubtful = request.isMetadataDoubtful
        unindexedTopics = Set(request.unindexedTopics)
        for topic in request.failedReplicas {
            for index in topic.partitions {
                failedReplicas.insert(PartitionKey(topic: topic.topicId, partition: index))
            }
        }
    }

    /// Puts the report into a heartbeat.
    package func write(to request: inout BrokerHeartbeatRequest) {
        request.troubledLogDirs = unwritable.sorted()
        request.doubtfulLogDirs = doubtful.sorted()
        request.isMetadataDoubtful = isMetadataDoubtful
        request.unindexedTopics = unindexedTopics.sorted()
        for key in failedReplicas.sorted() {
            if request.failedReplicas.last?.topicId != key.topic {
                request.failedReplicas.append(
                    BrokerHeartbeatRequest.FailedReplicas(topicId: key.topic))
            }
            request.failedReplicas[request.failedReplicas.count - 1].partitions.append(
                key.partition)
        }
    }
}

/// The last report of each broker that the active controller has heard from.
package struct DiskReports: Sendable {
    private var reports: [Int32: (epoch: Int64, report: DiskReport)] = [:]

    /// The report of a broker, in whichever incarnation.
    package subscript(broker: Int32) -> DiskReport? { reports[broker]?.report }

    /// The report of a broker's present incarnation.
    subscript(broker: BrokerImage) -> DiskReport? {
        reports[broker.id].flatMap { $0.epoch == broker.epoch ? $0.report : nil }
    }

    mutating func note(_ heartbeat: Heartbeat) {
        reports[heartbeat.broker] = (heartbeat.epoch, heartbeat.disks)
    }
}
