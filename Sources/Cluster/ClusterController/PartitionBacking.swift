import Bytes
import ClusterMetadata
import Configuration
import KafkaProtocol
import LogEngine

/// What keeps the records of a partition, and all that the controller decides by that.
///
/// Outside this file and the folder `Diskless`, the controller does not ask which it is.
enum PartitionBacking {
    case replicas
    /// The write-ahead logs of its leaders, and the tier.
    case wal

    /// The backing of a topic of this kind.
    init(_ topic: TopicDefinition) { self = topic.isDiskless ? .wal : .replicas }

    /// Whether leaders are elected among replicas; otherwise only `Draft+Wals.swift` may end an epoch.
    var hasElections: Bool { self == .replicas }

    /// Whether a lost directory is a lost copy of the records, and not only a cache.
    var needsDirectories: Bool { self == .replicas }

    /// Whether a coordinator can load such a partition when the tier has its older records.
    var loadsFromTier: Bool { self == .wal }

    /// The number of replicas that a partition gets if so many are wanted.
    func replicationFactor(for wanted: Int) -> Int { self == .wal ? 1 : wanted }
}

extension TopicImage {
    var backing: PartitionBacking { isDiskless ? .wal : .replicas }
}

extension PartitionImage {
    var backing: PartitionBacking { diskless == nil ? .replicas : .wal }

    /// Whether the tier may end there; write-ahead logs no longer have what the tier has had once.
    func allowsTier(toEndAt end: Offset) -> Bool {
        backing == .replicas || end >= tier?.endOffset ?? .zero
    }

    /// Asks a leader to end its epoch, unless the controller can do that without it.
    mutating func requestNewEpoch() {
        if hasLeader { diskless = diskless?.handingOver(to: nextHost) }
    }

    /// Whether the next leader can find the records of this epoch, which `next` ends.
    func isRemembered(in next: PartitionImage) -> Bool {
        guard let diskless, hasLeader else { return true }
        let span: WalSpan? = next.diskless?.spans.last
        return span?.wal == diskless.wal && span?.epoch == leaderEpoch
    }
}

extension Draft {
    /// Adds partitions behind the topic's last one; `areChosen` is whether the client has named their replicas.
    mutating func addPartitions(on replicas: [[Int32]], areChosen: Bool, to id: Uuid) {
        guard let topic = image.topics[id] else { return }
        switch PartitionBacking(topic.definition) {
        case .replicas:
            for (number, brokers) in replicas.enumerated() {
                addPartition(Int32(topic.allPartitions.count + number), of: id, on: brokers)
            }
        case .wal: addDisklessPartitions(on: replicas, areChosen: areChosen, to: topic)
        }
    }

    /// Begins a move, or cancels the one that runs.
    mutating func make(
        _ move: Controller.Move, _ allowsReplicationFactorChange: Bool,
        _ elections: (TopicImage) -> LeaderElection
    ) throws(ClusterError) {
        let (topic, partition): (TopicImage, PartitionImage) = try find(move.partition)
        switch partition.backing {
        case .replicas:
            try moveReplicas(
                move, topic, partition, allowsReplicationFactorChange, elections(topic))
        case .wal:
            let key: PartitionKey = PartitionKey(
                topic: topic.id, partition: move.partition.partition.rawValue)
            try reassign(diskless: key, partition, to: move.replicas)
        }
    }
}
