internal import ClusterBroker
internal import ClusterMetadata
internal import ClusterReplication
internal import KafkaProtocol

/// How far each node has each partition, as the last event there has left it.
struct CopyStates {
    /// A node's copy of a partition.
    struct Copy: Equatable {
        /// The broker that has it; a machine and its clone have the same id.
        let nodeID: Int32
        let isLeader: Bool
        let epoch: LeaderEpoch
        let end: Offset
        let highWatermark: Offset
        /// All before it is on the disk.
        var syncedEnd: Offset

        init(_ status: Replica.Status, of nodeID: Int32) {
            self.nodeID = nodeID
            isLeader = status.isLeader
            epoch = status.leaderEpoch
            end = status.endOffset
            highWatermark = status.highWatermark
            syncedEnd = status.syncedEnd
        }
    }

    /// A change of a node's copy.
    struct Change {
        let partition: Int32
        let node: Int
        let before: Copy?
        let now: Copy
        /// The copies of all nodes.
        let copies: [Int: Copy]
        /// What the newest image says of the partition.
        let image: PartitionImage?
        let minInsyncReplicas: Int

        var beginsToLead: Bool {
            now.isLeader && (before?.isLeader != true || before?.epoch != now.epoch)
        }

        var name: String { "partition \(partition) of node \(node + 1)" }
    }

    /// By partition and machine; what a machine had before stands under the complement of its number.
    private var copies: [Int32: [Int: Copy]] = [:]
    private var newest: (offset: Offset, topic: TopicImage?) = (.none, nil)

    /// Where a node's copy ended after the last event there.
    func end(of partition: Int32, at life: SimulatedProcess) -> Offset? {
        copies[partition]?[life.node]?.end
    }

    /// Notes what a node, with copies or without, knows of the topic.
    mutating func note(_ topic: SharedTopic, in image: MetadataImage) {
        if image.offset > newest.offset { newest = (image.offset, image.topics[topic.id]) }
    }

    /// Expects nothing more of the copies on a machine: it has other disks now.
    mutating func forget(_ machine: Int) {
        for partition in copies.keys { forget(partition, on: machine) }
    }

    /// What a leader has heard of the old copy still counts for its high watermark.
    private mutating func forget(_ partition: Int32, on machine: Int) {
        guard var former = copies[partition]?.removeValue(forKey: machine) else { return }
        former.syncedEnd = max(former.syncedEnd, copies[partition]?[~machine]?.syncedEnd ?? .zero)
        copies[partition]?[~machine] = former
    }

    /// Notes how far a copy was synced before its disk failed: the leader may have heard of it.
    mutating func noteSync(_ status: Replica.Status, of partition: Int32, at life: SimulatedProcess)
    {
        let end = max(status.syncedEnd, copies[partition]?[life.node]?.syncedEnd ?? .zero)
        copies[partition]?[life.node]?.syncedEnd = end
    }

    /// - Returns: nil if nothing has changed.
    mutating func note(
        _ status: Replica.Status, of partition: Int32, at life: SimulatedProcess,
        _ topic: SharedTopic
    ) -> Change? {
        let copy = Copy(status, of: life.broker.nodeID)
        // A broker that is not in sync may begin its copy anew: after a move, or if the old one is lost.
        if status.isOnline, copy.end == .zero, end(of: partition, at: life) ?? .zero > .zero,
            newest.topic?.anyPartition(partition)?.isr.contains(copy.nodeID) == false
        {
            forget(partition, on: life.node)
        }
        let before = copies[partition]?[life.node]
        guard status.isOnline else {
            noteSync(status, of: partition, at: life)
            return nil
        }
        guard copy != before else { return nil }
        copies[partition, default: [:]][life.node] = copy
        return Change(
            partition: partition, node: life.node, before: before, now: copy,
            copies: copies[partition] ?? [:], image: newest.topic?.anyPartition(partition),
            minInsyncReplicas: topic.minInsyncReplicas)
    }
}
