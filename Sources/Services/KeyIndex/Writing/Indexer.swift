import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaProtocol
import KeyValueStores
import SchemaService
import Syscalls
import Telemetry

/// Keeps the indexes in line with the topics' settings and logs, and rebuilds the store when it is damaged.
///
/// It works in short rounds, so that a lookup never waits long for its topic. A pass visits each topic of the
/// ``IndexAgenda`` once, and may take many rounds.
final class Indexer {
    private let context: IndexContext
    private var topics: [String: TopicIndexer] = [:]
    /// The keys of `topics`, in order.
    private var names: [String] = []
    /// The topics that the pass under way has yet to visit, and whether another pass is to follow it.
    private var unvisited: [String] = []
    private var wantsPass: Bool = false
    /// The revision of the registry for which all topics were put on the agenda.
    private var revision: Int?
    /// The place in `names` of the topic that is reviewed next, and what has been saved up for that.
    private var review: (place: Int, credit: Int) = (0, 0)
    private var nextSync: Instant?
    private var lastFailure: Instant?
    private var pauseEnd: Instant?

    /// How often the store is synced; after a crash the records of at most this time are read again.
    private static let syncMs: Int64 = 60_000
    /// The pause after a failure of the store; a second failure within two pauses raises the alert even for damage.
    private static let retryMs: Int64 = 5000
    /// A round leaves the rest of a pass to the next one after so much time, because lookups may wait.
    private static let timeSliceMs: Int64 = 10
    /// A batch stops growing after so much of a round, because a lookup that comes later waits for its writing.
    private static let maxGrowthMs: Int64 = 100

    /// What each requested pass may spend on reviews, and what a topic costs; each of its partitions costs 1 more.
    private static let reviewCost: (pass: Int, topic: Int) = (32, 8)

    init(_ context: IndexContext) { self.context = context }

    /// Has the next rounds make a pass, which also reviews a few settled topics.
    ///
    /// The reviews find the changes that only free space and wake nobody, such as a purge that a follower learns of. Their
    /// cost does not grow with the number of topics, so each topic is reviewed less often where there are many.
    func requestPass() {
        wantsPass = true
        review.credit += Self.reviewCost.pass
        for _ in names {
            review.place %= names.count
            let name: String = names[review.place]
            let cost: Int = Self.reviewCost.topic + (topics[name]?.hosted.count ?? 0)
            guard cost <= review.credit else { return }
            context.agenda.add(name)
            review = (review.place + 1, review.credit - cost)
        }
        review.credit = 0
    }

    /// Does a little for the topics that lookups wait for, and for some others; returns whether there is more to do at once.
    ///
    /// `lookupWaits` tells whether a lookup waits for the next round.
    func round(
        for awaited: Set<String>, lookupWaits: () -> Bool, on broker: BrokerCore,
        wake: @escaping @Sendable () -> Void
    ) -> Bool {
        let now = broker.clock()
        // Until the broker serves, the image may lack topics, whose indexes would be removed.
        guard broker.isServing, pauseEnd ?? now <= now else { return false }
        do throws(KeyValueStoreError) {
            try plan(on: broker)
            let present: Int? = broker.service(RegistryService.self)?.revision
            if exchange(&revision, with: present) != present {
                for name in names where topics[name]?.usesSchemas == true {
                    context.agenda.add(name)
                }
            }
            func visit(_ name: String, isAwaited: Bool) throws(KeyValueStoreError) {
                guard let topic = topics[name] else {
                    return context.agenda.note(isSettled: true, name)
                }
                let image: MetadataImage = broker.image
                guard broker.jobs.mayRun(topic.job, in: image) else {
                    // As an index that fails, a paused one does not hold compaction back.
                    if broker.jobs.pause(of: topic.job, in: image) != nil { topic.end(on: broker) }
                    return context.agenda.note(isSettled: false, name)
                }
                let hasMore: Bool = try broker.jobs.run(topic.job) {
                    () throws(KeyValueStoreError) -> Bool in
                    try topic.proceed(
                        isAwaited: isAwaited,
                        isHurried: {
                            !awaited.isEmpty || lookupWaits()
                                || broker.clock().milliseconds(since: now) > Self.maxGrowthMs
                        },
                        on: broker, wake: wake)
                }
                if hasMore { wantsPass = true }
                context.agenda.note(isSettled: topic.isSettled, name)
            }
            for name in awaited.sorted() { try visit(name, isAwaited: true) }
            if wantsPass, unvisited.isEmpty {
                unvisited = context.agenda.beginPass()
                wantsPass = false
            }
            let end = broker.clock().advanced(byMilliseconds: Self.timeSliceMs)
            while broker.clock() < end, let name = unvisited.popLast() {
                try visit(name, isAwaited: false)
            }
            if nextSync ?? now <= now {
                try context.store.view.store?.sync()
                nextSync = now.advanced(byMilliseconds: Self.syncMs)
                context.note(nil, of: IndexStore.folder)
            }
            return wantsPass || !unvisited.isEmpty
        } catch {
            guard !broker.isStopping else { return false }
            recover(from: error, on: broker, now: now)
            return true
        }
    }

