package import ClusterCoordination
package import ClusterMetadata
package import ClusterReplication
package import EventLoop
package import KafkaProtocol
package import Syscalls
package import Telemetry

/// The transactions that this broker coordinates: those of the partitions of `__transaction_state` that
/// it leads.
package final class TransactionCoordinator: Coordinator {
    let settings: TransactionSettings
    private let memory: MemoryLedger
    /// What wakes whoever drives the markers.
    package let driver: Mailbox<LoopEvent>
    private let partitions = CoordinatedPartitions<TransactionsPartition>(
        of: TopicName.transactionState)
    private let followed: Lock<MetadataImage> = Lock(MetadataImage(clusterID: ""))

    package init(settings: TransactionSettings, memory: MemoryLedger) throws(Errno) {
        self.settings = settings
        self.memory = memory
        driver = try Mailbox()
    }

    /// The partition of `__transaction_state` that a transactional id belongs to (T-20).
    package static func partition(of transactionalID: String, count: Int32) -> Int32 {
        JavaHash.partition(of: transactionalID, count: count)
    }

    /// Where a transactional id is coordinated, if that is here.
    package func partition(
        of transactionalID: String, in image: MetadataImage
    ) throws(TransactionError) -> TransactionsPartition {
        // NOT_COORDINATOR too where the topic is not made yet, as from a Kafka broker (T-1).
        guard let topic = image.topics[TopicName.transactionState] else { throw .notCoordinator }
        let index = Self.partition(of: transactionalID, count: Int32(topic.allPartitions.count))
        guard let found = partitions[index] else { throw .notCoordinator }
        return found
    }

    /// The newest image that the coordinator has followed, which has every topic that its transactions can name.
    ///
    /// The broker publishes an image only after the coordinator has begun its work, so the published one may lack such a topic.
    package var image: MetadataImage { followed.withLock { $0 } }

    /// All partitions that are coordinated here.
    package var all: [TransactionsPartition] { partitions.all }

    /// The prepared transactions of the partitions that are loaded.
    package var prepared: [TransactionListing] {
        all.flatMap { partition in (try? partition.list { $1.isPrepared }) ?? [] }
    }

    /// The transactions of some partitions whose outcome is decided, but whose markers may be missing.
    package func ending(in indexes: [Int32]) throws(TransactionError) -> [TransactionListing] {
        var ending: [TransactionListing] = []
        for index in Set(indexes).sorted() {
            guard let partition = partitions[index] else { throw .notCoordinator }
            ending += try partition.listEnding()
        }
        return ending
    }

    package func close(partitionOf replica: Replica, in epoch: LeaderEpoch) {
        partitions.close(partitionOf: replica, in: epoch)
    }

    package func follow(_ image: MetadataImage, on node: Int32, _ replicas: Replicas) {
        followed.withLock { $0 = image }
        let version = image.features[SupportedFeature.transactionVersion, default: 0]
        let settings = settings
        let memory = memory
        let driver = driver
        let restoreEpoch = DeclaredRestore(in: image)?.epoch
        partitions.follow(image, on: node, replicas) { replica, epoch in
            TransactionsPartition(
                replica: replica, epoch: epoch, restoreEpoch: restoreEpoch, settings: settings,
                memory: memory,
                version: version, driver: driver)
        }
        for partition in all { partition.use(version) }
    }

    package var mustLoad: Bool { partitions.mustLoad }

    package func load(now: Instant) -> [LoadResult] { partitions.load(now: now) }

    /// Advances the decided transactions toward completion without waiting; calls must not overlap.
    ///
    /// - Returns: the markers that are refused for good.
    @discardableResult
    package func drive(with markerSender: some MarkerSender, now: Timestamp) -> [MarkerRefusal] {
        _ = driver.drain()
        return all.flatMap { $0.drive(with: markerSender, now: now) }
    }
}

extension TransactionsPartition: CoordinatedPartition {}
