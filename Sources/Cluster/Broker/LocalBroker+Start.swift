package import Bytes
import ClusterAlerts
import ClusterController
package import ClusterMetadata
package import ClusterPeers
import ClusterRaft
import ClusterReplication
package import Configuration
import EventLoop
import KafkaProtocol
package import LogEngine
package import Scheduling
package import Syscalls
package import Telemetry

/// What a broker finds when it starts.
package struct BrokerEnvironment: Sendable {
    /// The root of the data directory.
    package var disk: any Disk
    /// Make the features that run in the broker.
    package var services: [ServiceFactory] = []
    package var clusterID: String
    /// The data directory's identifier, as `meta.properties` has it.
    package var directoryID: Uuid
    /// The ids that it had before.
    package var formerIDs: [Uuid] = []
    /// The path of the data directory as the settings have it.
    package var path = ""
    /// Whether it can have partitions, and not only the metadata log.
    package var holdsPartitions = true
    package var otherDirectories: [LogDirectoryInfo] = []
    /// The paths of data directories that cannot be used.
    package var unusableDirectories: [String] = []
    /// Whether the broker before was stopped in order.
    package var wasStoppedClean: Bool
    /// Where the broker can be reached by now.
    package var endpoints: [Endpoint]
    /// Where other nodes reach it: the same endpoints, each with a host.
    package var nodeEndpoints: [Endpoint]
    /// Where the nodes of the quorum reach this one; empty if they use the endpoints of the brokers.
    package var controllerEndpoints: [Endpoint] = []
    /// Whether this node begins as the only voter if all bootstrap servers are new.
    package var formsQuorum = false
    /// Whether the data directory was created by this start.
    package var isNew: Bool
    /// Whether Apache Kafka has written the data directory.
    package var isOfKafka = false
    /// The monotonic clock.
    package var clock: @Sendable () -> Instant
    /// How many files of logs may be open at a time.
    package var openFiles: Int
    /// How many bytes of a log the next start may read again, so that nothing beside it need be written.
    package var smallTail: Int
    /// Bytes of the machine's memory; 0 where they are not known.
    package var memory: Int
    /// Files of the start that are written and not in their places; the broker puts them there
    /// before it takes part.
    package var replacements: Replacements
    /// Where an operator is told what went wrong.
    package var log: Log
    package var network: PeerNetworkFactory
    /// In a simulation: does what would be the work of the quorum's threads.
    package var later: Execution.Scheduler?
    /// The same for the threads of services.
    ///
    /// Without it, a broker without threads does their work at once.
    package var serviceWork: Execution.Scheduler?
    /// Counts the bytes that producers write.
    let produced = ChangeCount()

    package init(
        disk: any Disk, clusterID: String, directoryID: Uuid, wasStoppedClean: Bool,
        endpoints: [Endpoint], nodeEndpoints: [Endpoint]? = nil, isNew: Bool = false,
        clock: @escaping @Sendable () -> Instant = { .now() }, openFiles: Int = 1024,
        smallTail: Int = 64 << 10, memory: Int = 0,
        replacements: Replacements? = nil, log: Log = Logs.silent,
        security: PeerSecurity = PeerSecurity()
    ) {
        self.disk = disk
        self.clusterID = clusterID
        self.directoryID = directoryID
        self.wasStoppedClean = wasStoppedClean
        self.endpoints = endpoints
        self.nodeEndpoints = nodeEndpoints ?? endpoints
        self.isNew = isNew
        self.clock = clock
        self.openFiles = openFiles
        self.smallTail = smallTail
        self.memory = memory
        self.replacements = replacements ?? Replacements(on: disk)
        self.log = log
        network = Self.network(of: clusterID, with: security)
    }

    /// Sets how the broker connects to other nodes.
    package mutating func connect(with security: PeerSecurity) {
        network = Self.network(of: clusterID, with: security)
    }

    private static func network(of clusterID: String, with security: PeerSecurity)
        -> PeerNetworkFactory
    {
        { clientID, timer in
            Peers(clientID: clientID, clusterID: clusterID, security: security, timer: timer)
        }
    }
}

