import Balancing
import ClusterController
import ClusterMetadata
import Configuration
import KafkaProtocol
import LogEngine
import Syscalls

/// Decides when to plan, to move and to pause, for as long as one controller leads.
///
/// Each step checks the cluster's health, cancels moves that must end, and pauses if moving is unsafe. Otherwise it
/// makes a plan when the last one is done, and feeds it to the ``MoveQueue``. Replacing dead brokers takes precedence
/// over balancing. A new controller starts with a new balancer, and finds the running moves and the ``MoveHistory`` in the metadata.
struct Balancer: Sendable {
    /// This many plans in a row must find an imbalance before anything moves, so that a short burst moves nothing.
    ///
    /// With the default interval of 30 seconds that takes about three minutes.
    private static let minUnevenPlans: Int = 6

    let epoch: LeaderEpoch
    private(set) var status: BalanceStatus = BalanceStatus()
    private var queue: MoveQueue = MoveQueue()
    private var history: MoveHistory = MoveHistory()
    /// Whether `auto.leader.rebalance.enable` is true.
    private let returnsLeaders: Bool
    /// The time and metadata offset of the last check; without new metadata, the next one waits up to five seconds.
    private var lastCheck: (time: Instant, offset: Offset)?
    private var plannedAt: Instant?
    private var unevenPlans: Int = 0

    init(epoch: LeaderEpoch, returnsLeaders: Bool = true) {
        self.epoch = epoch
        self.returnsLeaders = returnsLeaders
    }

    /// About what it keeps in memory between two steps.
    var byteCount: Int { ((status.plan?.count ?? 0) + history.count) * PlannedMove.byteCount }

    /// Does what is due, and returns the moves that it has begun.
    mutating func step(
        _ controller: Controller, _ reports: LoadReports, _ settings: BalanceConfiguration,
        at now: Instant, wallTime: Timestamp
    ) throws(ClusterError) -> [PlannedMove] {
        let image = try controller.decide(now: wallTime) { $0.image }.value
        if let lastCheck, lastCheck.offset == image.offset,
            now.milliseconds(since: lastCheck.time) < min(settings.intervalMs, 5000)
        {
            return []
        }
        if lastCheck == nil {
            // The whole cluster may have been off, so each broker gets some time to start.
            let maxDownMs: Int64 = min(max(settings.replaceAfterMs, 0), 1 << 40) / 6 * 5
            history = MoveHistory(in: image, maxDownMs: maxDownMs, at: now, wallTime: wallTime)
        }
        lastCheck = (now, image.offset)
        let health = ClusterHealth(image, reports, controller.diskReports, settings, at: now)
        // Time in maintenance does not count.
        let downtimes = history.note(
            down: health.down.filter { image.mode(of: $0) == .active }, at: now, wallTime: wallTime)
        let dead = downtimes.filter {
            settings.replaceAfterMs >= 0 && $0.value >= settings.replaceAfterMs
        }.keys.sorted()
        try storeHistory(by: controller, at: wallTime)
        let own = try controller.decide(now: wallTime) { draft in
            MoveQueue.tidy(&draft, rate: settings.bytesPerSecond) { partition in
                !settings.moves || !image.nodes(listedBy: NodeMode.leavingSetting).isEmpty
                    || partition.adding.contains { id in
                        dead.contains(id) || image.mode(of: id) != .active
                            || health.full.contains(id)
                    }
            }
        }.value
        let running = dead.isEmpty ? own.targets.count : own.copyingCount(in: image)
        let degradation = health.degradation(in: image, without: dead)
        if let reason = health.obstacle ?? (dead.isEmpty ? degradation : nil) {
            queue = MoveQueue()
            unevenPlans = 0
            plannedAt = nil
            status.plan = nil
            setStatus(.paused, reason, pending: running)
            return []
        }
        let hasNewDead = dead != queue.dead
        if hasNewDead || !settings.moves || degradation != nil && !queue.isRepair {
            queue = MoveQueue(dead: dead)
        }
        let isDue = plannedAt.map { now.milliseconds(since: $0) >= settings.intervalMs } ?? true
        let isIdle = queue.waiting.isEmpty && (running == 0 || !dead.isEmpty)
        if hasNewDead || isIdle && isDue {
            plannedAt = now
            history.forget(olderThanMs: settings.windowMs, at: now)
            let (moves, short) = plan(
                image, health, reports, settings, mayBalance: degradation == nil && running == 0)
            consider(moves, short: short, in: image, settings)
            // A plan assumes that the preferred replicas lead.
            if settings.moves, returnsLeaders, !queue.isRepair, degradation == nil {
                try controller.returnLeaders(now: wallTime)
            }
        }
        let pending = running + queue.waiting.count
        guard pending > 0 else { return [] }
        let purpose =
            dead.first.map { ", to replace node \($0)" }.flatMap { queue.isRepair ? $0 : nil } ?? ""
        setStatus(.moving, "\(Self.partitions(pending)) left\(purpose)", pending: pending)
        let (rest, begun) = try controller.decide(now: wallTime) { [queue] draft in
            var rest = queue
            let begun = rest.begin(in: &draft, health.brokers, reports, settings)
            return (rest, begun)
        }.value
        queue = rest
        for move in begun {
            if !queue.isRepair { history.note(move, at: now, wallTime: wallTime) }
            status.moveCount += 1
            status.movedBytes &+= move.bytes * Int64(move.added.count)
        }
        if !begun.isEmpty { try storeHistory(by: controller, at: wallTime) }
        return begun
    }

