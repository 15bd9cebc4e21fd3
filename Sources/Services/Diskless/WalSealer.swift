import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import KafkaProtocol
import LogTier
import ObjectStorage
import ServiceToolkit
import Syscalls
import Telemetry

/// The active controller's work in the object store for diskless topics.
///
/// It acts only on the committed image, so a new controller repeats what is unfinished, and the fence of a deposed one
/// costs at most a failover.
///
/// It is not Sendable by itself: only the service's serial queue uses it.
final class WalSealer: @unchecked Sendable {
    private enum Job: Hashable {
        case home, probe
        case seal(Uuid)
    }

    private let context: WalContext
    private var running: Set<Job> = []
    /// The jobs that are due, and why they are not done.
    private var waits: [Job: Outage] = [:]
    /// The leaders that were asked to resign, and since when this controller knows that.
    private var handovers: [PartitionKey: (wal: Uuid, epoch: LeaderEpoch, since: Instant)] = [:]
    private let lostObjects: LostObjectWatch
    private var nextReview: Instant
    /// What the last look at all partitions has seen, and when the next one is due if that stays the same.
    private var lastScan: (imageEnd: Offset, failing: Set<Uuid>, due: Instant)?

    /// A handover, a seal or a replay that takes longer is overdue.
    static let maxQuietMs: Int64 = 5000
    private static let reviewIntervalMs: Int64 = 1000
    /// After a slower probe the store is at fault, and not a broker.
    private static let maxProbeMs: Int64 = 2000
    /// A broker gets this time after the probe, because the store may have come back just now.
    private static let graceMs: Int64 = 3000

    init(_ context: WalContext) {
        self.context = context
        lostObjects = LostObjectWatch(context)
        nextReview = context.runner.now
    }

    func proceed() {
        context.runner.preconditionOnQueue()
        let broker: BrokerCore = context.runner.broker
        // A node that does not control the cluster has nothing to do or to report.
        let image: MetadataImage =
            broker.controller.isActive ? broker.image : MetadataImage(clusterID: "")
        let unsealed: [WalImage] = image.sortedWals.filter { !$0.isOpen && $0.seal == nil }
        let due: [Job] =
            image.usesWals && !image.hasWalHome ? [.home] : unsealed.map { .seal($0.id) }
        let now: Instant = context.runner.now
        waits = Dictionary(uniqueKeysWithValues: due.map { ($0, waits[$0] ?? Outage(since: now)) })
        if due == [.home] { start(.home) { try await $0.storeHome() } }
        for wal in unsealed where image.hasWalHome {
            start(.seal(wal.id)) { try await $0.seal(wal) }
        }
        context.metrics.unsealed.set(unsealed.count)
        guard now >= nextReview else { return }
        nextReview = now.advanced(byMilliseconds: Self.reviewIntervalMs)
        let writers: String = Set(unsealed.map(\.broker)).sorted().map { "\($0)" }.joined(
            separator: ", ")
        context.report(
            waits.values.first { now.milliseconds(since: $0.since) >= Self.maxQuietMs },
            as: "seals",
            image.hasWalHome
                ? "the write-ahead log of broker \(writers) cannot be sealed in the object store"
                : "the controller cannot write to the object store")
        scanPartitions(in: image, at: now, on: broker)
        if image.usesWals, !stuckWals.isEmpty { start(.probe) { try await $0.closeStuckWals() } }
    }

    /// Looks for handovers, lost objects and leaders to move; many partitions get fewer looks while nothing changes.
    private func scanPartitions(in image: MetadataImage, at now: Instant, on broker: BrokerCore) {
        let failing: Set<Uuid> = broker.controller.failingWriters
        if let lastScan, now < lastScan.due, lastScan.imageEnd == image.end,
            lastScan.failing == failing
        {
            return
        }
        let count: Int = image.disklessTopics.reduce(0) { $0 + $1.allPartitions.count }
        lastScan = (
            image.end, failing, now.advanced(byMilliseconds: WalLimits.restMs(ofPartitions: count))
        )
        noteHandovers(in: image, at: now)
        lostObjects.review(image)
        // A later review repeats what the metadata log refuses, here and below.
        if image.usesWals { try? broker.controller.spreadDisklessLeaders(now: broker.wallTime) }
    }

    /// Runs a job unless it is running; it counts as running for a moment longer, while its result is being committed.
    private func start(_ job: Job, _ body: @escaping @Sendable (WalSealer) async throws -> Void) {
        guard running.insert(job).inserted else { return }
        context.runner.start { [self] in
            do {
                try await body(self)
            } catch let error as ObjectStoreError {
                waits[job]?.note(error)
            }
            try await context.runner.sleep(until: context.runner.next(500).upperBound)
            // This is no `defer`, because a stop unwinds the task on another thread.
            running.remove(job)
        }
    }

    private func storeHome() async throws {
        try await context.call { [context] in try $0.putMark(context.folder.home) }.get()
        try? context.runner.broker.controller.recordWalHome(now: context.runner.broker.wallTime)
    }

    // MARK: Seals

