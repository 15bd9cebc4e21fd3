import Bytes
import ClusterMetadata
import ClusterRaft
import EventLoop
import KafkaMessages
import KafkaProtocol
import Syscalls
import Telemetry

/// Turns committed metadata records into the image in force.
///
/// The order is always the same: it replays the records, reconciles this broker's replicas, replaces the image, and
/// posts it to every loop. So a client that has learned of a topic can use it on any connection. No step waits for the
/// disk (``Retirements``).
final class MetadataPublisher: Sendable {
    private let quorum: RaftQuorum
    private let reconciler: ReplicaReconciler
    private let node: Int32
    private let log: Log
    private let state: Lock<State>

    private struct State {
        var image: MetadataImage
        /// The offset from which nothing was replayed yet.
        var next: Offset
        var loops: [Mailbox<LoopEvent>] = []
        /// The broker does not take part yet: its logs are not open.
        var isHeld: Bool
        /// The topics whose deletion the start has replayed, until the directories are sorted out.
        var deleted: Set<Uuid>
        var isAtWork = false
        var isAskedAgain = false
        var failure: ClusterError?
        var inSyncChanges = InSyncChanges()
    }

    /// A publisher that goes on from `image`, which holds all records before `next`.
    ///
    /// If `isHeld` is true, it publishes nothing before ``begin(threads:)``.
    init(
        quorum: RaftQuorum, reconciler: ReplicaReconciler, image: MetadataImage, next: Offset,
        isHeld: Bool, deleted: Set<Uuid>, node: Int32, log: Log
    ) {
        self.quorum = quorum
        self.reconciler = reconciler
        self.node = node
        self.log = log
        state = Lock(
            State(image: image, next: next, isHeld: isHeld, deleted: isHeld ? deleted : []))
    }

    /// The image in force.
    var image: MetadataImage { state.withLock { $0.image } }

    /// The image in force, and the offset from which nothing was replayed yet.
    var latest: (image: MetadataImage, next: Offset) { state.withLock { ($0.image, $0.next) } }

    /// Whether the image is still the one that the node has started with.
    var isHeld: Bool { state.withLock { $0.isHeld } }

    var inSyncChanges: InSyncChanges { state.withLock { $0.inSyncChanges } }

    /// Why no more images are made, if so.
    var failure: ClusterError? { state.withLock { $0.failure } }

    /// Posts every new image to a loop.
    ///
    /// - Returns: the image in force.
    func enlist(_ mailbox: Mailbox<LoopEvent>) -> MetadataImage {
        state.withLock { state in
            state.loops.append(mailbox)
            return state.image
        }
    }

    /// Stops posting to a loop.
    func withdraw(_ mailbox: Mailbox<LoopEvent>) {
        state.withLock { state in state.loops.removeAll { $0 === mailbox } }
    }

    /// Tells all loops the same.
    func post(_ event: LoopEvent) {
        Mailbox.post(event, to: state.withLock { $0.loops })
    }

    /// Publishes what is committed and not yet in force; one caller at a time does the work.
    func publish() {
        let isMine = state.withLock { state in
            guard !state.isAtWork, !state.isHeld else {
                state.isAskedAgain = true
                return false
            }
            state.isAtWork = true
            return true
        }
        guard isMine else { return }
        repeat { publishOnce() } while isAskedAgain()
    }

    /// Opens the replicas that the committed records give this broker, and publishes from now on.
    func begin(threads: Int) throws(ClusterError) {
        var (image, start) = latest
        var deleted = state.withLock { state in
            defer { state.deleted = [] }
            return state.deleted
        }
        if let snapshot = try quorum.installedSnapshot(behind: start) {
            deleted.formUnion(ImageChanges(from: image, to: snapshot.image).removed.map(\.id))
            image = snapshot.image
            start = snapshot.end
        }
        let end = try quorum.readCommitted(from: start) { record, offset, epoch in
            for topic in image.apply(record).removedTopics { deleted.insert(topic.id) }
            image.offset = offset
            image.epoch = epoch
        }
        start = end
        image.end = end
        image.controllerID = quorum.leaderID ?? -1
        // The start has also replayed records that were not committed.
        deleted = deleted.filter { image.topics[$0] == nil }
        try reconciler.sortOut(against: image, after: latest.image, deleted: deleted)
        reconciler.openAll(of: image, threads: threads)
        reconciler.followOthers(in: image)
        let loops = state.withLock { state in
            state.image = image
            state.next = start
            state.isHeld = false
            return state.loops
        }
        Mailbox.post(.image(image), to: loops)
        publish()
    }

