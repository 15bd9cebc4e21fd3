import Bytes
package import ClusterBroker
package import ClusterMetadata
package import ClusterReplication
package import Configuration
import KafkaProtocol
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
    package let places: WalPlaces = WalPlaces()

    private let store: (any ObjectStore)?
    private let limits: WalLimits
    private let context: ServiceContext
    private let room: CacheRoom = CacheRoom()
    private let inbox: WalInbox
    private let ends: ConfirmedEnds
    private let parts: Lock<Parts?> = Lock(nil)
    private let nextTrim: Lock<Instant?> = Lock(nil)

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
        ends = ConfirmedEnds(on: context.files.disk)
    }

    deinit { parts.withLock { $0 }?.context.runner.cancelTasks() }

    /// A command that opens a stopped broker's files has no threads, and serves no records.
    private var isServing: Bool { if case .inline = context.execution { false } else { true } }

    package func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask { [self] _ in proceed(on: broker) },
            PeriodicTask(everyMs: 1000) { [self] round in trimCache(on: broker, round) },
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
        context.alerts.all(of: .offlineLogs).first { $0.subject == DisklessLeader.subject }?.problem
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
        let image: MetadataImage = broker.image
        guard let store, let name = image.tierName, let wal = image.openWal(of: broker.nodeID)?.id
        else { return }
        let now: Instant = context.clock()
        var queue: [LedPartition] = broker.replicas.all.compactMap { replica in
            let key: PartitionKey = PartitionKey(replica)
            return image.topics[key.topic]?.anyPartition(key.partition).flatMap {
                $0.diskless?.wal == wal ? LedPartition(replica, $0, at: now) : nil
            }
        }
        var number: Int64 = 0
        while let object = WalObject(
            number, of: wal, confirmedEnd: number, from: &queue,
            maxBytes: context.configuration.diskless.maxBufferBytes, at: now)
        {
            do throws(ObjectStoreError) {
                try store.putAndCheck(WalFolder(of: name).key(number, of: wal), object.bytes)
            } catch {
                throw .storage("the write-ahead log cannot be stored: \(error.reason)")
            }
            number += 1
        }
        guard let broken = broker.replicas.all.first(where: \.hasBrokenCache) else { return }
        throw .storage("the log of \(broken.partition) cannot be read")
    }

    /// Consumers that keep up find a segment in the cache for ten seconds after the tier has got it, unless room is short.
    private func trimCache(on broker: BrokerCore, _ round: SchedulerRound) {
        guard broker.image.usesWals else { return }
        places.expire(at: round.now)
        // A cordoned directory gets no new cache, so it counts only if there is no other.
        let measured = broker.partitionSpaces.filter { $0.total > 0 }
        let open = measured.filter { !$0.isCordoned }
        let space: (total: Int, available: Int)? = (open.isEmpty ? measured : open).map {
            (Int($0.total), Int($0.available))
        }.min { $0.1 < $1.1 }
        room.note(space)
        let free: Int? = space?.available
        let isDue: Bool = nextTrim.withLock { next in
            guard next ?? round.now <= round.now || free ?? .max < 4 * limits.maxOpenBytes else {
                return false
            }
            next = round.now.advanced(byMilliseconds: 10_000)
            return true
        }
        guard isDue else { return }
        for replica in broker.replicas.inUse where !broker.isStopping {
            replica.trimCache(now: round.trustedTime)
        }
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
