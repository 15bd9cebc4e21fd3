package import ClusterBroker
package import ClusterMetadata
package import ClusterReplication
package import Configuration
package import KafkaMessages
import KafkaProtocol
package import KeyStores
import LogEngine
import Scheduling
import Syscalls
package import Telemetry

/// Look-ups by key: leaders and followers keep an index of each topic with `strom.index`.
///
/// It has no thread, file or memory before a topic has the setting.
package final class IndexService: Service {
    private let context: ServiceContext
    private let kind: any KeyStore.Type
    private let running: Lock<RunningIndex?> = Lock(nil)
    private let slowReads: Lock<SlowReads> = Lock(SlowReads())

    /// So many keys are looked up on the asker's thread.
    private static let fewKeys: Int = 16

    /// The service of every broker.
    package static func factory(_ kind: any KeyStore.Type) -> ServiceFactory {
        ServiceFactory(metrics: IndexWork.metrics) { context in
            context.configuration.roles.isBroker ? IndexService(context, kind) : nil
        }
    }

    private init(_ context: ServiceContext, _ kind: any KeyStore.Type) {
        (self.context, self.kind) = (context, kind)
    }

    @discardableResult private func start() -> RunningIndex {
        running.withLock { running in
            let index = running ?? RunningIndex(IndexWork(kind, context), context.execution)
            running = index
            return index
        }
    }

    /// Answers a request whose rights were checked, unless it must wait for the index or the tier.
    ///
    /// Without `mayBlock` it does no more than a few reads of the store.
    package func answerAtOnce(
        _ request: LookUpKeysRequest, on broker: BrokerCore, mayBlock: Bool = false
    ) -> LookUpKeysResponse? {
        let work = running.withLock { $0?.work }
        var lookup = Lookup(request)
        if mayBlock || work == nil { return lookup.attempt(work, on: broker, mayBlock: mayBlock) }
        let begun = broker.clock()
        let mayRead = slowReads.withLock { $0.allowsRead(at: begun) }
        guard request.keys.count <= Self.fewKeys, request.limit == 0, mayRead else { return nil }
        let response = lookup.attempt(work, on: broker, mayBlock: false)
        let ended = broker.clock()
        slowReads.withLock { $0.noteRead(from: begun, to: ended) }
        return response
    }

    /// Answers any such request; `done` is called at most once, on any thread.
    package func answer(
        _ request: LookUpKeysRequest, on broker: BrokerCore,
        _ done: @escaping @Sendable (LookUpKeysResponse) -> Void
    ) {
        if let response = answerAtOnce(request, on: broker) { return done(response) }
        start().answer(request, on: broker, done)
    }

    // MARK: Service

    package func follow(
        _ replica: Replica, _ partition: PartitionImage, _ configuration: TopicConfiguration,
        in image: MetadataImage
    ) {
        if !image.indexSetting(of: replica.partition.topic).isEmpty { start() }
    }

    package func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        // The last index may have been switched off while this broker was away.
        if (try? context.files.disk.list(IndexStore.folder)) != nil { start() }
        return [PeriodicTask { [running] _ in running.withLock { $0 }?.wake(on: broker) }]
    }

    package func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage) {
        IndexWork.writeMetrics(running.withLock { $0?.work }, of: broker, to: &page)
    }

    package func stop() { running.withLock { $0 }?.stop() }
}
