package import ClusterBroker
package import ClusterMetadata
package import ClusterReplication
package import Configuration
import LogEngine
import LogTier
package import ObjectStorage
import Syscalls
package import Telemetry

/// Tiered storage (KIP-405): closed segments go to an object store, and replicas read them there.
///
/// | part | runs on | does |
/// |---|---|---|
/// | ``SegmentUploader`` | leaders | copies segments, applies retention, and has the controller take the result |
/// | ``TierCompactor`` | leaders | compacts the copies |
/// | ``MetadataBackupWriter`` | all nodes | stores what ``ClusterRestorer`` needs after the loss of all disks |
/// | ``HistoryCheck`` | the controller | looks for a backup of the cluster that uses the same objects |
/// | ``OrphanSweeper`` | the controller | deletes the objects that no partition refers to |
/// | ``LostObjects`` | brokers | raises alerts for missing and damaged objects |
package final class TieringService: Service {
    let tier: Tier
    private let store: MonitoredStore
    private let jobs: TierJobs
    private let uploader: SegmentUploader
    private let compactor: TierCompactor
    private let catalog: MetadataBackupWriter
    private let history: HistoryCheck
    private let lostObjects: LostObjects
    private let producers: Lock<ProducerActivity>

    /// The service of a broker with this store; a broker without one only reports if it needs one.
    ///
    /// `segmentsInPage` is how many segments a page of a manifest lists; a simulation takes few.
    package static func factory(
        _ store: (any ObjectStore)?, segmentsInPage: Int = ManifestPage.usualCount
    ) -> ServiceFactory {
        ServiceFactory(metrics: TierMetrics.all) { context throws(Errno) in
            guard let store else { return MissingStore() }
            return try TieringService(store, segmentsInPage: segmentsInPage, context)
        }
    }

    private init(
        _ store: any ObjectStore, segmentsInPage: Int, _ context: ServiceContext
    ) throws(Errno) {
        let clock = context.clock
        let log = context.log
        let store = MonitoredStore(RecheckingStore(store), clock: clock)
        let memoryBytes = context.memory.ceiling / 16
        let jobs = TierJobs(context, memoryBytes: memoryBytes)
        let lostObjects = LostObjects(reportingTo: context.alerts)
        let warnings = Lock<Set<String>>([])
        tier = try Tier(
            Tier.Dependencies(
                store: store, files: context.files, clock: clock,
                cacheBytes: jobs.configuration.cacheBytes, memoryBytes: memoryBytes,
                noteMemory: context.memory.openAccount("tiering").enter,
                run: jobs.runLoad, throttle: jobs.throttleDownload, random: context.random,
                segmentsInPage: segmentsInPage
            ) { key, error in
                if error.isLoss { lostObjects.suspect(key, at: clock()) }
                guard warnings.withLock({ $0.count < 100 && $0.insert(key).inserted }) else {
                    return
                }
                log.error(
                    "cannot read from the object store", ["object": key, "reason": error.reason])
            })
        self.store = store
        self.jobs = jobs
        self.lostObjects = lostObjects
        producers = Lock(ProducerActivity(context.produced))
        uploader = SegmentUploader(store, jobs, log)
        compactor = TierCompactor(uploader: uploader, jobs: jobs, log: log)
        history = HistoryCheck(tier, jobs, log)
        catalog = MetadataBackupWriter(tier, history, jobs, log)
    }

    package func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        let configuration = jobs.configuration
        // A round of uploads also applies retention in the store.
        let uploads: [PeriodicTask] = PeriodicTask.withLatestSettings(
            of: broker, everyMs: configuration.intervalMs
        ) { [self] round in
            configure(from: broker)
            let image: MetadataImage = broker.image
            // A child that has lost its copies may never have been written to.
            for replica in image.switchTimesMs.isEmpty ? [] : broker.replicas.all {
                TieredPartition(replica).closeCopies(in: image, now: round.wallTime)
            }
            for replica in broker.replicas.inUse {
                uploader.proceed(with: TieredPartition(replica), on: broker, round)
            }
            compactor.compact(on: broker, now: round.trustedTime)
        }
        // What the tier lacks of a diskless partition fills the cache and slows a failover down.
        let diskless: [PeriodicTask] = PeriodicTask.withLatestSettings(
            of: broker, everyMs: 1000, if: { broker.image.usesWals },
            { [self] round in
                for replica in broker.replicas.inUse
                where replica.configuration.definition.isDiskless {
                    uploader.proceed(with: TieredPartition(replica), on: broker, round)
                }
            })
        return history.sweeps + uploads + diskless + [
            PeriodicTask { [self] round in
                // The other history's metadata backup will be deleted, so all pages are due again.
                if TierHistory.isBehind(broker.image) { catalog.forgetPages() }
                history.proceed(on: broker, now: round.wallTime)
            },
            PeriodicTask(everyMs: configuration.catalogIntervalMs) { [self] round in
                catalog.write(for: broker, now: round.wallTime)
            },
            PeriodicTask { [self] round in
                store.report(to: broker.alerts)
                catalog.writeAfterDeletions(for: broker, now: round.wallTime)
                tidyCache(at: round.now)
                reviewLostObjects(against: broker.image, at: round.now)
                uploader.proceedWithPending(on: broker, round)
            },
        ]
    }

    package func follow(
        _ replica: Replica, _ partition: PartitionImage, _ configuration: TopicConfiguration,
        in image: MetadataImage
    ) {
        guard configuration.remoteStorageEnable || partition.tier != nil, let name = image.tierName
        else { return }
        TieredPartition(replica).attach(
            tier.log(of: replica.topicID, replica.partition.partition, in: name))
    }

    package func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage) {
        TierMetrics(of: tier, broker.replicas.inUse).write(to: &page)
    }

    package func stop() { jobs.stop() }

    /// Takes over settings that were changed while the broker runs.
    private func configure(from broker: BrokerCore) {
        let configuration = TieringConfiguration(
            broker.image.layers(ofBroker: broker.nodeID, given: broker.configuration.layers.given))
        guard configuration != jobs.configuration else { return }
        jobs.configure(configuration)
        tier.resizeCache(to: configuration.cacheBytes)
    }

    /// Shrinks the cache where it would harm producers.
    private func tidyCache(at now: Instant) {
        let isBusy = producers.withLock { $0.takeCredit(at: now) != nil }
        guard tier.hasCachedChunks else { return }
        jobs.run(.cache) { [tier] in tier.tidyCache(besideProducers: isBusy) }
    }

    /// Looks again at objects that could not be read.
    private func reviewLostObjects(against image: MetadataImage, at now: Instant) {
        guard lostObjects.isReviewDue(at: now) else { return }
        jobs.run(.lostObjects) { [lostObjects, store = tier.store] in
            lostObjects.review(in: store, against: image, at: now)
        }
    }
}