    private mutating func storeHistory(by controller: Controller, at wallTime: Timestamp)
        throws(ClusterError)
    {
        history = try controller.decide(now: wallTime) { [history] draft in
            var stored = history
            stored.store(in: &draft)
            return stored
        }.value
    }

    /// The moves that replace the dead brokers, or if there are none, those that balance the other partitions; those that copy the least come first.
    ///
    /// `short` are the brokers that would get more if they had the room.
    private mutating func plan(
        _ image: MetadataImage, _ health: ClusterHealth, _ reports: LoadReports,
        _ settings: BalanceConfiguration, mayBalance: Bool
    ) -> (moves: [PlannedMove], short: [Int32]) {
        let own = BalancerMoves(in: image)
        var keys: [PartitionKey] = []
        var partitions: [ClusterLayout.Partition] = []
        image.forEachPartition { topic, key, state in
            // The controller spreads diskless leaders itself.
            guard state.diskless == nil else { return }
            let (size, load) = reports.partitions[key] ?? (-1, PartitionLoad())
            var partition = ClusterLayout.Partition(
                TopicPartition(topic: topic, partition: PartitionIndex(rawValue: key.partition)),
                on: state.staying, bytes: Int64(load.peakBytes))
            partition.traffic = load.traffic
            partition.isFixed =
                size < 0 || image.definition(of: topic).isPinned
                || !state.isWhole(without: queue.dead)
                || state.isMoving && !own.isRunning(key, state)
            history.restrict(&partition, of: key)
            keys.append(key)
            partitions.append(partition)
        }
        var layout = ClusterLayout(brokers: health.brokers, partitions: partitions)
        status.measure(layout)
        status.brokers = health.brokers.map(\.id)
        var short: [Int32] = []
        if !queue.dead.isEmpty {
            // A repair needs room only for what a partition has now.
            for (index, key) in keys.enumerated() {
                partitions[index].bytes = max(reports.partitions[key]?.size ?? 0, 0)
            }
            var repaired = ClusterLayout(brokers: health.brokers, partitions: partitions)
            short = repaired.replace(dead: queue.dead)
            queue.isRepair =
                !mayBalance || !short.isEmpty
                || repaired.partitions.contains { $0.replicas != $0.before }
            if queue.isRepair { layout = repaired }
        }
        if !queue.isRepair { short = layout.balance(tolerance: settings.tolerance) }
        let moves = zip(keys, layout.partitions).filter { $1.replicas != $1.before }.map {
            key, partition in
            PlannedMove(
                key: key, topic: partition.name.topic, from: partition.before,
                to: partition.replicas,
                bytes: reports.partitions[key]?.size ?? 0)
        }.sorted { ($0.added.count, $0.bytes) < ($1.added.count, $1.bytes) }
        return (moves, short)
    }

    /// Queues a plan if it is time to act.
    private mutating func consider(
        _ plan: [PlannedMove], short: [Int32], in image: MetadataImage,
        _ settings: BalanceConfiguration
    ) {
        status.plan = plan
        unevenPlans = plan.isEmpty ? 0 : unevenPlans + 1
        let count = Self.partitions(plan.count)
        if plan.isEmpty, let node = queue.dead.first {
            let reason =
                short.isEmpty || !queue.isRepair
                ? Self.whyReplicasStay(on: node, in: image) : DiskRoom.shortage(on: short)
            setStatus(.paused, "node \(node) is unavailable, and \(reason)", pending: 0)
        } else if plan.isEmpty, !short.isEmpty {
            setStatus(
                .balanced, "as far as there is room; \(DiskRoom.shortage(on: short))", pending: 0)
        } else if plan.isEmpty {
            setStatus(.balanced, "no move is worth making", pending: 0)
        } else if !settings.moves {
            setStatus(.planned, "\(count) would change with strom.balance=on", pending: plan.count)
        } else if !queue.isRepair, unevenPlans < Self.minUnevenPlans {
            setStatus(.watching, "\(count) will change if the imbalance lasts", pending: plan.count)
        } else {
            queue.waiting = plan[...]
            unevenPlans = 0
        }
    }

    private static func whyReplicasStay(on node: Int32, in image: MetadataImage) -> String {
        let isPinned = image.pinnedTopics.contains { id in
            image.topics[id]?.allPartitions.contains { $0.replicas.contains(node) } == true
        }
        return isPinned
            ? "has replicas of a topic with \(BalanceConfiguration.pinSetting)"
            : "its replicas have no source or no other place"
    }

    private mutating func setStatus(_ state: BalanceStatus.State, _ detail: String, pending: Int) {
        status.state = state
        status.detail = detail
        status.pendingCount = pending
    }

    private static func partitions(_ count: Int) -> String {
        count == 1 ? "1 partition" : "\(count) partitions"
    }
}
