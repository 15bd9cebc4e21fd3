import Bytes
import ClusterController
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import Scheduling
import Syscalls
import Telemetry

/// Makes this broker's replicas match the metadata image.
///
/// For each new image it retires the replicas that the broker no longer has, opens the new ones, and makes each a leader
/// or a follower. ``MetadataPublisher`` publishes the image only afterwards, so a request that sees a partition in the
/// image also finds its replica. A replica leads only after an image has shown this incarnation as unfenced.
///
/// It has one caller at a time: the start of the broker, and then the publisher.
final class ReplicaReconciler: Sendable {
    private let storage: NodeStorage
    private let services: [any Service]
    private let replicas: Replicas
    private let fetchers: ReplicaFetchers
    private let faults: ReplicaFaultLog
    private let coordinators: Coordinators
    private let undecided: Lock<UndecidedPartitions>
    private let rebuilder: ReplicaRebuilder
    private let reopener: ReplicaReopener
    private let deletedNames: DeletedNames
    private let brokerLog: BrokerLog
    private let wallClock: Lock<Timestamp>
    /// What the broker was started with.
    private let given: BrokerConfiguration
    /// The incarnation of this broker; nil once an image shows it as unfenced.
    ///
    /// Leaderships in earlier images belong to an earlier incarnation, which may have written and lost other records in
    /// the same epoch.
    let awaitedIncarnation = Lock<Uuid?>(nil)
    /// The topics of the last image that was followed while this broker could lead.
    private let followed = Lock<TopicTable?>(nil)
    private let messages: MessageMemory
    private let interleave: @Sendable () -> Void

    init(_ resources: BrokerResources, given: BrokerConfiguration) {
        storage = resources.storage
        services = resources.services
        replicas = resources.replicas
        fetchers = resources.fetchers
        faults = resources.fetchers.context.faults
        coordinators = resources.coordinators
        undecided = resources.undecided
        rebuilder = resources.rebuilder
        reopener = resources.reopener
        deletedNames = resources.deletedNames
        brokerLog = resources.brokerLog
        wallClock = resources.wallClock
        interleave = resources.interleave
        self.given = given
        messages = MessageMemory(given, resources.memory, resources.brokerLog.log)
    }

    private var node: Int32 { given.nodeID }

    private var mayLead: Bool { awaitedIncarnation.withLock { $0 == nil } }

    // MARK: Images

    /// Refuses an image in which another process has followed this one: what this node leads there, that process does.
    func checkIncarnation(in image: MetadataImage, after old: MetadataImage) throws(ClusterError) {
        guard let before = old.brokers[node], let after = image.brokers[node],
            before.incarnation != after.incarnation, awaitedIncarnation.withLock({ $0 == nil })
        else { return }
        throw .displaced(node)
    }

    /// The replicas that this broker gives up with a new image: those of deleted topics, those that were
    /// moved to other brokers, and the children of a rescaling that has ended without its switch.
    private func departing(with changes: ImageChanges, to image: MetadataImage) -> [Replica] {
        let moved = changes.topics.compactMap { image.topics[$0] }.flatMap { topic in
            changedPartitions(of: topic).compactMap { index -> Replica? in
                let partition: PartitionImage = topic.allPartitions[index]
                let replica: Replica? = replicas.replica(of: topic.id, Int32(index))
                // Each leader epoch of a diskless partition begins with an empty cache.
                let isOver: Bool =
                    partition.diskless != nil && replica?.leaderEpoch != partition.leaderEpoch
                return isOver || !partition.replicas.contains(node) ? replica : nil
            }
        }
        let givenUp: [Replica] = changes.topics.compactMap { image.topics[$0] }.flatMap { topic in
            guard let scaling = topic.scaling else { return [Replica]() }
            return replicas.all(of: topic.id).filter { replica in
                let index: Int32 = replica.partition.partition.rawValue
                let born: Int32? = replica.configuration.definition.state.scaling?.firstEpoch(
                    of: index)
                return born != nil && born != scaling.firstEpoch(of: index)
                    && !moved.contains { $0 === replica }
            }
        }
        let all = changes.removed.flatMap { replicas.all(of: $0.id) } + moved + givenUp
        return all.sorted { $0.partition < $1.partition }
    }

    /// Returns the changed partitions of a topic, so that a change costs the same in a topic of any size.
    private func changedPartitions(of topic: TopicImage) -> [Int] {
        topic.allPartitions.changed(since: followed.withLock { $0?[topic.id]?.allPartitions })
    }

