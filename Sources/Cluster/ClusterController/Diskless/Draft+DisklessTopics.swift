import Bytes
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol

/// What administrators can do with diskless topics: create them, move their leaders, and accept a loss.
extension Draft {

    /// Adds partitions to a diskless topic; each is led by the first of its `replicas` if the client has chosen them.
    mutating func addDisklessPartitions(
        on replicas: [[Int32]], areChosen: Bool, to topic: TopicImage
    ) {
        arrangeWals()
        var placement: DisklessPlacement = lastPlacement.take() ?? disklessPlacement
        defer { lastPlacement = placement }
        let candidates: [Int32] = placement.candidates(for: topic)
        for (number, brokers) in replicas.enumerated() {
            let isKept: Bool = areChosen && placement.canLead(brokers[0])
            let leader: Int32? = placement.place(
                in: topic.id, among: isKept ? [brokers[0]] : candidates)
            let host: Int32 = leader ?? brokers[0]
            var partition = PartitionImage(
                replicas: [host], isr: [host], leader: leader ?? -1,
                leaderEpoch: LeaderEpoch(rawValue: topic.scaling?.firstEpoch ?? 0),
                partitionEpoch: 0, directories: [image.directoryOfNewReplica(on: host)])
            partition.diskless = DisklessImage(wal: leader.flatMap(image.openWal)?.id ?? .zero)
            add(
                .partition(
                    PartitionRecord(
                        partition, index: Int32(topic.allPartitions.count + number), topic: topic.id
                    )))
        }
    }

    /// Hands a partition over to the only broker of `target`; with nil the leader succeeds itself.
    mutating func reassign(
        diskless key: PartitionKey, _ partition: PartitionImage, to target: [Int32]?
    ) throws(ClusterError) {
        guard room > 0 else { throw .tooManyPartitions }
        guard let target else {
            guard partition.nextHost != partition.leader else { throw .noReassignmentInProgress }
            return handOver(key, to: partition.leader)
        }
        guard target != [partition.nextHost] else { return }
        try checkAssignment(target, factor: nil)
        guard let broker = target.only else {
            throw .invalidReplicationFactor(
                "A partition of a diskless topic has exactly one replica.")
        }
        handOver(key, to: broker)
    }

    /// Lets a partition with a lost object have a leader again.
    ///
    /// After a preferred election the leader looks for the object once more. An unclean one gives up all from there on.
    mutating func elect(_ kind: Election, diskless key: PartitionKey, _ election: LeaderElection)
        throws(ClusterError)
    {
        guard var partition = image.partition(key), var spans = partition.diskless?.spans,
            let lost = partition.diskless?.lostObject, room > 2
        else {
            throw kind == .preferred ? .preferredLeaderNotAvailable : .eligibleLeadersNotAvailable
        }
        if kind == .unclean, let index = spans.firstIndex(where: { $0.epoch == lost.epoch }) {
            spans.removeSubrange((index + 1)...)
            spans[index].end = max(lost.number, 0)
            partition.leaderRecoveryState = PartitionImage.isRecovering
            partition = election.afterLoss(partition)
        }
        partition.diskless = DisklessImage(spans: spans)
        change(key, to: partition)
    }
}
