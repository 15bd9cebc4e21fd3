import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaProtocol
import KeyStores
import Syscalls
import Telemetry

/// Keeps the store as the metadata wants it, and replaces it when it is damaged.
///
/// Only the service's serial queue uses it.
final class Indexer: @unchecked Sendable {
    private let work: IndexWork
    private var topics: [TopicIndexer] = []
    /// The image that `topics` follow.
    private var plannedAt: Offset?
    private var nextSync: Instant?
    private var lastFailure: Instant?
    private var pauseEnd: Instant?

    /// After a crash, the records of so much time are read again.
    private static let syncMs: Int64 = 60_000
    private static let retryMs: Int64 = 5000

    init(_ work: IndexWork) { self.work = work }

    /// Does a little for each topic; returns whether there is more to do at once.
    func round(on broker: BrokerCore, wake: @escaping @Sendable () -> Void) -> Bool {
        let now = broker.clock()
        // Until then the image may lack topics, whose indexes would be removed.
        guard broker.isServing, pauseEnd ?? now <= now else { return false }
        do throws(KeyStoreError) {
            try plan(on: broker)
            var hasMore = false
            for topic in topics { hasMore = try topic.proceed(on: broker, wake: wake) || hasMore }
            if nextSync ?? now <= now {
                try work.store.view.store?.sync()
                nextSync = now.advanced(byMilliseconds: Self.syncMs)
                work.note(nil, of: IndexStore.folder)
            }
            return hasMore
        } catch {
            guard !broker.isStopping else { return false }
            recover(from: error, on: broker, now: now)
            return true
        }
    }

    private func recover(from error: KeyStoreError, on broker: BrokerCore, now: Instant) {
        for topic in topics { topic.end(on: broker) }
        (topics, plannedAt, nextSync) = ([], nil, nil)
        let isRepeated = lastFailure.map { now.milliseconds(since: $0) < 2 * Self.retryMs } ?? false
        lastFailure = now
        if case .damaged(let reason) = error {
            work.log.warning("the index of keys is damaged; building it again", ["reason": reason])
            work.count(.rebuilds, 1)
            work.store.destroy()
            guard isRepeated else { return }
        }
        work.store.close(after: error)
        work.note(error.description, of: IndexStore.folder)
        pauseEnd = now.advanced(byMilliseconds: Self.retryMs)
    }

    private func plan(on broker: BrokerCore) throws(KeyStoreError) {
        let image = broker.image
        guard image.offset != plannedAt else { return }
        var planned: [TopicIndexer] = []
        for topic in image.topics.all {
            guard let wanted = TopicMarks(setting: image.indexSetting(of: topic.name)) else {
                continue
            }
            let hosted = (0..<Int32(topic.partitions.count)).filter {
                topic.partition($0)?.replicas.contains(broker.nodeID) == true
            }
            guard !hosted.isEmpty else { continue }
            let indexer = try indexer(of: topic, wanted)
            indexer.host(hosted, setting: wanted.setting)
            planned.append(indexer)
        }
        for old in topics where !planned.contains(where: { $0 === old }) { old.end(on: broker) }
        if planned.isEmpty, plannedAt == nil || !topics.isEmpty { work.store.destroy() }
        (topics, plannedAt) = (planned, image.offset)
        let kept = Set(planned.map { $0.topic })
        try work.store.remove(work.store.view.topics.keys.filter { !kept.contains($0) })
    }

    private func indexer(of topic: TopicImage, _ wanted: TopicMarks) throws(KeyStoreError)
        -> TopicIndexer
    {
        if let known = topics.first(where: { $0.topic == topic.id }),
            known.marks.fields == wanted.fields
        {
            return known
        }
        _ = try work.store.open()
        if let stored = work.store.view.topics[topic.id] {
            if stored.fields == wanted.fields { return TopicIndexer(topic, stored, work) }
            try work.store.remove([topic.id])
        }
        return TopicIndexer(topic, wanted, work)
    }
}

extension MetadataImage {
    func indexSetting(of topic: String) -> String {
        overrides(of: .topic(topic))[IndexedField.setting] ?? ""
    }
}
