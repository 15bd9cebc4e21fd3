package import ClusterBroker
package import ClusterMetadata
package import ClusterReplication
package import Configuration
package import KafkaMessages
import KafkaProtocol
package import KeyValueStores
import LogEngine
import Syscalls
package import Telemetry

/// Lookups by key: leaders and followers keep an index of each topic with `strom.index`.
///
/// It has no thread, file or memory before a topic has the setting.
package final class IndexService: Service {
    private let context: ServiceContext
    private let kind: any KeyValueStore.Type
    /// The shared state, created when the first topic has an index; threads start only when there is work.
    private let shared: Lock<IndexContext?> = Lock(nil)
    private let running: Lock<RunningIndex?> = Lock(nil)
    private let slowReads: Lock<SlowReads> = Lock(SlowReads())

    /// How long ``findWrites(of:only:on:_:)`` waits for coordinators and markers.
    package static let writesMs: Int64 = 3000
    /// Up to so many keys are looked up on the caller's thread, which saves two changes of threads.
    private static let fewKeys: Int = 16

    /// The service of every broker.
    package static func factory(_ kind: any KeyValueStore.Type) -> ServiceFactory {
        ServiceFactory(metrics: IndexContext.metrics) { context in
            context.configuration.roles.isBroker ? IndexService(context, kind) : nil
        }
    }

    private init(_ context: ServiceContext, _ kind: any KeyValueStore.Type) {
        self.context = context
        self.kind = kind
    }

    deinit { running.withLock { $0 }?.cancelTasks() }

    @discardableResult private func activate() -> IndexContext {
        shared.withLock { shared in
            let active = shared ?? IndexContext(kind, context)
            shared = active
            return active
        }
    }

    private func index(on broker: BrokerCore) -> RunningIndex {
        running.withLock { running in
            let index = running ?? RunningIndex(activate(), on: broker, context.execution)
            running = index
            return index
        }
    }

    /// Answers a request whose permissions were checked, unless it must wait for the index or the tier.
    ///
    /// Without `mayBlock` it does no more than a few reads of the store.
    package func answerAtOnce(
        _ request: LookUpKeysRequest, on broker: BrokerCore, mayBlock: Bool = false
    ) -> LookUpKeysResponse? {
        let active = shared.withLock { $0 }
        guard request.followerOffset < 0 else {
            active?.followerHolds.note(request, on: broker)
            if broker.image.topics[request.topic] != nil { active?.agenda.add(request.topic) }
            return LookUpKeysResponse()
        }
        var lookup = Lookup(request)
        if mayBlock || active == nil {
            return lookup.attempt(active, on: broker, mayBlock: mayBlock)
        }
        let begun = broker.clock()
        let mayRead = slowReads.withLock { $0.allowsRead(at: begun) }
        guard request.keys.count <= Self.fewKeys, request.limit == 0, mayRead else { return nil }
        let response = lookup.attempt(active, on: broker, mayBlock: false)
        let ended = broker.clock()
        slowReads.withLock { $0.noteRead(from: begun, to: ended) }
        return response
    }

    /// Answers an authorized request, waiting if necessary; `done` is called at most once, on any thread.
    package func answer(
        _ request: LookUpKeysRequest, on broker: BrokerCore,
        _ done: @escaping @Sendable (LookUpKeysResponse) -> Void
    ) {
        if let response = answerAtOnce(request, on: broker) { return done(response) }
        index(on: broker).answer(request, done)
    }

    /// Finds the acknowledged writes in the partitions that this broker leads, or in one of them, with or without an index.
    ///
    /// `done` is called at most once, on any thread, and gets a reason if they are not known.
    package func findWrites(
        of topic: TopicImage, only partition: Int32?, on broker: BrokerCore,
        _ done: @escaping @Sendable ([Int32: WrittenRecords], String?) -> Void
    ) {
        let all: Range<Int32> = 0..<Int32(topic.partitions.count)
        let chosen: [Int32] = partition.map { all ~= $0 ? [$0] : [] } ?? Array(all)
        let led: [Int32: WrittenRecords] = chosen.reduce(into: [:]) {
            $0[$1] = broker.writtenRecords(in: $1, of: topic)
        }
        guard
            broker.image.awaitedInput(of: topic) != nil
                || led.values.contains(where: { !$0.undecided.isEmpty })
        else { return done(led, nil) }
        index(on: broker).findWrites(done) {
            try await $0.writes(in: led.keys.sorted(), of: topic, during: $1)
        }
    }

    /// Finds the acknowledged writes at all leaders, for the partitions whose stable records may lack some of them.
    package func findUnstableWrites(
        of topic: TopicImage, on broker: BrokerCore,
        _ done: @escaping @Sendable ([Int32: WrittenRecords], String?) -> Void
    ) {
        if let pause = broker.jobs.pauseOfRows(in: topic, broker.image) { return done([:], pause) }
        let input: TopicImage? = broker.image.awaitedInput(of: topic)
        index(on: broker).findWrites(done) { markers, time in
            try await markers.writes(
                atLeadersOf: Array(0..<Int32(topic.partitions.count)), of: input ?? topic,
                during: time
            ).filter { _, written in
                input != nil || written.undecided.contains { $0.firstOffset < written.end }
            }
        }
    }

    /// Whether lookups need not wait long for this broker's replicas of these partitions; true without an index.
    package func isReady(_ partitions: [Int32], of topic: TopicImage, on broker: BrokerCore) -> Bool
    {
        topic.definition.index == nil
            || !partitions.contains { activate().isUnfinished($0, of: topic, on: broker) }
    }

    // MARK: Service

    package func follow(
        _ replica: Replica, _ partition: PartitionImage, _ configuration: TopicConfiguration,
        in image: MetadataImage
    ) {
        if configuration.definition.index != nil { activate() }
    }

    package func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        // The last index may have been switched off while this broker was away.
        if (try? context.files.disk.list(IndexStore.folder)) != nil { activate() }
        return [
            PeriodicTask { [self] _ in
                if shared.withLock({ $0 != nil }) { index(on: broker).wake() }
            },
            PeriodicTask(everyMs: 500) { [self] _ in
                guard let active = shared.withLock({ $0 }) else { return }
                broker.report(unindexedTopics: active.unfinishedTopics(on: broker))
            },
        ]
    }

    package func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage) {
        IndexContext.writeMetrics(shared.withLock { $0 }, of: broker, to: &page)
    }

    package func stop() {
        running.withLock { $0 }?.stop()
        guard let store = shared.withLock({ $0 })?.store else { return }
        // What a failed sync loses is read again at the next start.
        try? store.view.store?.sync()
        store.close()
    }
}
