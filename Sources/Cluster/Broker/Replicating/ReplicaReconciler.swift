import Bytes
import ClusterAlerts
import ClusterMetadata
import ClusterRaft
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import Scheduling
import Syscalls
import Telemetry

/// Keeps this broker's replicas at what the image says: opens, configures, retires.
///
/// One caller at a time: the publisher of images, or the start of the broker before it. Only
/// `ReplicaReconciler+Reopening` is for the thread that looks after files.
final class ReplicaReconciler: Sendable {
    /// The data directories, that with the metadata log first.
    let directories: [HostedDirectory]
    /// The paths of those that could not be used when the broker was started.
    let unusable: [String]
    let syncs: SyncQueue
    let disks: DiskWatch
    let services: [any Service]
    let memory: MemoryLedger
    let replicas = Replicas()
    let fetchers: ReplicaFetchers
    let coordinators: Coordinators
    let assignments = Lock(DirectoryAssignments())
    let undecided = Lock(UndecidedPartitions())
    private let interruptedMoves = Lock<[(TopicPartition, HostedDirectory)]>([])
    /// The replicas whose logs are to be opened again.
    let interrupted = Lock<[Replica]>([])
    let rebuilder = ReplicaRebuilder()
    let abandonedHistory: AbandonedHistory
    let deletedNames = DeletedNames()
    /// The number of logs that wait until the log before them has left its place.
    let waitingLogs = Tally()
    /// Why the broker cannot go on with the directories that are left.
    let failure = Lock<ClusterError?>(nil)
    let brokerLog: BrokerLog
    let faults: ReplicaFaultLog
    /// What the broker was started with.
    private let given: BrokerConfiguration
    /// The incarnation of this broker; nil once an image shows it as unfenced.
    ///
    /// Leaderships in earlier images belong to an earlier incarnation, which may have written and lost other records in
    /// the same epoch.
    let awaitedIncarnation = Lock<Uuid?>(nil)
    /// The topics of the last image that was followed while this broker could lead.
    private let followed = Lock<TopicTable?>(nil)
    private let time: Lock<Timestamp>
    private let messages: MessageMemory

    init(
        _ directories: [HostedDirectory], unusable: [String] = [], syncs: SyncQueue,
        services: [any Service], given: BrokerConfiguration, memory: MemoryLedger,
        fetchers: ReplicaFetchers, brokerLog: BrokerLog, now: Timestamp
    ) throws(Errno) {
        self.directories = directories
        self.unusable = unusable
        self.syncs = syncs
        disks = DiskWatch(directories, brokerLog: brokerLog)
        abandonedHistory = AbandonedHistory(on: directories[0].files.disk)
        self.services = services
        self.given = given
        self.memory = memory
        self.fetchers = fetchers
        faults = fetchers.context.faults
        coordinators = try Coordinators(given, memory: memory, log: brokerLog.log)
        self.brokerLog = brokerLog
        time = Lock(now)
        messages = MessageMemory(given, memory, brokerLog.log)
        fetchers.context.tell(now)
    }

    var node: Int32 { given.nodeID }

    private var mayLead: Bool { awaitedIncarnation.withLock { $0 == nil } }

    /// The files of the directory with the metadata log.
    var files: OpenFiles { directories[0].files }

    /// Where the metadata log is, and what is known of it from before this start.
    var metadataStorage: MetadataFiles.Storage {
        let history = directories[0].known.withLock { $0.history(of: MetadataLog.partition) }
        return .init(files: files, history: history, syncs: syncs, brokerLog: brokerLog)
    }

    /// The directory with a replica's log; nil if it has none.
    func directory(of replica: Replica) -> HostedDirectory? {
        let files = replica.files
        return directories.first { $0.files === files }
    }

    /// Those of the replicas that are in a directory.
    func share(of directory: HostedDirectory, in replicas: [Replica]) -> [Replica] {
        directories.count == 1 && unusable.isEmpty
            ? replicas : replicas.filter { $0.files === directory.files }
    }

    /// What the wall clock said last; new logs are opened with it.
    func tell(_ now: Timestamp) {
        time.withLock { $0 = now }
        fetchers.context.tell(now)
    }