extension LocalBroker {
    /// Starts a broker on what lies on the disk.
    ///
    /// Each start is a new incarnation: it registers, and gets a new broker epoch, and two
    /// new leader epochs for each partition (log-format.md, *Epochs*). A broker that is the only voter
    /// of its cluster leads its partitions on return; all others go through ``Joining``.
    ///
    /// With `threads`, logs are opened and synced by threads of the broker's own. Without, all
    /// happens on the caller's, and whoever runs the broker runs ``syncs`` too.
    package static func start(
        _ environment: BrokerEnvironment, configuration: BrokerConfiguration,
        random: any RandomNumberGenerator & Sendable, now: Timestamp, threads: Bool
    ) throws(ClusterError) -> LocalBroker {
        var (environment, configuration, random) = (environment, configuration, random)
        var replacements = environment.replacements
        let reserve = Reserve(on: environment.disk)
        let isLent = reserve.giveBackIfNeeded()
        let others = environment.otherDirectories.map { Reserve(on: $0.disk) }
            .filter { $0.giveBackIfNeeded() }
        let incarnation = Uuid.random(using: &random)
        let reconciler = try reconciler(
            environment, configuration, random: random, threads: threads, now: now)
        reconciler.awaitedIncarnation.withLock { $0 = incarnation }
        // What is refused is refused before anything is written.
        var formatted =
            environment.isOfKafka && environment.isNew
            ? try KafkaBootstrap.records(on: environment.disk) : []
        let files = try MetadataFiles.open(
            configuration, clusterID: environment.clusterID, reconciler.metadataStorage,
            replacesDamage: !environment.isNew && !environment.isOfKafka, now: now)
        if files.isIncomplete,
            !files.isOnlyVoter(environment.key(configuration), environment.clusterID)
        {
            try environment.replaceReplica(
                &configuration, brokerLog: reconciler.brokerLog, random: &random,
                adding: &replacements)
            reconciler.directories[0].rename(to: environment.directoryID)
        }
        try environment.recallOthers(&configuration, after: files.election)
        let member = ClusterMember(environment, configuration, incarnation, reconciler.brokerLog)
        // A directory that has lost its metadata log counts as new, and has its former id.
        let admission = try Admission(
            configuration, incarnation: incarnation, files.log,
            isNew: environment.isNew && environment.formerIDs.isEmpty, clock: environment.clock,
            brokerLog: reconciler.brokerLog)
        let opened = try RaftQuorum.open(
            environment.quorum(configuration, member, admission, threads: threads), files,
            seed: random.next(), adding: &replacements, now: now)
        if !environment.isNew, opened.image.features.isEmpty {
            // The first start has ended before a controller has appended them.
            formatted = try KafkaBootstrap.records(on: environment.disk)
        }
        let isAlone = opened.epoch != nil
        if isAlone {
            try reconciler.sortOut(against: opened.image, deleted: opened.deleted)
            // The recovery of logs does without the room that it does not find; what comes after cannot.
            if isLent { reserve.take(Reserve.byteCount / 4) }
            reconciler.openAll(
                of: opened.image, threads: threads ? configuration.logs.recoveryThreads : 1)
            if isLent { reserve.giveBackIfNeeded() }
        }
        let broker = LocalBroker(
            Parts(
                configuration: configuration, clusterID: environment.clusterID, member: member,
                produced: environment.produced,
                controller: Controller(
                    quorum: opened.quorum, image: opened.image, epoch: opened.epoch,
                    configuration: configuration, memory: reconciler.memory, random: random,
                    formatted: formatted),
                quorum: opened.quorum,
                publisher: MetadataPublisher(
                    quorum: opened.quorum, reconciler: reconciler, image: opened.image,
                    next: opened.next, isHeld: !isAlone),
                reconciler: reconciler, retentionClock: try retentionClock(from: environment.disk)))
        opened.quorum.tell(broker)
        member.serve(opened.quorum)
        broker.noteHistory()
        member.watch(reconciler.disks)
        if isAlone {
            try broker.register(environment, incarnation, now: now)
            broker.assignReplicas(now: now)
            try broker.takePart(placing: &replacements, &environment, now: now)
            // The start changes nothing of a partition that another broker leads and this one is not in sync with.
            if broker.image.brokers.count > 1 { reconciler.followOthers(in: broker.image) }
        } else {
            try broker.place(&replacements, &environment)
        }
        if threads { try broker.startSyncs() }
        if opened.needsSnapshot { broker.snapshotMetadata(now: now) }
        if isLent { reserve.take() }
        for other in others { other.take() }
        return broker
    }

