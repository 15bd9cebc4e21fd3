import ClusterController
import ClusterMetadata
import KafkaProtocol
import LogEngine
import Telemetry

/// What a node tells its operator of elections that do not take place.
struct AwaitedElections {
    private var awaited = PartitionAlerts(.awaitedElection)
    private var refused = PartitionAlerts(.refusedTruncation)
    /// The partitions that had no leader at the last look, and the offset of that image.
    private var leaderless: [PartitionKey] = []
    private var offset: Offset?

    /// Updates the controller's alerts for partitions that had no leader at both this check and the previous one.
    ///
    /// Most elections finish before the second check. `logs` is nil on a node that is not the controller.
    mutating func update(_ logs: ReportedLogs?, in image: MetadataImage) -> PartitionAlerts.Change {
        guard let logs else {
            leaderless = []
            offset = nil
            return awaited.update([:])
        }
        var waits: [ElectionWait: [TopicPartition]] = [:]
        for key in leaderless {
            guard let (name, partition) = image.find(key), !partition.hasLeader else { continue }
            // A live follower that has refused to truncate raises its own alert.
            let isTold =
                partition.isDisputed
                && partition.formerMembers.contains { image.brokers[$0]?.isUsable == true }
            // So does a lost object of a diskless partition, which no broker's start would bring back.
            guard !isTold, partition.diskless?.lostObject == nil else { continue }
            waits[logs.election(of: key, partition, in: image).wait, default: []].append(name)
        }
        if offset != image.offset {
            leaderless = image.leaderless
            offset = image.offset
        }
        return awaited.update(waits)
    }

    /// A follower's view: the partitions whose leader it has refused.
    mutating func update(
        _ undecided: UndecidedPartitions, in image: MetadataImage, on node: Int32
    ) -> PartitionAlerts.Change {
        var waits: [ElectionWait: [TopicPartition]] = [:]
        for key in undecided.leaderless.union(undecided.refusals.keys) {
            guard let (name, partition) = image.find(key) else { continue }
            let isNoted = partition.isDisputed && partition.formerMembers.contains(node)
            guard let leader = isNoted ? partition.disputedLeader : undecided.refusals[key]?.leader
            else { continue }
            waits[.operatorsChoice(leader: leader, followers: [node]), default: []].append(name)
        }
        return refused.update(waits)
    }
}

extension MetadataImage {
    fileprivate var leaderless: [PartitionKey] {
        topics.all.flatMap { topic in
            topic.allPartitions.indices.filter { !topic.allPartitions[$0].hasLeader }
                .map { PartitionKey(topic: topic.id, partition: Int32($0)) }
        }
    }

    fileprivate func find(_ key: PartitionKey) -> (TopicPartition, PartitionImage)? {
        guard let topic = topics[key.topic], let partition = topic.anyPartition(key.partition)
        else { return nil }
        let index = PartitionIndex(rawValue: key.partition)
        return (TopicPartition(topic: topic.name, partition: index), partition)
    }
}