    private func isAskedAgain() -> Bool {
        state.withLock { state in
            let again = state.isAskedAgain
            state.isAskedAgain = false
            state.isAtWork = again
            return again
        }
    }

    private func publishOnce() {
        var (image, start) = state.withLock { ($0.image, $0.next) }
        let old = image
        let oldStart = start
        let logStart = quorum.log.startOffset
        var changes = ImageChanges()
        let end: Offset
        do throws(ClusterError) {
            if let snapshot = try quorum.installedSnapshot(behind: start) {
                changes = ImageChanges(from: image, to: snapshot.image)
                image = snapshot.image
                start = snapshot.end
            }
            end = try quorum.readCommitted(from: start) { record, offset, epoch in
                changes.note(image.apply(record))
                if case .clientQuota(let record) = record { changes.quotas.append(record) }
                image.offset = offset
                image.epoch = epoch
            }
            try reconciler.checkIncarnation(in: image, after: old)
        } catch {
            let isReplaced = quorum.log.startOffset != logStart
            return state.withLock { state in
                // A snapshot was installed meanwhile: the next turn goes on from there.
                if isReplaced { state.isAskedAgain = true } else { state.failure = error }
            }
        }
        image.controllerID = quorum.leaderID ?? -1
        guard end > oldStart else { return }
        image.end = end
        reconciler.follow(changes, to: image)
        var counted = inSyncChanges
        counted.count(changes.topics, from: old, to: image, on: node)
        let loops = state.withLock { state in
            state.inSyncChanges = counted
            state.image = image
            state.next = end
            return state.loops
        }
        Mailbox.post(.image(image), to: loops)
        changes.log(from: old, to: image, log)
    }
}

/// What is different in an image from the one before.
struct ImageChanges {
    var topics: Set<Uuid> = []
    var removed: [TopicImage] = []
    var configs: Set<ConfigResource> = []
    var quotas: [ClientQuotaRecord] = []

    init() {}

    /// The differences where a snapshot takes the place of the records between two images.
    init(from old: MetadataImage, to new: MetadataImage) {
        topics = Set(new.topics.all.filter { old.topics[$0.id] != $0 }.map(\.id))
        removed = old.topics.all.filter { new.topics[$0.id] == nil }.sorted { $0.id < $1.id }
        configs = Set(old.configs.keys).union(new.configs.keys).filter { resource in
            old.overrides(of: resource) != new.overrides(of: resource)
        }
    }

    mutating func note(_ change: MetadataChange) {
        switch change {
        case .topic(let id): topics.insert(id)
        case .topicRemoved(let topic):
            topics.remove(topic.id)
            removed.append(topic)
        case .config(let resource): configs.insert(resource)
        case .several(let all): for change in all { note(change) }
        case .broker, .nothing: break
        }
    }

    /// Logs losses, and the topics, settings and quotas that somebody changed while the broker runs.
    fileprivate func log(from old: MetadataImage, to new: MetadataImage, _ log: Log) {
        for topic in removed { log.info("topic deleted", ["topic": topic.name]) }
        for topic in topics.sorted().compactMap({ new.topics[$0] }) {
            if let known = old.topics[topic.id] { logLosses(of: topic, since: known, log) }
            let before = old.topics[topic.id]?.partitions.count
            guard before != topic.partitions.count else { continue }
            log.info(
                before == nil ? "topic created" : "partitions added",
                ["topic": topic.name, "partitions": "\(topic.partitions.count)"])
        }
        for resource in configs.sorted() {
            guard let changed = ChangedSettings(resource, from: old, to: new) else { continue }
            log.info(
                "settings changed",
                ["of": changed.resource, "settings": changed.values.joined(separator: " ")])
        }
        for record in quotas {
            let (entity, quota) = record.words
            log.info("quota changed", ["of": entity, "quota": quota])
            for doubt in record.doubts { log.warning(doubt) }
        }
    }

    private func logLosses(of topic: TopicImage, since old: TopicImage, _ log: Log) {
        let lost = topic.allPartitions.changed(since: old.allPartitions).filter { index in
            topic.allPartitions[index].lossCount != old.anyPartition(Int32(index))?.lossCount ?? 0
        }
        guard !lost.isEmpty else { return }
        let named = lost.prefix(BrokerLog.maxLines).map { "\($0)" }.joined(separator: ",")
        log.warning(
            "partitions may have lost committed records",
            [
                "topic": topic.name,
                "partitions": named + (lost.count > BrokerLog.maxLines ? ",..." : ""),
            ])
    }
}