    /// Fences a closed WAL, lists it, and asks the controller to record its end.
    ///
    /// The order matters (ZD3). The writer confirms an object only if it finds no fence after the upload, so a list that
    /// begins after the fence has every confirmed object.
    private func seal(_ wal: WalImage) async throws {
        try await context.call { [context] store in
            // Another store would list nothing, and the seal would drop all records.
            try context.folder.checkHome(in: store)
            try store.putMark(context.folder.fence(of: wal.id))
        }.get()
        let end: Int64 = try await context.call { [context] in
            try Self.end(of: wal, in: context.folder, $0)
        }.get()
        let broker: BrokerCore = context.runner.broker
        precondition(end >= wal.floor, "a seal lies below the floor")
        guard broker.controller.latestImage.wals[wal.id].map({ $0.seal == nil }) == true,
            (try? broker.controller.sealWal(wal.id, at: end, now: broker.wallTime)) != nil
        else { return }
        context.metrics.seals.add(1)
        context.log.info(
            "sealed a write-ahead log",
            ["broker": "\(wal.broker)", "wal": "\(wal.id)", "objects": "\(end - wal.floor)"])
    }

    /// Lists a fenced WAL, and returns the first missing number that cannot be shown to have been confirmed.
    ///
    /// Nothing behind that number was confirmed either. A missing object before it is lost, and the replay will say so.
    static func end(of wal: WalImage, in folder: WalFolder, _ store: any ObjectStore)
        throws(ObjectStoreError) -> Int64
    {
        let end: Int64 = try listedEnd(of: wal, in: folder, store)
        // A list that lags would drop acknowledged records, so the object is also asked for by its name.
        guard try store.has(folder.key(end, of: wal.id)) else { return end }
        throw .unavailable("it does not list \(folder.key(end, of: wal.id)) yet")
    }

    private static func listedEnd(of wal: WalImage, in folder: WalFolder, _ store: any ObjectStore)
        throws(ObjectStoreError) -> Int64
    {
        let sizes: [Int64: Int] = try folder.sizes(of: wal.floor..<Int64.max, of: wal.id, in: store)
        guard let (last, size) = sizes.max(by: { $0.key < $1.key }) else { return wal.floor }
        func gap(from first: Int64) -> Int64 {
            (min(first, last)...last).first { sizes[$0] == nil } ?? last + 1
        }
        // The writer had room for the last object, so it had confirmed all but the few before it.
        let end: Int64 = gap(from: max(wal.floor, last + 1 - Int64(WalLimits.maxUnconfirmed)))
        // If those have a gap, the last object tells how far the confirmations had come when it was packed.
        guard end < last else { return end }
        do throws(ObjectStoreError) {
            return gap(
                from: max(
                    end,
                    try WalIndex.read(last, of: wal.id, size: size, in: folder, store).index
                        .confirmedEnd))
        } catch {
            guard error.isLoss else { throw error }
            return end
        }
    }

    // MARK: Leaders

    /// Notes which leaders are to resign.
    private func noteHandovers(in image: MetadataImage, at now: Instant) {
        let known = exchange(&handovers, with: [:])
        for topic in image.disklessTopics {
            for (index, partition) in topic.allPartitions.enumerated() {
                guard let state = partition.diskless, state.successor != nil, partition.hasLeader
                else { continue }
                let key = PartitionKey(topic: topic.id, partition: Int32(index))
                handovers[key] =
                    known[key]?.epoch == partition.leaderEpoch
                    ? known[key] : (state.wal, partition.leaderEpoch, now)
            }
        }
    }

    /// The open WALs whose writers cannot use the store or do not resign, if another broker could take over.
    private var stuckWals: [WalImage] {
        context.runner.preconditionOnQueue()
        let controller: Controller = context.runner.broker.controller
        let image: MetadataImage = controller.latestImage
        let now: Instant = context.runner.now
        let overdue: [Uuid] = handovers.filter { key, handover in
            now.milliseconds(since: handover.since) >= Self.maxQuietMs - Self.graceMs
                && image.topics[key.topic]?.anyPartition(key.partition)?.leaderEpoch
                    == handover.epoch
        }.map(\.value.wal)
        let open: [WalImage] = image.sortedWals.filter(\.isOpen)
        let failing: Set<Uuid> = controller.failingWriters
        guard open.contains(where: { !failing.contains($0.incarnation) }) else { return [] }
        return open.filter { failing.contains($0.incarnation) || overdue.contains($0.id) }
    }

    /// Closes these WALs, unless the store fails for the controller too.
    ///
    /// In an outage of the whole store a failover cannot help: the next leader would wait for the seal and the replay,
    /// which both need the store.
    private func closeStuckWals() async throws {
        let time: Range<Instant> = context.runner.next(Self.maxProbeMs)
        try await context.probe(byteCount: context.limits.probeBytes).get()
        guard time.contains(context.runner.now) else { return }
        let suspects: [Uuid] = stuckWals.map(\.id)
        try await context.runner.sleep(until: context.runner.next(Self.graceMs).upperBound)
        let broker: BrokerCore = context.runner.broker
        for wal in stuckWals
        where suspects.contains(wal.id)
            && (try? broker.controller.closeWal(wal.id, now: broker.wallTime)) != nil
        {
            context.log.warning(
                "a broker cannot use the store or its cache, so its diskless partitions fail over",
                ["broker": "\(wal.broker)"])
        }
    }
}
