import ClusterController
import ClusterMetadata
import Configuration
import Syscalls

/// What the state of a cluster allows the balancer to do.
struct ClusterHealth {
    /// Why nothing may move.
    private(set) var obstacle: String?
    /// Why nothing may move for the sake of balance; the replicas of dead brokers are still replaced.
    private(set) var ailment: String?
    /// The brokers with replicas that are fenced or not registered, by ascending id.
    private(set) var down: [Int32] = []
    /// The brokers that run and have reported.
    private(set) var brokers: [ClusterLayout.Broker] = []

    init(
        _ image: MetadataImage, _ reports: LoadReports, _ disks: DiskReports,
        _ settings: BalanceConfiguration, at now: Instant
    ) {
        for node in image.demotedNodes {
            if image.mode(of: node) == .leaving {
                obstacle = "node \(node) is being decommissioned"
            } else {
                ailment = "node \(node) is in maintenance"
            }
        }
        for broker in image.liveBrokers {
            guard broker.isUsable, let report = reports.disks(of: broker, settings, at: now) else {
                let reason = broker.isUsable ? "has not reported its load" : "is stopping"
                obstacle = obstacle ?? "node \(broker.id) \(reason)"
                continue
            }
            var entry = ClusterLayout.Broker(
                id: broker.id, rack: broker.rack, capacity: report.capacity)
            (entry.mode, entry.room) = (image.mode(of: broker.id), report.room)
            if let disks = disks[broker.id], disks != .sound {
                ailment = ailment ?? "node \(broker.id) has trouble with a disk"
                if disks.hasTrouble { entry.room = -1 }
            }
            brokers.append(entry)
        }
        examinePartitions(of: image)
        if down.count > image.liveBrokers.count { obstacle = "most brokers are down" }
    }

    private mutating func examinePartitions(of image: MetadataImage) {
        let (own, live) = (BalancerMoves(in: image), image.liveBrokers.map(\.id))
        image.forEachPartition { _, key, partition in
            for broker in partition.replicas where !live.contains(broker) && !down.contains(broker)
            {
                down.append(broker)
            }
            guard ailment == nil else { return }
            if partition.isMoving, !own.isRunning(key, partition) {
                ailment = "a reassignment is running"
            } else if !partition.isWhole(without: []) {
                ailment = "not all replicas are in sync"
            }
        }
        down.sort()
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
            for (index, partition) in topic.partitions.enumerated() {
                body(name, PartitionKey(topic: topic.id, partition: Int32(index)), partition)
            }
        }
    }
}
