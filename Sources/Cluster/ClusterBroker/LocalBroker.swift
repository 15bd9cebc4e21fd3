package import Bytes
package import ClusterController
package import ClusterGroups
package import ClusterMetadata
package import ClusterRaft
package import ClusterReplication
package import ClusterTransactions
package import Configuration
package import EventLoop
package import LogEngine
package import Scheduling
package import Syscalls
package import Telemetry

/// This broker: one per process, and as many as one likes in a simulation.
///
/// It is a list of parts and services, and their life cycle: `LocalBroker+Start`, ``Joining`` and
/// `LocalBroker+Stopping`. Each part owns its state. Whoever runs the broker gives threads to ``scheduler``, ``cleaner``,
/// ``mover`` and ``transactionDriver``.
package final class LocalBroker: Sendable {
    package let core: BrokerCore
    package let scheduler: TaskScheduler
    package let history: NodeHistory = NodeHistory()

    // MARK: Logs and directories

    package let checkpoints: Checkpoints
    package let cleaner: LogCleaner
    package let repair: BatchRepair
    package let directories: LogDirectories
    package let mover: DirectoryMover
    package let disks: DiskMonitor
    let assignments: AssignmentReporter
    let trustedClock: TrustedClock

    // MARK: Replication

    package let inSync: InSyncProposer
    package let replication: ReplicationStatus
    let truncation: FollowerTruncation

    // MARK: The quorum and the controller

    package let quorumServer: QuorumServer
    package let growth: ClusterGrowth
    package let fencing: BrokerFencing
    package let liveness: BrokerLiveness
    package let forwarder: RequestForwarder
    package let streamsTopics: StreamsTopicRequests
    package let topicCreator: AutoTopicCreator
    let admission: NodeAdmission
    let snapshotter: MetadataSnapshotter
    let nodesWriter: ClusterNodesWriter
    let quorumListener: QuorumListener

    // MARK: Coordinators

    package let groupDriver: GroupDriver
    package let lagMeter: GroupLagMeter
    package let transactionDriver: TransactionDriver
    package let verifier: TransactionVerifier
    package let producerIDs: ProducerIDAllocator
    package let commits: CommitWaits
    package let shareStates: ShareStateClient
    package let shareGroups: ShareGroupDriver
    package let shareLag: ShareLagMeter

    // MARK: What requests use

    /// In 22 letters (M-9).
    package let clusterID: String
    /// What producers have to send again.
    package let refusedBatches: Lock<RefusedBatches>
    /// The producers that have the wrong topic or partitioner.
    package let refusedProducers: RefusedProducers
    /// What goes to throttled followers.
    package let throttle = Throttler()
    /// The bytes that producers have written.
    package let produced: ChangeCount

    // Produce and Fetch read these of the core. They are stored, so that no reference is counted for a record.
    package let nodeID: Int32
    /// What the broker was started with; what was changed since stands in the image's configs.
    package let configuration: BrokerConfiguration
    /// The memory that clients can make this broker take.
    package let memory: MemoryLedger
    package let replicas: Replicas
    private let waitingLogs: Tally

    init(
        _ core: BrokerCore, clusterID: String, produced: ChangeCount, retentionClock: RetentionClock
    ) {
        self.core = core
        self.clusterID = clusterID
        self.produced = produced
        nodeID = core.nodeID
        configuration = core.configuration
        memory = core.memory
        replicas = core.replicas
        waitingLogs = core.reopener.waitingLogs
        refusedBatches = Lock(
            RefusedBatches(producerExpirationMs: configuration.transactions.producerExpirationMs))
        refusedProducers = RefusedProducers(core)

        trustedClock = TrustedClock(core, retentionClock)
        checkpoints = Checkpoints(core)
        cleaner = LogCleaner(core, trustedClock: trustedClock)
        let retention = Retention(core, checkpoints: checkpoints, cleaner: cleaner)
        repair = BatchRepair(core)
        mover = DirectoryMover(core, checkpoints: checkpoints, cleaner: cleaner)
        directories = LogDirectories(core, mover: mover)
        assignments = AssignmentReporter(core)
        disks = DiskMonitor(core)

        inSync = InSyncProposer(core)
        replication = ReplicationStatus(core)
        let elections = ElectionReporter(core, inSync: inSync)
        truncation = FollowerTruncation(
            core, checkpoints: checkpoints, cleaner: cleaner, elections: elections)

        admission = NodeAdmission(core)
        growth = ClusterGrowth(core, admission: admission)
        snapshotter = MetadataSnapshotter(core)
        nodesWriter = ClusterNodesWriter(core)
        fencing = BrokerFencing(core)
        liveness = BrokerLiveness(core)
        forwarder = RequestForwarder(core)
        streamsTopics = StreamsTopicRequests(core, forwarder)
        topicCreator = AutoTopicCreator(core, forwarder)
        quorumServer = QuorumServer(
            core, admission: admission, growth: growth, snapshotter: snapshotter)
        quorumListener = QuorumListener(
            core, admission: admission, fencing: fencing, liveness: liveness, inSync: inSync,
            elections: elections, standby: disks.standby)

        producerIDs = ProducerIDAllocator(core)
        commits = CommitWaits(core)
        shareStates = ShareStateClient(core, commits: commits, topicCreator: topicCreator)
        groupDriver = GroupDriver(core)
        shareGroups = ShareGroupDriver(
            core, groups: groupDriver, commits: commits, states: shareStates)
        shareLag = ShareLagMeter(core, states: shareStates)
        lagMeter = GroupLagMeter(core, shares: shareLag)
        transactionDriver = TransactionDriver(core, producerIDs: producerIDs, commits: commits)
        verifier = TransactionVerifier(core)

        let files: [[PeriodicTask]] = [
            truncation.tasks, mover.tasks, repair.tasks, ReplicaRebuilder.tasks(of: core),
            trustedClock.tasks, LakeHolds.tasks(of: core),
            checkpoints.tasks(meanwhile: truncation.truncateFollowers), retention.tasks,
            disks.probeTasks, retention.removalTasks, snapshotter.tasks, nodesWriter.tasks,
            DirectoryFailures(core).tasks, TableJobs.tasks(of: core),
            core.services.flatMap { $0.tasks(of: core) },
            DirectoryEpochs.tasks(of: core), LossNotes.tasks(of: core),
            StrayFolders.tasks(of: core),
            FullFollowers(core, retention: retention).tasks, AbandonedHistory.tasks(of: core),
        ]
        let coordination: [[PeriodicTask]] = [
            disks.tasks, groupDriver.tasks, transactionDriver.tasks, core.doubtTasks,
            admission.tasks, fencing.tasks, SilenceDetector.tasks(of: core),
            ControllerTasks.forTokens(core),
            ControllerTasks.forArchive(core), growth.tasks,
            inSync.tasks, ControllerTasks.forLeaders(core), assignments.tasks,
            elections.tasks, OverruledSettings.tasks(of: core), ForgottenThrottles.tasks(of: core),
            NeglectedReplicas(core).tasks, ControllerTasks.forClosings(core),
            ControllerTasks.forClosure(core),
            MissingCredentials.tasks(of: core), shareStates.tasks, shareGroups.tasks, commits.tasks,
            CordonReporter.tasks(of: core), refusedProducers.tasks, ControllerTasks.forLevel(core),
        ]
        scheduler = TaskScheduler(
            core, trustedClock: trustedClock, files: Array(files.joined()),
            coordination: Array(coordination.joined()))
        core.fetchers.context.whenTruncating(core.signal.wake)
        core.fetchers.context.whenAnswered(core.silence.note(answerOf:at:))
        for service in core.services { service.attach(to: self) }
    }

    // MARK: What requests read of the core

    /// The features that run in this broker, in the order of their list.
    package var services: [any Service] { core.services }

    package var controller: Controller { core.controller }
    package var quorum: RaftQuorum { core.quorum }
    package var groups: GroupCoordinator { core.groups }
    package var transactions: TransactionCoordinator { core.transactions }

    /// What makes the logs durable; whoever starts a broker without threads runs its rounds.
    package var syncs: SyncQueue { core.syncs }

    package var deletedNames: DeletedNames { core.deletedNames }

    /// Whether the log of a new topic waits until that of a deleted one has left its place; this takes no lock.
    package var hasWaitingLogs: Bool { waitingLogs.value > 0 }

    /// The broker epoch: the number that the controller has given this incarnation.
    package var epoch: Int64 { core.epoch }

    /// The id that distinguishes this process from other runs of the same node.
    package var incarnation: Uuid { core.incarnation }

    /// Whether others may lead this broker's partitions.
    package var doubt: LeadershipDoubt { core.doubt }

    /// Which other brokers do not answer this one.
    package var silence: SilenceDetector { core.silence }

    /// Whether clients can use the broker: it takes part in the cluster.
    package var isServing: Bool { core.isServing }

    /// The problems that an operator should know of.
    package var alerts: NodeAlerts { core.alerts }

    /// Why metadata can be changed no more, if so: then the broker must be started anew.
    package var failure: ClusterError? {
        core.publisher.failure ?? core.storage.failure.withLock { $0 } ?? admission.displacement
            ?? quorum.uploader?.failure
            ?? quorum.log.failure.map { error in
                ClusterError.storage("The metadata log is out of service: \(error)")
            }
    }

    /// The replica of a partition, if this broker holds one.
    package func replica(of topic: Uuid, _ partition: Int32) -> Replica? {
        replicas.replica(of: topic, partition)
    }

    // MARK: Images

    /// The image in force; a loop reads the one that was posted to it.
    package var image: MetadataImage { core.image }

    /// Whether an image of this broker has the users and ACLs that were committed when the node started.
    ///
    /// The first users of a new cluster come together with its feature levels.
    package func isCaughtUp(in image: MetadataImage) -> Bool {
        !core.publisher.isHeld && !image.features.isEmpty
    }

    /// What a request watches to wait for a new image; ``LoopEvent/image(_:)`` wakes it.
    package var imageWatch: ObjectIdentifier { ObjectIdentifier(core.publisher) }

    /// Posts every new image to a loop.
    ///
    /// - Returns: the image in force.
    package func enlist(_ mailbox: Mailbox<LoopEvent>) -> MetadataImage {
        core.publisher.enlist(mailbox)
    }

    /// Stops posting to a loop.
    package func withdraw(_ mailbox: Mailbox<LoopEvent>) {
        core.publisher.withdraw(mailbox)
    }

    /// Posts to all enlisted loops.
    package func post(_ event: LoopEvent) {
        core.publisher.post(event)
    }
}
