import ClusterAlerts
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import Syscalls
import Telemetry

/// This broker's work with the object store: the threads that wait for it, and what is under way.
final class BrokerTier: Sendable {
    let tier: Tier
    private let settings: Lock<TieringConfiguration>
    /// The partitions with a pointer that the controller has not taken yet, or took just now.
    let pending = Lock<[ObjectIdentifier: Replica]>([:])
    /// What the last pass over the objects found, by cluster; empty if this node did not make it as the controller.
    let sweeps = Lock<[String: OrphanSweep]>([:])
    let catalogWriter = Lock(CatalogWriter())
    let history: HistoryCheck
    let lostObjects: LostObjects
    private let runningJobs = Lock<Set<Job>>([])
    private let readers: TierThreads?
    private let copiers: TierThreads?
    private let workers: TierThreads?
    private let mostReaders: Int
    private let copy: Tier.Executor
    private let work: Tier.Executor
    private let uploads: TierPace
    private let downloads: TierPace
    private let producers: Lock<ProducerActivity>

    /// Work for all partitions; each has a thread, so that it does not wait for uploads.
    enum Job: CaseIterable {
        case sweep, history, catalog, compaction, cache, lostObjects
    }

    /// Opens the store of `environment`, if they have one.
    ///
    /// Without `threads`, the work is done at once, or by the simulation.
    static func open(
        _ environment: BrokerEnvironment, _ configuration: BrokerConfiguration, files: OpenFiles,
        memory: MemoryLedger, random: any RandomNumberGenerator & Sendable, threads: Bool,
        brokerLog: BrokerLog
    ) throws(Errno) -> BrokerTier? {
        guard let store = environment.store else { return nil }
        return try BrokerTier(
            store, environment, TieringConfiguration(configuration.layers), files: files,
            memoryBytes: memory.ceiling / 16, random: random, threads: threads, brokerLog: brokerLog
        )
    }

    private init(
        _ store: any ObjectStore, _ environment: BrokerEnvironment,
        _ configuration: TieringConfiguration,
        files: OpenFiles, memoryBytes: Int, random: any RandomNumberGenerator & Sendable,
        threads: Bool, brokerLog: BrokerLog
    ) throws(Errno) {
        settings = Lock(configuration)
        // Each thread has a chunk in memory.
        mostReaders = max(memoryBytes / Tier.largestChunk, 1)
        uploads = TierPace(configuration.copyBytesPerSecond, clock: environment.clock)
        downloads = TierPace(configuration.fetchBytesPerSecond, clock: environment.clock)
        producers = Lock(ProducerActivity(environment.produced))
        let later = environment.storeWork ?? { $0() }
        func pool(_ name: String, _ limit: Int) -> (TierThreads?, Tier.Executor) {
            guard threads else { return (nil, later) }
            let pool = TierThreads(name: name, limit: limit)
            return (pool, pool.run)
        }
        let read: Tier.Executor
        (readers, read) = pool("strom-tier-read", min(configuration.readThreads, mostReaders))
        (copiers, copy) = pool("strom-tier-copy", configuration.copyThreads)
        (workers, work) = pool("strom-tier", Job.allCases.count)
        let turns = Lock(ColdReadPace(beside: ProducerActivity(environment.produced)))
        let pace: @Sendable (Int) -> Bool = {
            [settings, downloads, clock = environment.clock] count in
            let rate =
                settings.withLock { $0.busyFetchBytesPerSecond }
                ?? ColdReadPace.bytesPerProcessor * Int64(Machine.processors)
            let now = clock()
            let delayMs = turns.withLock { $0.delayMs(for: count, rate: rate, at: now) }
            return (!threads || downloads.rest(delayMs)) && downloads.take(count)
        }
        let warnings = Lock<Set<String>>([])
        let lostObjects = LostObjects(reportingTo: brokerLog.alerts)
        self.lostObjects = lostObjects
        tier = try Tier(
            Tier.Dependencies(
                store: store, files: files, clock: environment.clock,
                cacheBytes: configuration.cacheBytes, memoryBytes: memoryBytes, run: read,
                pace: pace, random: random, segmentsInPage: environment.segmentsInPage
            ) { [clock = environment.clock] key, error in
                if error.isLoss { lostObjects.suspect(key, at: clock()) }
                guard warnings.withLock({ $0.count < 100 && $0.insert(key).inserted }) else {
                    return
                }
                brokerLog.log.error(
                    "cannot read from the object store", ["object": key, "reason": error.reason])
            })
        history = HistoryCheck(process: tier.newID())
    }

    /// The settings in force.
    var configuration: TieringConfiguration { settings.withLock { $0 } }

    /// Takes over settings that were changed while the broker runs.
    func configure(_ configuration: TieringConfiguration) {
        guard configuration != self.configuration else { return }
        settings.withLock { $0 = configuration }
        readers?.resize(to: min(configuration.readThreads, mostReaders))
        copiers?.resize(to: configuration.copyThreads)
        uploads.change(to: configuration.copyBytesPerSecond)
        downloads.change(to: configuration.fetchBytesPerSecond)
        tier.resizeCache(to: configuration.cacheBytes)
    }

    /// How long a partition rests after so many failures in a row.
    func restMs(after failures: Int) -> Int64 {
        let (first, most) = (configuration.retryMs, configuration.mostRetryMs)
        let doublings = Int64(min(failures - 1, 16))
        return first < most >> doublings ? first << doublings : most
    }

    /// Has a round of a partition run.
    func run(_ round: @escaping @Sendable () -> Void) { copy(round) }

    /// Has a job run, unless it is still running.
    func run(_ job: Job, _ body: @escaping @Sendable () -> Void) {
        guard runningJobs.withLock({ $0.insert(job).inserted }) else { return }
        work { [runningJobs] in
            body()
            runningJobs.withLock { _ = $0.remove(job) }
        }
    }

    func isRunning(_ job: Job) -> Bool { runningJobs.withLock { $0.contains(job) } }

    /// Has the cache make way for producers.
    func tidyCache(at now: Instant) {
        let isBusy = producers.withLock { $0.takeCredit(at: now) != nil }
        guard tier.hasCachedChunks else { return }
        run(.cache) { [tier] in tier.tidyCache(besideProducers: isBusy) }
    }

    /// Looks again at objects that could not be read.
    func reviewLostObjects(against image: MetadataImage, at now: Instant) {
        guard lostObjects.isReviewDue(at: now) else { return }
        run(.lostObjects) { [lostObjects, store = tier.store] in
            lostObjects.review(in: store, against: image, at: now)
        }
    }

    /// Keeps uploads and compaction below `remote.log.manager.copy.max.bytes.per.second`.
    ///
    /// - Returns: false if the broker stops.
    func pace(_ byteCount: Int) -> Bool { uploads.take(byteCount) }

    /// Ends the threads.
    ///
    /// What they were at is done again by the next leader.
    func stop() {
        uploads.stop()
        downloads.stop()
        for threads in [copiers, readers, workers] { threads?.stop(waitingMs: 400) }
    }
}