    /// Notes that a replica was moving to a directory when the process ended.
    func noteInterruptedMove(of partition: TopicPartition, to directory: HostedDirectory) {
        interruptedMoves.withLock { $0.append((partition, directory)) }
    }

    func takeInterruptedMoves() -> [(TopicPartition, HostedDirectory)] {
        interruptedMoves.withLock { moves in
            guard !moves.isEmpty else { return [] }
            defer { moves = [] }
            return moves
        }
    }

    // MARK: Images

    /// The replicas that this broker gives up with a new image: those of deleted topics, and those that were
    /// moved to other brokers.
    private func departing(with changes: ImageChanges, to image: MetadataImage) -> [Replica] {
        let moved = changes.topics.compactMap { image.topics[$0] }.flatMap { topic in
            changedPartitions(of: topic).filter { !topic.partitions[$0].replicas.contains(node) }
                .compactMap { replicas.replica(of: topic.id, Int32($0)) }
        }
        let all = changes.removed.flatMap { replicas.all(of: $0.id) } + moved
        return all.sorted { $0.partition < $1.partition }
    }

    /// The partitions of a topic that have changed: a large one must not cost its size with each of its changes.
    private func changedPartitions(of topic: TopicImage) -> [Int] {
        topic.partitions.changed(since: followed.withLock { $0?[topic.id]?.partitions })
    }

    /// Brings the replicas, and the coordinators that go with them, to what a new image says.
    func follow(_ changes: ImageChanges, to image: MetadataImage) {
        if let own = image.brokers[node], !own.isFenced {
            awaitedIncarnation.withLock { if $0 == own.incarnation { $0 = nil } }
        }
        fetchers.follow(image)
        assignments.withLock { $0.imageOffset = image.offset }
        for topic in changes.removed { deletedNames.insert(topic.name) }
        for replica in departing(with: changes, to: image) {
            LakeHolds.noteEnd(of: replica, in: image, brokerLog.log)
            retire(replica)
        }
        let configurations = TopicConfigurations(image, on: node, given: given)
        messages.makeRoom(forMessagesOf: configurations.common.maxMessageBytes)
        for id in topics(touchedBy: changes, in: image) {
            guard let topic = image.topics[id] else { continue }
            let configuration = configurations[topic]
            messages.makeRoom(forMessagesOf: configuration.maxMessageBytes)
            let indices =
                changes.configs.isEmpty
                ? changedPartitions(of: topic) : Array(topic.partitions.indices)
            applyPartitionChange(indices, of: topic, configuration, in: image)
        }
        fetchers.begin()
        guard mayLead else { return }
        followed.withLock { $0 = image.topics }
        coordinators.follow(
            image, on: node, replicas, removedTopics: Set(changes.removed.map(\.name)),
            wallTime: time.withLock { $0 })
    }

    /// The topics to look at, in ascending order: all where a broker's configs have changed.
    private func topics(touchedBy changes: ImageChanges, in image: MetadataImage) -> [Uuid] {
        guard !changes.configs.contains(where: { $0.kind == .broker || $0 == .cluster }) else {
            return image.topics.all.map(\.id).sorted()
        }
        let configured = changes.configs.compactMap { resource in
            resource.kind == .topic ? image.topics[resource.name]?.id : nil
        }
        return changes.topics.union(configured).sorted()
    }

    private func applyPartitionChange(
        _ indices: [Int], of topic: TopicImage, _ configuration: TopicConfiguration,
        in image: MetadataImage
    ) {
        for index in indices where topic.partitions[index].replicas.contains(node) {
            let partition = topic.partitions[index]
            let known = replicas.replica(of: topic.id, Int32(index))
            let replica =
                known.flatMap { retireIfLost($0, partition) ? nil : $0 }
                ?? openNew(topic, Int32(index), partition, configuration)
            applyPartitionChange(partition, by: replica, configuration, in: image)
        }
    }

