package import ClusterBroker
package import ClusterMetadata
package import ClusterReplication
package import Configuration
import LogEngine
package import LogTier
package import ObjectStorage
import Scheduling
import ServiceToolkit
import Syscalls
package import Telemetry

/// Diskless topics: a write-ahead log (WAL) in the object store takes the place of disks and followers.
///
/// | part | runs on | does |
/// |---|---|---|
/// | ``DisklessLeader`` | brokers | follows the images, and reports to the controller |
/// | ``WalWriter`` | brokers | packs new batches into objects, and confirms them |
/// | ``WalReplay`` | brokers | gives a new leader the records that the tier lacks |
/// | ``WalSealer`` | the controller | fences and seals closed WALs, and spreads the leaders |
/// | ``LostObjectWatch`` | the controller | reports lost objects, and elects leaders when they are back |
///
/// None of them exists before the cluster's first diskless topic. docs/internals/diskless.md explains the protocol.
package final class DisklessService: Service {
    private struct Parts {
        let context: WalContext
        let leader: DisklessLeader
        let sealer: WalSealer
    }

    /// Where the newest batches lie in the WAL, for the relays of other zones.
    package let places: WalLocations = WalLocations()

    private let store: (any ObjectStore)?
    private let limits: WalLimits
    private let context: ServiceContext
    private let room: CacheRoom = CacheRoom()
    private let inbox: WalInbox
    private let ends: ConfirmedEnds
    private let parts: Lock<Parts?> = Lock(nil)
    private let trimmer: CacheTrimmer

    /// The service of a node with this store; a broker without one reports that it cannot lead.
    package static func factory(_ store: (any ObjectStore)?, limits: WalLimits = WalLimits())
        -> ServiceFactory
    {
        ServiceFactory(metrics: WalMetrics.all) { DisklessService(store, limits, $0) }
    }

    private init(_ store: (any ObjectStore)?, _ limits: WalLimits, _ context: ServiceContext) {
        self.store = store
        self.limits = limits
        self.context = context
        inbox = WalInbox(room)
        trimmer = CacheTrimmer(room, limits)
        ends = ConfirmedEnds(on: context.files.disk)
    }

    deinit { parts.withLock { $0 }?.context.runner.cancelTasks() }

    /// A command that opens a stopped broker's files has no threads, and serves no records.
    private var isServing: Bool { if case .inline = context.execution { false } else { true } }

    package func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask { [self] _ in proceed(on: broker) },
            PeriodicTask(everyMs: 1000) { [self] round in
                guard broker.image.usesWals else { return }
                places.expire(at: round.now)
                trimmer.trim(on: broker, round)
            },
            PeriodicTask(everyMs: 5000) { [ends] _ in ends.store() },
        ]
    }

    package func follow(
        _ replica: Replica, _ partition: PartitionImage, _ configuration: TopicConfiguration,
        in image: MetadataImage
    ) {
        guard partition.diskless != nil, isServing, replica.attachWal(inbox) else { return }
        inbox.add(replica, of: partition, at: image.offset)
    }

    package func imageChanged(on broker: BrokerCore) { proceed(on: broker) }

    package func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage) {
        (parts.withLock { $0 }?.context.metrics ?? WalMetrics()).write(to: &page)
    }

    /// A broker whose caches keep failing can lead no diskless partition.
    package var whyNotReady: String? {
        context.alerts.problem(.offlineLogs, subject: DisklessLeader.subject)
    }

    package func stop() {
        parts.withLock { $0 }?.context.stop()
        ends.store()
    }

    /// Uploads what a command has appended to the new diskless partitions of a stopped broker.
    ///
    /// The next start seals this WAL, and replays it. The caller waits for the store.
    package func uploadCaches(of broker: BrokerCore) throws(ClusterError) {
        precondition(!isServing, "a WAL has two writers")
        guard let store else { return }
        var upload: CacheUpload? = CacheUpload(of: broker, at: context.clock())
        try upload?.run(to: store, maxBytes: context.configuration.diskless.maxBufferBytes)
    }

    private func proceed(on broker: BrokerCore) {
        let image: MetadataImage = broker.image
        guard image.usesWals, isServing, let name = image.tierName else { return }
        let parts: Parts = parts.withLock { parts in
            if let parts { return parts }
            let shared = WalContext(store, of: name, limits, room, places, on: broker, context)
            let made = Parts(
                context: shared, leader: DisklessLeader(shared, inbox, ends),
                sealer: WalSealer(shared))
            parts = made
            return made
        }
        guard inbox.requestRound() else { return }
        parts.context.runner.run { [inbox] in
            // This comes first, so that an image which arrives during the round gets another one.
            inbox.beginRound()
            parts.leader.proceed()
            parts.sealer.proceed()
        }
    }
}
