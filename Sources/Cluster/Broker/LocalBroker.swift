package import Bytes
package import ClusterAlerts
package import ClusterController
package import ClusterGroups
package import ClusterMetadata
import ClusterRaft
package import ClusterReplication
package import ClusterTransactions
package import Configuration
package import EventLoop
import KafkaProtocol
package import LogEngine
package import Scheduling
package import Syscalls
package import Telemetry

/// This broker: one per process, and as many as one likes in a simulation.
///
/// All loops reach it. It reads no clock and starts no thread but those that sync, load and mirror; whoever
/// runs it calls ``tick(now:wallTime:asleepMs:)`` now and then, and ``stop(threads:)`` at the end.
///
/// - `LocalBroker+Start`: from what lies on the disk to a broker that leads its partitions
/// - `LocalBroker+Upkeep`: rounds of what recurs
/// - `LocalBroker+Checkpoints`, `LocalBroker+Retention`, `LocalBroker+Snapshots`: what that is
/// - `LocalBroker+Compaction`: which log is compacted next
/// - `LocalBroker+Directories`, `LocalBroker+Moving`: several data directories
/// - `LocalBroker+Stopping`: the end
/// - `LocalBroker+InSync`, `LocalBroker+Truncation`, `LocalBroker+Repair`: copies on other brokers, and here
/// - `LocalBroker+Groups`, `LocalBroker+Transactions`: what is coordinated here
/// - `LocalBroker+Topics`: topics that are made without anybody's asking, producer ids
/// - `LocalBroker+Settings`: what was changed of its settings while it ran
package final class LocalBroker: Sendable {
    package let nodeID: Int32
    /// In 22 letters (M-9).
    package let clusterID: String
    /// This node among the others.
    let member: ClusterMember
    package let clock: @Sendable () -> Instant
    /// What the broker was started with; what was changed since stands in the image's configs.
    package let configuration: BrokerConfiguration
    /// The memory that clients can make this broker take.
    package let memory: MemoryLedger
    package let replicas: Replicas
    package let controller: Controller
    let quorum: RaftQuorum
    let publisher: MetadataPublisher
    /// The groups that are coordinated here.
    package let groups: GroupCoordinator
    /// The transactions that are coordinated here.
    package let transactions: TransactionCoordinator
    /// The markers that other brokers write for these transactions.
    let remoteMarkers = Lock(RemoteMarkers())
    let reconciler: ReplicaReconciler
    /// What makes the logs durable; whoever starts a broker without threads runs its rounds.
    package let syncs: SyncQueue
    let producerIDs = ProducerIDs()
    /// What producers have to send again.
    package let refusedBatches: Lock<RefusedBatches>
    package let reusedNames: ReusedNames
    let brokerLog: BrokerLog
    let upkeep: Monitor<Upkeep>
    let retentionClock: Lock<RetentionClock>
    let lastSnapshot = Lock(LastSnapshot())
    let cleaning = Monitor(Cleaning())
    let moving = Monitor(ReplicaMoves())
    let lagTimes = Lock(LagTimes())
    let reportedSettings = Lock("")
    let serving = Lock(false)
    /// What the file ``ClusterNodes`` has; nil if that is not known.
    let storedNodes = Lock<ClusterNodes?>(nil)
    let inSyncRequests = Lock(InSyncRequests())
    let awaitedElections = Lock(AwaitedElections())
    let repairs = Lock(BatchRepairs())
    /// The features that run in this broker, in the order of their list.
    package let services: [any Service]
    /// What goes to throttled followers.
    package let throttle = Throttler()
    /// The bytes that producers have written.
    package let produced: ChangeCount
    /// Topics that the controller of another node was asked to create.
    let requestedTopics = Lock<Set<String>>([])

    init(_ parts: consuming Parts) {
        nodeID = parts.configuration.nodeID
        clusterID = parts.clusterID
        member = parts.member
        produced = parts.produced
        clock = parts.quorum.clock
        configuration = parts.configuration
        memory = parts.reconciler.memory
        replicas = parts.reconciler.replicas
        controller = parts.controller
        quorum = parts.quorum
        publisher = parts.publisher
        groups = parts.reconciler.groups
        transactions = parts.reconciler.transactions
        reconciler = parts.reconciler
        services = parts.reconciler.services
        syncs = parts.reconciler.syncs
        reusedNames = parts.reconciler.reusedNames
        brokerLog = parts.reconciler.brokerLog
        retentionClock = Lock(parts.retentionClock)
        refusedBatches = Lock(
            RefusedBatches(
                producerExpirationMs: parts.configuration.transactions.producerExpirationMs))
        upkeep = Monitor(Upkeep(parts.configuration, services))
        reconciler.fetchers.context.whenTruncating { [weak self] in self?.wakeUpkeep() }
    }

    /// What a broker is made of.
    struct Parts {
        var configuration: BrokerConfiguration
        var clusterID: String
        var member: ClusterMember
        var produced: ChangeCount
        var controller: Controller
        var quorum: RaftQuorum
        var publisher: MetadataPublisher
        var reconciler: ReplicaReconciler
        var retentionClock: RetentionClock
    }

    /// Which of the broker's incarnations this is, as the metadata log counts them.
    package var epoch: Int64 { member.epoch }

    /// Whether the process stood still, so that others may lead its partitions.
    package var pauseDetector: PauseDetector { member.pauseDetector }

    /// Whether clients can use the broker: it takes part in the cluster.
    package var isServing: Bool { serving.withLock { $0 } && !pauseDetector.isWithdrawn }

    /// What the wall clock said last.
    package var wallTime: Timestamp { quorum.wallTime }

    /// The problems that an operator should know of.
    package var alerts: NodeAlerts { brokerLog.alerts }

    /// The image in force; a loop reads the one that was posted to it.
    package var image: MetadataImage { publisher.image }

    /// What a wait for a new image watches; ``LoopEvent/image(_:)`` tells of it.
    package var imageWatch: ObjectIdentifier { ObjectIdentifier(publisher) }

    /// Posts every new image to a loop.
    ///
    /// - Returns: the image in force.
    package func enlist(_ mailbox: Mailbox<LoopEvent>) -> MetadataImage {
        publisher.enlist(mailbox)
    }

    /// Stops posting to a loop.
    package func withdraw(_ mailbox: Mailbox<LoopEvent>) {
        publisher.withdraw(mailbox)
    }

    /// Posts to all enlisted loops.
    package func post(_ event: LoopEvent) {
        publisher.post(event)
    }

    /// The replica of a partition, if this broker holds one.
    package func replica(of topic: Uuid, _ partition: Int32) -> Replica? {
        replicas.replica(of: topic, partition)
    }

    /// Why metadata can be changed no more, if so: then the broker must be started anew.
    package var failure: ClusterError? {
        publisher.failure ?? reconciler.failure.withLock { $0 } ?? displacement
            ?? quorum.log.failure.map { error in
                ClusterError.storage("The metadata log is out of service: \(error)")
            }
    }

    /// What holds for a topic now.
    package func configuration(of topic: TopicImage) -> TopicConfiguration {
        TopicConfigurations(image, on: nodeID, given: configuration)[topic]
    }

    /// The bytes of the file system that holds the data directory; of several the one with the least free space.
    package func diskSpace() throws(Errno) -> (total: Int64, available: Int64) {
        let others = reconciler.directories.dropFirst().compactMap { try? $0.files.disk.space() }
        return others.reduce(try reconciler.files.disk.space()) {
            $1.available < $0.available ? $1 : $0
        }
    }
}
