import Balancing
import ClusterController
import ClusterMetadata
import Configuration
import KafkaProtocol
import LogEngine
import Syscalls

/// Decides when to plan, to move and to pause, for as long as one controller leads.
struct Balancer: Sendable {
    /// So many plans in a row must find an imbalance.
    private static let patience: Int = 6

    let epoch: LeaderEpoch
    private(set) var status: BalanceStatus = BalanceStatus()
    private var queue: MoveQueue = MoveQueue()
    private var history: MoveHistory = MoveHistory()
    private var downSince: [Int32: Instant] = [:]
    /// When it has last looked at the cluster, and at which metadata.
    private var looked: (time: Instant, offset: Offset)?
    private var plannedAt: Instant?
    private var unevenPlans: Int = 0

    init(epoch: LeaderEpoch) { self.epoch = epoch }

    /// About what it keeps in memory between two steps.
    var byteCount: Int { ((status.plan?.count ?? 0) + history.count) * PlannedMove.byteCount }

    /// Does what is due, and returns the moves that it has begun.
    mutating func step(
        _ controller: Controller, _ reports: LoadReports, _ settings: BalanceConfiguration,
        at now: Instant, wallTime: Timestamp
    ) throws(ClusterError) -> [PlannedMove] {
        let image = try controller.decide(now: wallTime) { $0.image }.value
        if let looked, looked.offset == image.offset,
            now.milliseconds(since: looked.time) < min(settings.intervalMs, 5000)
        {
            return []
        }
        looked = (now, image.offset)
        let health = ClusterHealth(image, reports, controller.diskReports, settings, at: now)
        let dead = dead(of: health.down, in: image, settings, at: now)
        let own = try controller.decide(now: wallTime) { draft in
            MoveQueue.tidy(&draft, rate: settings.bytesPerSecond) { partition in
                !settings.moves || !image.nodes(listedBy: NodeMode.leavingSetting).isEmpty
                    || partition.adding.contains { id in
                        dead.contains(id) || image.mode(of: id) != .active
                            || health.brokers.contains { $0.id == id && $0.room < 0 }
                    }
            }
        }.value
        let running = dead.isEmpty ? own.targets.count : own.copyingCount(in: image)
        let isDown = health.down.first.map { "node \($0) is down" }
        if let reason = health.obstacle ?? (dead.isEmpty ? isDown ?? health.ailment : nil) {
            (queue, unevenPlans, plannedAt, status.plan) = (MoveQueue(), 0, nil, nil)
            tell(.paused, reason, pending: running)
            return []
        }
        let hasNewDead = dead != queue.dead
        if hasNewDead || !settings.moves { queue = MoveQueue(dead: dead) }
        let isDue = plannedAt.map { now.milliseconds(since: $0) >= settings.intervalMs } ?? true
        let isIdle = queue.waiting.isEmpty && (running == 0 || !dead.isEmpty)
        if hasNewDead || isIdle && isDue {
            plannedAt = now
            history.forget(olderThanMs: settings.windowMs, at: now)
            consider(plan(image, health, reports, settings), health, settings)
            // Plans count on the preferred leaders.
            if settings.moves, dead.isEmpty { try controller.returnLeaders(now: wallTime) }
        }
        let pending = running + queue.waiting.count
        guard pending > 0 else { return [] }
        let purpose = dead.first.map { ", to replace node \($0)" } ?? ""
        tell(.moving, "\(Self.partitions(pending)) left\(purpose)", pending: pending)
        let (rest, begun) = try controller.decide(now: wallTime) { [queue] draft in
            var rest = queue
            let begun = rest.begin(in: &draft, health.brokers, reports, settings)
            return (rest, begun)
        }.value
        queue = rest
        for move in begun {
            if dead.isEmpty { history.note(move, at: now) }
            status.moveCount += 1
            status.movedBytes &+= move.bytes * Int64(move.added.count)
        }
        return begun
    }

    /// The brokers that were down for so long that they are replaced; time in maintenance does not count.
    private mutating func dead(
        of down: [Int32], in image: MetadataImage, _ settings: BalanceConfiguration, at now: Instant
    ) -> [Int32] {
        var since: [Int32: Instant] = [:]
        for broker in down where image.mode(of: broker) == .active {
            since[broker] = downSince[broker] ?? now
        }
        downSince = since
        guard settings.replaceAfterMs >= 0 else { return [] }
        return since.filter { now.milliseconds(since: $0.value) >= settings.replaceAfterMs }.keys
            .sorted()
    }

    /// The moves that replace the dead brokers, or else balance the cluster; those that copy the least come first.
    private mutating func plan(
        _ image: MetadataImage, _ health: ClusterHealth, _ reports: LoadReports,
        _ settings: BalanceConfiguration
    ) -> [PlannedMove] {
        let own = BalancerMoves(in: image)
        var (keys, partitions) = ([PartitionKey](), [ClusterLayout.Partition]())
        image.forEachPartition { topic, key, state in
            let (size, load) = reports.partitions[key] ?? (-1, PartitionLoad())
            var partition = ClusterLayout.Partition(
                TopicPartition(topic: topic, partition: PartitionIndex(rawValue: key.partition)),
                on: state.staying, bytes: Int64(load.peakBytes))
            partition.traffic = load.traffic
            partition.isFixed =
                size < 0 || !state.isWhole(without: queue.dead)
                || state.isMoving && !own.isRunning(key, state)
            history.restrict(&partition, of: key)
            keys.append(key)
            partitions.append(partition)
        }
        var layout = ClusterLayout(brokers: health.brokers, partitions: partitions)
        status.measure(layout)
        status.brokers = health.brokers.map(\.id)
        queue.dead.isEmpty
            ? layout.balance(tolerance: settings.tolerance) : layout.replace(dead: queue.dead)
        return zip(keys, layout.partitions).filter { $1.replicas != $1.before }.map {
            key, partition in
            PlannedMove(
                key: key, topic: partition.name.topic, from: partition.before,
                to: partition.replicas,
                bytes: reports.partitions[key]?.size ?? 0)
        }.sorted { ($0.added.count, $0.bytes) < ($1.added.count, $1.bytes) }
    }

    /// Queues a plan if it is time to act.
    private mutating func consider(
        _ plan: [PlannedMove], _ health: ClusterHealth, _ settings: BalanceConfiguration
    ) {
        status.plan = plan
        unevenPlans = plan.isEmpty ? 0 : unevenPlans + 1
        let count = Self.partitions(plan.count)
        if plan.isEmpty, let node = queue.dead.first {
            tell(
                .paused, "node \(node) is down, and its replicas have no source or no other place",
                pending: 0)
        } else if plan.isEmpty {
            let full = health.brokers.first { $0.room < 0 }.map {
                "as far as there is room; node \($0.id) is above strom.balance.max.disk.percent"
            }
            tell(.balanced, full ?? "no move is worth making", pending: 0)
        } else if !settings.moves {
            tell(.planned, "\(count) would change with strom.balance=on", pending: plan.count)
        } else if queue.dead.isEmpty, unevenPlans < Self.patience {
            tell(.watching, "\(count) will change if the imbalance lasts", pending: plan.count)
        } else {
            (queue.waiting, unevenPlans) = (plan[...], 0)
        }
    }

    private mutating func tell(_ state: BalanceStatus.State, _ detail: String, pending: Int) {
        (status.state, status.detail, status.pendingCount) = (state, detail, pending)
    }

    private static func partitions(_ count: Int) -> String {
        count == 1 ? "1 partition" : "\(count) partitions"
    }
}
