import ClusterController
import ClusterMetadata
import Configuration
import Syscalls

/// The balancer's view of the cluster: whether it may move anything, and how much room each broker has.
struct ClusterHealth {
    /// The reason why nothing at all may move; nil if there is none.
    private(set) var obstacle: String?
    /// The reason, among those of nodes, why nothing may move for the sake of balance.
    private var nodeTrouble: String?
    /// The brokers with replicas that are fenced or not registered, by ascending id.
    private(set) var down: [Int32] = []
    /// The brokers that run and have reported, with the room that is left when their replicas have caught up.
    private(set) var brokers: [ClusterLayout.Broker] = []
    /// Those of them with a disk that is beyond the limit already, or cannot store records.
    private(set) var full: [Int32] = []

    init(
        _ image: MetadataImage, _ reports: LoadReports, _ disks: DiskReports,
        _ settings: BalanceConfiguration, at now: Instant
    ) {
        for node in image.demotedNodes {
            if image.mode(of: node) == .leaving {
                obstacle = "node \(node) is being decommissioned"
            } else {
                nodeTrouble = "node \(node) is in maintenance"
            }
        }
        var reported: [Int32: LoadReports.Disks] = [:]
        for broker in image.liveBrokers {
            guard broker.isUsable, let report = reports.disks(of: broker, settings, at: now) else {
                let reason = broker.isUsable ? "has not reported its load" : "is stopping"
                obstacle = obstacle ?? "node \(broker.id) \(reason)"
                continue
            }
            var entry = ClusterLayout.Broker(
                id: broker.id, rack: broker.rack, capacity: report.capacity)
            entry.mode = image.mode(of: broker.id)
            entry.isCordoned = broker.isCordoned
            if disks[broker.id]?.hasTrouble == true {
                nodeTrouble = nodeTrouble ?? "node \(broker.id) has trouble with a disk"
            }
            if report.room < 0 || disks[broker.id]?.hasUnwritableReplicas == true {
                full.append(broker.id)
            } else {
                reported[broker.id] = report
            }
            brokers.append(entry)
        }
        countRoom(reported, reports, in: image)
        findDownBrokers(in: image)
        if down.count > image.liveBrokers.count { obstacle = "most brokers are unavailable" }
    }

    /// Sets each broker's room: that of its report, less what moves and lagging replicas will still write.
    private mutating func countRoom(
        _ disks: [Int32: LoadReports.Disks], _ reports: LoadReports, in image: MetadataImage
    ) {
        var rooms = disks.mapValues(\.room)
        image.forEachPartition { _, key, partition in
            let size = reports.partitions[key]?.size ?? 0
            for broker in partition.staying {
                guard let bytes = disks[broker]?.uncounted(key, size: size, on: broker), bytes > 0
                else { continue }
                rooms[broker] = max(rooms[broker, default: 0] - bytes, -1)
            }
        }
        for index in brokers.indices {
            let bytes = rooms[brokers[index].id] ?? -1
            brokers[index].room = DiskRoom(bytes: bytes)
        }
    }

    private mutating func findDownBrokers(in image: MetadataImage) {
        var holders: Set<Int32> = []
        image.forEachPartition { _, _, partition in holders.formUnion(partition.replicas) }
        down = holders.subtracting(image.liveBrokers.map(\.id)).sorted()
    }

    /// Returns why nothing may move for the sake of balance, apart from the `dead` brokers; their replicas are still replaced.
    func degradation(in image: MetadataImage, without dead: [Int32]) -> String? {
        let own = BalancerMoves(in: image)
        var reason: String? =
            down.first { !dead.contains($0) }.map { "node \($0) is unavailable" } ?? nodeTrouble
        image.forEachPartition { _, key, partition in
            guard reason == nil, !partition.replicas.contains(where: dead.contains) else { return }
            if partition.isMoving, !own.isRunning(key, partition) {
                reason = "a reassignment is running"
            } else if !partition.isWhole(without: []) {
                reason = "not all replicas are in sync"
            }
        }
        return reason
    }
}

extension PartitionImage {
    /// Whether it has a leader, and all replicas are in sync that are neither new nor `dead`.
    func isWhole(without dead: [Int32]) -> Bool {
        hasLeader
            && replicas.allSatisfy { isr.contains($0) || adding.contains($0) || dead.contains($0) }
    }
}

extension MetadataImage {
    /// Visits all partitions in the order of their names.
    func forEachPartition(_ body: (_ topic: String, PartitionKey, PartitionImage) -> Void) {
        for name in topics.sortedNames {
            guard let topic = topics[name] else { continue }
            for (index, partition) in topic.allPartitions.enumerated() {
                body(name, PartitionKey(topic: topic.id, partition: Int32(index)), partition)
            }
        }
    }
}