    private func applyPartitionChange(
        _ partition: PartitionImage, by replica: Replica, _ configuration: TopicConfiguration,
        in image: MetadataImage
    ) {
        prepare(replica, configuration, in: image)
        guard partition.leader != node || mayLead && prepareToLead(replica, partition) else {
            return
        }
        if let first = replica.applyPartitionChange(partition, on: node, configuration) {
            fetchers.context.truncate(first)
        }
        faults.logAborts(of: replica)
        undecided.withLock { $0.note(partition, as: PartitionKey(replica), on: node) }
        fetchers.follow(replica, partition)
    }

    /// - Returns: false if the controller must first raise the epoch above that of the log's last batch.
    private func prepareToLead(_ replica: Replica, _ partition: PartitionImage) -> Bool {
        guard let report = replica.report(ifAheadOf: partition.leaderEpoch) else {
            replica.isOfAbandonedHistory = false
            return true
        }
        fetchers.forget(report.partition)
        undecided.withLock { $0.note(ahead: report) }
        return false
    }

    /// Tells the services of a replica, and the replica what the object store has.
    ///
    /// It must know that before it takes the start of its log for that of the partition.
    private func prepare(
        _ replica: Replica, _ configuration: TopicConfiguration, in image: MetadataImage
    ) {
        let index = replica.partition.partition.rawValue
        guard let partition = image.topics[replica.topicID]?.partition(index) else { return }
        for service in services { service.follow(replica, partition, configuration, in: image) }
        if image.tierName != nil { replica.follow(tierOf: partition) }
    }

    /// Copies the partitions that other brokers lead, at the start of a broker.
    ///
    /// Those that an image from before the start has this broker lead wait for their next epoch.
    func followOthers(in image: MetadataImage) {
        fetchers.follow(image)
        let configurations = TopicConfigurations(image, on: node, given: given)
        for topic in image.topics.all {
            let configuration = configurations[topic]
            for (index, partition) in topic.partitions.enumerated()
            where partition.replicas.contains(node) && partition.leader != node {
                guard let replica = replicas.replica(of: topic.id, Int32(index)) else { continue }
                applyPartitionChange(partition, by: replica, configuration, in: image)
            }
        }
        fetchers.begin()
    }

    /// Lets go of a replica once the controller knows that its records are gone: it is in no directory, or its log
    /// is damaged.
    ///
    /// - Returns: whether it begins anew.
    private func retireIfLost(_ replica: Replica, _ partition: PartitionImage) -> Bool {
        guard partition.directory(on: node) == .lostDirectory else { return false }
        if let directory = directory(of: replica) {
            guard rebuilder.isGivenUp(replica) else {
                // It has begun anew, but the controller may have heard of the loss once more.
                assignments.withLock { $0.note(directory.id, of: PartitionKey(replica)) }
                return false
            }
            guard rebuilder.setAside(replica, in: directory, brokerLog.log) else { return false }
        }
        retire(replica)
        return true
    }

    /// Lets go of a replica, and moves its directory out of the way.
    private func retire(_ replica: Replica) {
        replica.endService()
        let directory = directory(of: replica)
        replicas.remove(replica)
        fetchers.forget(PartitionKey(replica))
        undecided.withLock { $0.forget(PartitionKey(replica)) }
        let hadPast = replica.retire()
        directory?.count(-1)
        directory?.retirements.retire(replica, hadPast: hadPast)
        // What the disk refuses is tried again before the name is used.
        for other in directories { try? other.copies.discard(replica.partition) }
    }

    // MARK: Opening

    /// Sets aside the directories that belong to no topic of the image, before logs are opened.
    ///
    /// `deleted` are topics that are known to have been deleted.
    func sortOut(against image: MetadataImage, deleted: Set<Uuid>) throws(ClusterError) {
        for directory in directories {
            do throws(Errno) {
                let foreign = try directory.retired.sortOut(
                    against: image, deleted: deleted, known: directory.known.withLock { $0 },
                    copies: directory.copies, on: node)
                directory.known.withLock { known in
                    for partition in foreign { known.forget(partition) }
                }
            } catch {
                throw .storage("The data directory \(directory.path) cannot be read: \(error)")
            }
        }
    }