    /// Brings the replicas, and the coordinators that go with them, to what a new image says.
    func follow(_ changes: ImageChanges, to image: MetadataImage) {
        storage.cordon(by: image, given: given)
        if let own = image.brokers[node], !own.isFenced {
            awaitedIncarnation.withLock { if $0 == own.incarnation { $0 = nil } }
        }
        fetchers.follow(image)
        storage.assignments.withLock { $0.imageOffset = image.offset }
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
                ? changedPartitions(of: topic) : Array(topic.allPartitions.indices)
            applyPartitionChange(indices, of: topic, configuration, in: image)
        }
        fetchers.begin()
        interleave()
        guard mayLead else { return }
        followed.withLock { $0 = image.topics }
        coordinators.follow(
            image, on: node, replicas, removedTopics: Set(changes.removed.map(\.name)),
            wallTime: wallClock.withLock { $0 })
        interleave()
    }

    /// Returns the topics to reconcile in ascending order; that is all of them if a broker's configs have changed.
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
        for index in indices where hosts(topic.allPartitions[index], in: image) {
            let partition = topic.allPartitions[index]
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
        if partition.leader == node {
            replica.expectReturns(to: partition, now: wallClock.withLock { $0 }) {
                image.canBeInSync(($0, -1), with: partition)
            }
        }
        if let first = replica.applyPartitionChange(
            partition, on: node, configuration, closure: image.closure)
        {
            fetchers.context.truncate(first)
        }
        faults.logAborts(of: replica)
        undecided.withLock { $0.note(partition, as: PartitionKey(replica), on: node) }
        fetchers.follow(replica, partition)
    }

    /// Whether this process needs a replica; of a diskless partition only if its own write-ahead log has the epoch.
    private func hosts(_ partition: PartitionImage, in image: MetadataImage) -> Bool {
        guard let wal = partition.diskless?.wal else { return partition.replicas.contains(node) }
        return mayLead && partition.leader == node
            && image.wals[wal]?.incarnation == image.brokers[node]?.incarnation
    }

    /// - Returns: false if the controller must first raise the epoch above that of the log's last batch.
    private func prepareToLead(_ replica: Replica, _ partition: PartitionImage) -> Bool {
        guard partition.diskless == nil,
            let report = replica.report(ifAheadOf: partition.leaderEpoch)
        else {
            replica.isOfAbandonedHistory = false
            return true
        }
        fetchers.forget(report.partition)
        undecided.withLock { $0.note(ahead: report) }
        return false
    }

    /// Passes a replica to the services, and gives the replica its state in the object store.
    ///
    /// The replica needs that state before it takes the start of its log for the start of the partition.
    private func prepare(
        _ replica: Replica, _ configuration: TopicConfiguration, in image: MetadataImage
    ) {
        let index = replica.partition.partition.rawValue
        guard let partition = image.topics[replica.topicID]?.anyPartition(index) else { return }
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
            for (index, partition) in topic.allPartitions.enumerated()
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
        guard partition.directory(on: node) == .lostDirectory, partition.diskless == nil else {
            return false
        }
        if let directory = storage.directory(of: replica) {
            guard rebuilder.isGivenUp(replica) else {
                // It has begun anew, but the controller may have heard of the loss once more.
                storage.assignments.withLock { $0.note(directory.id, of: PartitionKey(replica)) }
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
        interleave()
        let directory = storage.directory(of: replica)
        replicas.remove(replica)
        fetchers.forget(PartitionKey(replica))
        undecided.withLock { $0.forget(PartitionKey(replica)) }
        let hadPast = replica.retire()
        directory?.count(-1)
        directory?.retirements.retire(replica, hadPast: hadPast)
        // What the disk refuses is tried again before the name is used.
        for other in storage.directories { try? other.copies.discard(replica.partition) }
    }

    // MARK: Opening

    /// Sets aside the directories that belong to no topic of the image, before logs are opened.
    ///
    /// `deleted` are topics that are known to have been deleted. `before` is the image with which the broker was started.
    func sortOut(
        against image: MetadataImage, after before: MetadataImage? = nil, deleted: Set<Uuid>
    ) throws(ClusterError) {
        let before = storage.abandonedHistory.isPending ? nil : before
        for directory in storage.directories {
            do throws(Errno) {
                let foreign = try directory.retired.sortOut(
                    against: image, after: before, deleted: deleted,
                    known: directory.known.withLock { $0 },
                    copies: directory.copies, on: node)
                directory.known.withLock { known in
                    for partition in foreign { known.forget(partition) }
                }
            } catch {
                throw .storage("The data directory \(directory.path) cannot be read: \(error)")
            }
        }
    }

    /// Opens the replicas that an image assigns to this broker, on several threads.
    func openAll(of image: MetadataImage, threads: Int) {
        storage.cordon(by: image, given: given)
        let configurations = TopicConfigurations(image, on: node, given: given)
        var work: [OpeningWork] = []
        let assigner = DirectoryAssigner(
            in: storage, registered: image.brokers[node]?.directories ?? [])
        messages.makeRoom(forMessagesOf: configurations.common.maxMessageBytes)
        for topic in image.topics.all.sorted(by: { $0.id < $1.id }) {
            let configuration = configurations[topic]
            messages.makeRoom(forMessagesOf: configuration.maxMessageBytes)
            for (index, partition) in topic.allPartitions.enumerated()
            where partition.replicas.contains(node) && partition.diskless == nil {
                let name = TopicPartition(
                    topic: topic.name, partition: PartitionIndex(rawValue: Int32(index)))
                work.append(
                    OpeningWork(
                        topic: topic, partition: name, configuration: configuration,
                        directory: assigner.directory(for: name, of: topic.id, partition, on: node),
                        target: assigner.interruptedMoves[name])
                )
            }
        }
        // A node in the place of Kafka begins empty on purpose.
        if KafkaSuccession(of: node, in: image) == nil { assigner.report(to: brokerLog) }
        // A log that is opened drops its key, and with it the sign that it may be incomplete.
        storage.losses.note(assigner.incomplete, reached: LossNotes.unknownEnd)
        let threads = loadThreads(given: threads, logs: work.count)
        ThreadGroup.forEach(work.count, threads: threads, name: "strom-load") {
            [self, work] index in
            open(work[index], in: image)
        }
        storage.losses.judge(replicas, on: node, in: image)
    }

    /// After a crash the threads mostly wait for syncs, and a disk does many of them at a time.
    private func loadThreads(given threads: Int, logs: Int) -> Int {
        let isClean = storage.directories.allSatisfy { $0.known.withLock { $0.isClean } }
        return threads == 1 || isClean ? threads : threads * min(1 + logs / 256, 8)
    }

    private struct OpeningWork: Sendable {
        let topic: TopicImage
        let partition: TopicPartition
        let configuration: TopicConfiguration
        /// Nil if the replica is offline.
        let directory: HostedDirectory?
        /// Where it was moving to.
        let target: HostedDirectory?
    }

    private func open(_ work: OpeningWork, in image: MetadataImage) {
        guard let directory = work.directory else {
            return addOffline(work.partition, work.topic, work.configuration)
        }
        let history = directory.known.withLock { $0.history(of: work.partition) }
        let replica = Replica(
            opening: work.partition, of: work.topic.id, configuration: work.configuration,
            files: directory.files, syncs: storage.syncs, history: history,
            startIfEmpty: work.topic.startOfLostLog(work.partition.partition.rawValue, on: node),
            now: wallClock.withLock { $0 })
        if storage.abandonedHistory.isPending { replica.isOfAbandonedHistory = replica.isInUse }
        if let target = work.target {
            storage.noteInterruptedMove(of: replica, to: target, now: wallClock.withLock { $0 })
        }
        prepare(replica, work.configuration, in: image)
        add(replica)
    }

    /// Adds a replica that has no directory; its fault has been logged already.
    private func addOffline(
        _ partition: TopicPartition, _ topic: TopicImage, _ configuration: TopicConfiguration
    ) {
        let replica = Replica(
            unopened: partition, of: topic.id, configuration: configuration, syncs: storage.syncs,
            because: .disk(.noSuchFile))
        _ = replica.takeFault()
        replicas.add(replica)
    }

    /// Opens a replica that the broker did not have when it started.
    ///
    /// Files in its place belong to an older log of the same name that could not be moved away.
    private func openNew(
        _ topic: TopicImage, _ index: Int32, _ image: PartitionImage,
        _ configuration: TopicConfiguration
    ) -> Replica {
        let partition = TopicPartition(
            topic: topic.name, partition: PartitionIndex(rawValue: index))
        let directory = DirectoryAssigner(in: storage).directory(
            forNew: partition, of: topic.id, image, on: node)
        guard directory.retirements.isFree(partition) else {
            return reopener.openLater(partition, of: topic, configuration, in: directory)
        }
        do throws(Errno) {
            try directory.clearPlace(for: partition, of: topic.id)
        } catch {
            return add(
                Replica(
                    unopened: partition, of: topic.id, configuration: configuration,
                    files: directory.files, syncs: storage.syncs, because: .disk(error)))
        }
        return add(
            Replica(
                opening: partition, of: topic.id, configuration: configuration,
                files: directory.files, syncs: storage.syncs, history: .none,
                startIfEmpty: topic.startOfLostLog(index, on: node), now: wallClock.withLock { $0 })
        )
    }

    @discardableResult
    private func add(_ replica: Replica) -> Replica {
        replicas.add(replica)
        reopener.noteIfInterrupted(replica)
        faults.logFault(of: replica)
        return replica
    }
}