    /// Keeps room on the disk for the next start; to be called once clients are served.
    package func reserveRoom() {
        for directory in reconciler.directories { Reserve(on: directory.files.disk).take() }
    }

    static func reconciler(
        _ environment: BrokerEnvironment, _ configuration: BrokerConfiguration,
        random: any RandomNumberGenerator & Sendable = SystemRandomNumberGenerator(),
        threads: Bool = false, now: Timestamp
    ) throws(ClusterError) -> ReplicaReconciler {
        let brokerLog = BrokerLog(to: environment.log)
        let memory = MemoryLedger(configuration, of: environment.memory)
        var environment = environment
        if environment.path.isEmpty { environment.path = configuration.dataDirectories.first ?? "" }
        do throws(Errno) {
            let directories = try environment.directories(brokerLog: brokerLog)
            let context = ServiceContext(
                configuration: configuration, clock: environment.clock,
                files: directories[0].files, random: random,
                execution: Execution(threads: threads, scheduler: environment.serviceWork),
                memory: memory, produced: environment.produced, log: brokerLog.log,
                alerts: brokerLog.alerts)
            return try ReplicaReconciler(
                directories, unusable: environment.unusableDirectories,
                syncs: SyncQueue(
                    disk: environment.disk, others: environment.otherDirectories.map(\.disk)),
                services: try environment.services.map { factory throws(Errno) in
                    try factory.make(context)
                }.compactMap { $0 },
                given: configuration, memory: memory,
                fetchers: ReplicaFetchers(
                    configuration, network: environment.network, clock: environment.clock,
                    faults: ReplicaFaultLog(to: environment.log)),
                brokerLog: brokerLog, now: now)
        } catch {
            throw .storage("The data directory cannot be read: \(error)")
        }
    }

    private static func retentionClock(
        from disk: any Disk
    ) throws(ClusterError) -> RetentionClock {
        do throws(Errno) {
            return try RetentionClock.load(from: disk)
        } catch {
            throw .storage("The data directory cannot be read: \(error)")
        }
    }

    /// Registers the broker with the controller of the same node.
    private func register(
        _ environment: BrokerEnvironment, _ incarnation: Uuid, now: Timestamp
    ) throws(ClusterError) {
        guard configuration.roles.isBroker else { return }
        var own = Registration(
            id: nodeID, incarnation: incarnation,
            endpoints: isClustered ? environment.nodeEndpoints : environment.endpoints,
            rack: configuration.rack, directories: environment.registeredDirectories)
        own.storedEpochs = member.directoryEpochs.found
        let registration = try controller.register(own, now: now)
        member.change { lifecycle, _ in lifecycle.resume(epoch: registration.value) }
        storeEpochOnce()
    }

    /// Unfences the broker, if the node is one, and waits until that is in force.
    ///
    /// The files of the start are synced first, and then, with their new names, the metadata log.
    private func takePart(
        placing replacements: inout Replacements, _ environment: inout BrokerEnvironment,
        now: Timestamp
    ) throws(ClusterError) {
        let decision: Controller.Decision<Void>
        if configuration.roles.isBroker {
            askForProducerIDs(now: now)
            decision = try controller.unfence(nodeID, epoch: epoch, now: now)
        } else {
            decision = try controller.bootstrap(now: now)
        }
        do throws(Errno) {
            quorum.log.noteNames(in: try replacements.rename())
            try environment.placeOthers()
        } catch {
            throw .storage("The data directory cannot be written: \(error)")
        }
        syncs.runRound()
        quorum.finishDecisions()
        if let failure { throw failure }
        guard image.offset >= decision.offset else {
            throw .storage("The metadata log cannot be made durable")
        }
        serving.withLock { $0 = true }
    }

    /// Puts the files of the start in their places, before other nodes hear of this one.
    private func place(
        _ replacements: inout Replacements, _ environment: inout BrokerEnvironment
    ) throws(ClusterError) {
        do throws(Errno) {
            try replacements.place()
            try environment.placeOthers()
        } catch {
            throw .storage("The data directory cannot be written: \(error)")
        }
    }

    private func startSyncs() throws(ClusterError) {
        do throws(Errno) {
            try syncs.start(threads: configuration.logs.syncThreads)
        } catch {
            throw .storage("No thread can be started: \(error)")
        }
    }
}