    /// Opens the replicas that an image gives this broker, on so many threads at a time.
    func openAll(of image: MetadataImage, threads: Int) {
        let configurations = TopicConfigurations(image, on: node, given: given)
        var work: [OpeningWork] = []
        let assigner = DirectoryAssigner(in: self)
        messages.makeRoom(forMessagesOf: configurations.common.maxMessageBytes)
        for topic in image.topics.all.sorted(by: { $0.id < $1.id }) {
            let configuration = configurations[topic]
            messages.makeRoom(forMessagesOf: configuration.maxMessageBytes)
            for (index, partition) in topic.partitions.enumerated()
            where partition.replicas.contains(node) {
                let name = TopicPartition(
                    topic: topic.name, partition: PartitionIndex(rawValue: Int32(index)))
                work.append(
                    OpeningWork(
                        topic: topic, partition: name, configuration: configuration,
                        directory: assigner.directory(for: name, of: topic.id, partition, on: node))
                )
            }
        }
        // A node in the place of Kafka begins empty on purpose.
        if KafkaSuccession(of: node, in: image) == nil { assigner.report() }
        let threads = loadThreads(given: threads, logs: work.count)
        ThreadGroup.forEach(work.count, threads: threads, name: "strom-load") {
            [self, work] index in
            open(work[index], in: image)
        }
    }

    /// After a crash the threads mostly wait for syncs, and a disk does many of them at a time.
    private func loadThreads(given threads: Int, logs: Int) -> Int {
        let isClean = directories.allSatisfy { $0.known.withLock { $0.isClean } }
        return threads == 1 || isClean ? threads : threads * min(1 + logs / 256, 8)
    }

    private struct OpeningWork: Sendable {
        let topic: TopicImage
        let partition: TopicPartition
        let configuration: TopicConfiguration
        /// Nil if the replica is offline.
        let directory: HostedDirectory?
    }

    private func open(_ work: OpeningWork, in image: MetadataImage) {
        guard let directory = work.directory else {
            return addOffline(work.partition, work.topic, work.configuration)
        }
        let history = directory.known.withLock { $0.history(of: work.partition) }
        let replica = Replica(
            opening: work.partition, of: work.topic.id, configuration: work.configuration,
            files: directory.files, syncs: syncs, history: history,
            startIfEmpty: work.topic.startOfLostLog(work.partition.partition.rawValue, on: node),
            now: time.withLock { $0 })
        if abandonedHistory.isPending { replica.isOfAbandonedHistory = replica.isInUse }
        prepare(replica, work.configuration, in: image)
        add(replica)
    }

    /// Adds a replica without a directory, of which the operator was told.
    private func addOffline(
        _ partition: TopicPartition, _ topic: TopicImage, _ configuration: TopicConfiguration
    ) {
        let replica = Replica(
            unopened: partition, of: topic.id, configuration: configuration, syncs: syncs,
            because: .disk(.noSuchFile))
        _ = replica.takeFault()
        replicas.add(replica)
    }

    /// Opens a replica that the broker did not have when it started.
    ///
    /// What lies at its place is not its own: a log of the name that could not be moved away.
    private func openNew(
        _ topic: TopicImage, _ index: Int32, _ image: PartitionImage,
        _ configuration: TopicConfiguration
    ) -> Replica {
        let partition = TopicPartition(
            topic: topic.name, partition: PartitionIndex(rawValue: index))
        let directory = DirectoryAssigner(in: self).directory(
            forNew: image, of: topic.id, index, on: node)
        guard directory.retirements.isFree(partition) else {
            return openLater(partition, of: topic, configuration, in: directory)
        }
        do throws(Errno) {
            try directory.clearPlace(for: partition, of: topic.id)
        } catch {
            return add(
                Replica(
                    unopened: partition, of: topic.id, configuration: configuration,
                    files: directory.files, syncs: syncs, because: .disk(error)))
        }
        return add(
            Replica(
                opening: partition, of: topic.id, configuration: configuration,
                files: directory.files, syncs: syncs, history: .none,
                startIfEmpty: topic.startOfLostLog(index, on: node), now: time.withLock { $0 }))
    }

    @discardableResult
    private func add(_ replica: Replica) -> Replica {
        replicas.add(replica)
        noteIfInterrupted(replica)
        faults.logFault(of: replica)
        return replica
    }
}
