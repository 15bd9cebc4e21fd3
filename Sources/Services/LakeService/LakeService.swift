package import ClusterBroker
package import ClusterMetadata
package import ClusterReplication
package import Configuration
package import KafkaMessages
import KafkaProtocol
package import KeyValueStores
import LogEngine
package import ObjectStorage
import ServiceMessages
import ServiceToolkit
import Syscalls
package import Telemetry

/// Topics as tables: each committed record of a topic with `strom.lake` becomes one row of an Iceberg table.
///
/// | part | runs on | does |
/// |---|---|---|
/// | ``Committer`` | the leader of partition 0 | decides when work is due, and reports failures |
/// | ``TableSync`` | that leader | has the leaders write files, and commits them, round after round |
/// | ``WriteJob`` | leaders | turns their records into the files of a round |
/// | ``TableMaintenance`` | the leader of partition 0 | merges files, and deletes old rows, snapshots and orphans |
/// | ``LakeCommands`` | brokers | answers `strom lake` and the catalog |
/// | ``DroppedTables`` | the first live broker | deletes the files of dropped tables |
///
/// None of them exists before a topic has the setting.
package final class LakeService: Service {
    private let context: ServiceContext
    private let shared: LakeStore?
    private let keys: any KeyValueStore.Type
    private let memory: ServiceAccount
    private let cacheMemory: ServiceAccount?
    private let running = Lock<Lake?>(nil)
    private let committers = Committers()
    private let dropped = DroppedTables()

    /// The service of every broker; `own` and `tier` are the stores of `strom.lake.store` and `strom.tier`.
    package static func factory(
        own: (any ObjectStore)?, tier: (any ObjectStore)?, keys: any KeyValueStore.Type
    ) -> ServiceFactory {
        ServiceFactory(metrics: LakeMetrics.all) { context in
            guard context.configuration.roles.isBroker else { return nil }
            return LakeService(
                context, LakeStore(context.configuration, own: own, tier: tier), keys)
        }
    }

    private init(_ context: ServiceContext, _ shared: LakeStore?, _ keys: any KeyValueStore.Type) {
        self.context = context
        self.shared = shared
        self.keys = keys
        memory = context.memory.openAccount("lake")
        cacheMemory = shared?.isFolder == false ? context.memory.openAccount("lake_cache") : nil
    }

    deinit { running.withLock { $0 }?.runner.cancelTasks() }

    func lake(on broker: BrokerCore) throws(LakeError) -> Lake {
        if let lake = running.withLock({ $0 }) { return lake }
        guard !broker.image.awaitsUpgrade else { throw .transient(MetadataImage.awaitedUpgrade) }
        let store =
            if let shared { shared } else {
                try LakeStore(in: context.configuration, clusterID: broker.image.clusterID)
            }
        let new = Lake(
            LakeContext(on: broker, context, memory), store, keys: keys, cacheMemory: cacheMemory)
        return running.withLock { running in
            let lake = running ?? new
            running = lake
            return lake
        }
    }

    // MARK: For the catalog and the commands

    /// Returns the store that has the tables.
    ///
    /// The first call may create a folder in the data directory.
    package func store(on broker: BrokerCore) throws(LakeError) -> LakeStore {
        try lake(on: broker).store
    }

    /// Loads the current snapshot of a table for a reader of rows; it waits for the store, but only briefly if it `isImpatient`.
    package func snapshot(of table: LakeTable, on broker: BrokerCore, isImpatient: Bool)
        throws(LakeError)
        -> TableSnapshot
    {
        try TableSnapshot(of: table, in: lake(on: broker), isImpatient: isImpatient)
    }

    /// Commits every record of a topic that is stable now, whichever broker commits its table.
    ///
    /// A table gets at most one such commit a second. `done` is called at most once, on any thread, and must not
    /// wait. If it gets nil, this broker's image has the pointer. It may not come if the broker stops. With
    /// `awaitsDefaults`, it also waits while maintenance gives older rows the values of a new column. It waits until the
    /// table has reached `ends`.
    package func flush(
        _ topic: String, on broker: BrokerCore, withinMs milliseconds: Int32,
        awaitsDefaults: Bool = false, ends: [Int32: Int64] = [:],
        _ done: @escaping @Sendable (LakeError?) -> Void
    ) {
        var request = AskLakeRequest(.flush, table: topic, timeoutMs: milliseconds)
        request.awaitsDefaults = awaitsDefaults
        request.partitions = ends.sorted { $0.key < $1.key }.map { index, end in
            AskLakeRequest.Partitions(index: index, endOffset: end)
        }
        answer(request, on: broker) { done($0.fault) }
    }

    /// Answers a request whose permissions were checked; `done` is called at most once, on any thread.
    package func answer(
        _ request: AskLakeRequest, on broker: BrokerCore,
        _ done: @escaping @Sendable (AskLakeResponse) -> Void
    ) {
        do throws(LakeError) {
            guard let operation = LakeOperation(rawValue: request.question) else {
                throw LakeError(.invalidRequest, "this broker does not know the question")
            }
            guard operation != .status || !request.table.isEmpty else {
                return done(AskLakeResponse(listing: broker.image))
            }
            guard operation != .precheck else {
                guard shared?.catalog != nil else { return done(AskLakeResponse()) }
                throw .permanent(
                    "broker \(broker.nodeID) has strom.lake.catalog, and the leader of partition 0 "
                        + "lacks it; give all brokers the same settings")
            }
            guard broker.image.hasLake else {
                throw operation.isOfBrokers || request.isForwarded
                    ? .transient("its leader is not ready") : .noTable(request.table)
            }
            let lake = try lake(on: broker)
            guard !operation.isOfBrokers else { return lake.answerAsLeader(request, done) }
            let commands = LakeCommands(lake: lake, committers: committers, dropped: dropped)
            commands.answer(operation, request, done)
        } catch {
            done(AskLakeResponse(error))
        }
    }

    // MARK: Service

    package func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [PeriodicTask { [self] round in if broker.image.hasLake { proceed(on: broker, round) } }]
    }

    private func proceed(on broker: BrokerCore, _ round: SchedulerRound) {
        running.withLock { $0 }?.cache?.tidy()
        guard !broker.image.awaitsUpgrade,
            !committers.isEmpty || !broker.image.lakeTables.isEmpty || broker.image.hasUpserts
        else { return }
        do throws(LakeError) {
            let lake = try lake(on: broker)
            broker.alerts.clear(.failingLake, subject: "")
            lake.trustedTime.withLock { $0 = round.trustedTime }
            lake.awaited.review(against: broker.image)
            committers.proceed(in: lake)
            dropped.proceed(in: lake)
            if broker.image.hasUpserts { lake.indexes.tidy() }
        } catch {
            broker.alerts.set(
                .failingLake, subject: "", problem: "no table can be written: \(error.reason)",
                advice: "Make the folder writable, or set strom.lake.store.")
        }
    }

    package func follow(
        _ replica: Replica, _ partition: PartitionImage, _ configuration: TopicConfiguration,
        in image: MetadataImage
    ) {
        guard image.hasLake, replica.partition.partition.rawValue == 0,
            partition.leader == context.configuration.nodeID
        else { return }
        committers.note(configuration.definition.lake, of: replica.topicID, in: image)
    }

    package func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage) {
        LakeMetrics.write(committers, of: broker, to: &page)
    }

    package func stop() { running.withLock { $0 }?.stop() }
}