    private func recover(from error: KeyValueStoreError, on broker: BrokerCore, now: Instant) {
        for name in names { topics[name]?.end(on: broker) }
        topics = [:]
        names = []
        wantsPass = true
        context.agenda.plannedAt = nil
        nextSync = nil
        let isRepeated = lastFailure.map { now.milliseconds(since: $0) < 2 * Self.retryMs } ?? false
        lastFailure = now
        if case .damaged(let reason) = error {
            context.log.warning(
                "the index of keys is damaged; building it again", ["reason": reason])
            context.count(.rebuilds, 1)
            context.store.destroy()
            guard isRepeated else { return }
        }
        context.store.close(after: error)
        context.note(error.description, of: IndexStore.folder)
        pauseEnd = now.advanced(byMilliseconds: Self.retryMs)
    }

    private func plan(on broker: BrokerCore) throws(KeyValueStoreError) {
        let image = broker.image
        let plannedAt: Offset? = context.agenda.plannedAt
        guard image.offset != plannedAt else { return }
        var planned: [String: TopicIndexer] = [:]
        for topic in image.topics.all {
            guard let wanted = topic.definition.index else { continue }
            let hosted = (0..<Int32(topic.allPartitions.count)).filter {
                topic.anyPartition($0)?.replicas.contains(broker.nodeID) == true
            }
            guard !hosted.isEmpty else { continue }
            let indexer = try indexer(of: topic, wanted)
            if indexer.host(hosted, of: topic, image.overrides(of: .topic(topic.name))) {
                context.agenda.add(topic.name)
            }
            planned[topic.name] = indexer
        }
        for name in names where planned[name] !== topics[name] { topics[name]?.end(on: broker) }
        if planned.isEmpty, plannedAt == nil || !topics.isEmpty { context.store.destroy() }
        topics = planned
        names = planned.keys.sorted()
        context.agenda.plannedAt = image.offset
        let kept = Set(planned.values.map { $0.topic })
        try context.store.remove(context.store.view.topics.keys.filter { !kept.contains($0) })
    }

    private func indexer(of topic: TopicImage, _ wanted: IndexDefinition) throws(KeyValueStoreError)
        -> TopicIndexer
    {
        if let known = topics[topic.name], known.topic == topic.id,
            known.checkpoint.index == wanted
        {
            return known
        }
        _ = try context.store.open()
        if let stored = context.store.view.topics[topic.id] {
            if stored.index == wanted { return TopicIndexer(topic, stored, context) }
            try context.store.remove([topic.id])
        }
        return TopicIndexer(topic, IndexCheckpoint(wanted), context)
    }
}
