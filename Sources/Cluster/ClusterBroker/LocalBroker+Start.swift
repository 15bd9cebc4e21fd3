import Bytes
import ClusterController
package import ClusterMetadata
import ClusterRaft
package import Configuration
import KafkaProtocol
import LogEngine
package import Syscalls
import Telemetry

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
        var environment = environment
        var configuration = configuration
        var random = random
        var replacements = environment.replacements
        let reserve = Reserve(on: environment.disk)
        let isLent = reserve.giveBackIfNeeded()
        let others = environment.otherDirectories.map { Reserve(on: $0.disk) }
            .filter { $0.giveBackIfNeeded() }
        let incarnation = Uuid.random(using: &random)
        let resources = try BrokerResources(
            environment, configuration, random: random, threads: threads, now: now)
        let reconciler = ReplicaReconciler(resources, given: configuration)
        reconciler.awaitedIncarnation.withLock { $0 = incarnation }
        // What is refused is refused before anything is written.
        var formatted =
            environment.isOfKafka && environment.isNew
            ? try KafkaBootstrap.records(on: environment.disk) : []
        let files = try environment.metadataFiles(
            configuration, resources.storage.metadataStorage, now: now)
        if files.isIncomplete,
            !files.isOnlyVoter(environment.key(configuration), environment.clusterID)
        {
            try environment.replaceReplica(
                &configuration, brokerLog: resources.brokerLog, random: &random,
                adding: &replacements)
            resources.storage.directories[0].rename(to: environment.directoryID)
        }
        try environment.recallOthers(&configuration, after: files.election)
        let member = ClusterMember(environment, configuration, incarnation, resources.brokerLog)
        // A directory that has lost its metadata log counts as new, and has its former id.
        let admission = try Admission(
            configuration, incarnation: incarnation, files.log,
            isNew: environment.isNew && environment.formerIDs.isEmpty, clock: environment.clock,
            brokerLog: resources.brokerLog)
        var dependencies = environment.quorum(configuration, member, admission, threads: threads)
        dependencies.archive = environment.archive
        let opened = try RaftQuorum.open(
            dependencies, files,
            seed: random.next(), adding: &replacements, now: now)
        if environment.isOfKafka { try opened.image.refuseUnknownLevels() }
        if !environment.isNew, opened.image.features.isEmpty {
            // The first start has ended before a controller has appended them.
            formatted = try KafkaBootstrap.records(on: environment.disk)
        }
        let isAlone = opened.epoch != nil
        if isAlone {
            try reconciler.sortOut(against: opened.image, deleted: opened.deleted)
            // The same holds for the recovery of logs.
            if isLent { reserve.take(Reserve.byteCount / 4) }
            reconciler.openAll(
                of: opened.image, threads: threads ? configuration.logs.recoveryThreads : 1)
            if isLent { reserve.giveBackIfNeeded() }
        }
        let core = BrokerCore(
            configuration, member: member,
            controller: Controller(
                quorum: opened.quorum, image: opened.image, epoch: opened.epoch,
                configuration: configuration, memory: resources.memory, random: random,
                formatted: formatted),
            quorum: opened.quorum,
            publisher: MetadataPublisher(
                quorum: opened.quorum, reconciler: reconciler, image: opened.image,
                next: opened.next, isHeld: !isAlone, deleted: opened.deleted,
                node: configuration.nodeID, log: resources.brokerLog.log),
            resources: resources)
        let broker = LocalBroker(
            core, clusterID: environment.clusterID, produced: environment.produced,
            retentionClock: try retentionClock(from: environment.disk))
        opened.quorum.tell(broker.quorumListener)
        member.serve(opened.quorum)
        broker.admission.noteHistory()
        member.watch(resources.storage.disks)
        if isAlone {
            try broker.register(environment, incarnation, now: now)
            broker.assignments.report(now: now)
            try broker.takePart(placing: &replacements, &environment, now: now)
            CordonReporter.report(for: core, now: now)
            // The start changes nothing of a partition that another broker leads and this one is not in sync with.
            if broker.image.brokers.count > 1 { reconciler.followOthers(in: broker.image) }
        } else {
            try broker.place(&replacements, &environment)
        }
        if threads { try broker.startSyncs() }
        if opened.needsSnapshot { broker.snapshotter.snapshotMetadata(now: now) }
        if isLent { reserve.take() }
        for other in others { other.take() }
        return broker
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
            endpoints: core.isClustered ? environment.nodeEndpoints : environment.endpoints,
            rack: configuration.rack, directories: environment.registeredDirectories,
            relayPorts: configuration.diskless.relayPorts,
            settings: RegisteredSettings(of: configuration))
        own.storedEpochs = core.member.directoryEpochs.found
        own.losses = core.storage.losses.report
        let registration = try controller.register(own, now: now)
        core.member.change { lifecycle, _ in lifecycle.resume(epoch: registration.value) }
        DirectoryEpochs.storeOnce(of: core)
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
            producerIDs.askForProducerIDs(now: now)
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
        try quorum.uploader?.finish()
        quorum.finishDecisions()
        if let failure { throw failure }
        guard image.offset >= decision.offset else {
            throw .storage("The metadata log cannot be made durable")
        }
        core.storage.losses.endReport(replicas)
        core.hasJoined = true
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

extension BrokerEnvironment {
    fileprivate mutating func metadataFiles(
        _ configuration: BrokerConfiguration, _ storage: MetadataFiles.Storage, now: Timestamp
    ) throws(ClusterError) -> MetadataFiles {
        guard let archive else {
            return try MetadataFiles.open(
                configuration, clusterID: clusterID, storage, replacesDamage: !isNew && !isOfKafka,
                now: now)
        }
        // An empty directory does not make the cluster a new one.
        if archive.end > .zero { isNew = false }
        return try MetadataFiles.replace(with: archive, configuration, storage, now: now)
    }
}
