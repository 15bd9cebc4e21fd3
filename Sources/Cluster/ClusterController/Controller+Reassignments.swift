import Bytes
package import ClusterMetadata
import KafkaMessages
import KafkaProtocol
package import LogEngine
package import Syscalls

extension Controller {
    /// A request to reassign one partition.
    package struct Move: Sendable {
        package let partition: TopicPartition
        /// The target replicas, with the preferred leader first; nil cancels a running reassignment.
        package let replicas: [Int32]?

        package init(_ partition: TopicPartition, to replicas: [Int32]?) {
            self.partition = partition
            self.replicas = replicas
        }
    }

    /// Starts or cancels reassignments; a refused move does not affect the others.
    ///
    /// A move that has nothing to copy completes at once. The others complete when their new replicas are in sync.
    ///
    /// - Returns: the error of each move, in order; nil for an accepted move.
    package func reassign(
        _ moves: [Move], allowsReplicationFactorChange: Bool = true, now: Timestamp
    ) throws(ClusterError) -> Decision<[ClusterError?]> {
        try decide(now: now) { draft in
            let elections: (TopicImage) -> LeaderElection = draft.elections()
            return moves.map { move in
                do throws(ClusterError) {
                    try draft.make(move, allowsReplicationFactorChange, elections)
                    return nil
                } catch {
                    return error
                }
            }
        }
    }
}

extension Draft {
    /// Begins to move the replicas of a partition, or cancels the move that runs.
    mutating func moveReplicas(
        _ move: Controller.Move, _ topic: TopicImage, _ partition: PartitionImage,
        _ allowsReplicationFactorChange: Bool, _ election: LeaderElection
    ) throws(ClusterError) {
        guard let target = move.replicas else {
            return try cancel(move.partition, topic, partition, election)
        }
        let validationError = Placement.validationError(
            about: target, factor: nil, brokers: image.brokers.keys)
        if let validationError { throw .invalidReplicaAssignment(validationError) }
        try checkStaying(target.filter { !partition.replicas.contains($0) })
        let present = partition.replicas.count - partition.adding.count
        guard allowsReplicationFactorChange || target.count == present else {
            throw .invalidReplicationFactor(
                "The replication factor is changed from \(present) to \(target.count)")
        }
        let moving = Reassignment(of: partition, to: target).begun(in: partition)
        var election: LeaderElection = election
        election.allowsUnclean = { false }
        try change(
            move.partition.partition.rawValue, of: topic, from: partition,
            to: election.result(of: moving, from: partition))
    }

    private mutating func cancel(
        _ name: TopicPartition, _ topic: TopicImage, _ partition: PartitionImage,
        _ election: LeaderElection
    ) throws(ClusterError) {
        guard let running = Reassignment(underWayIn: partition) else {
            throw .noReassignmentInProgress
        }
        guard let before = running.cancelled(in: partition) else {
            throw .invalidReplicaAssignment(
                "Unable to revert the partition assignment of \(name): only replicas that were "
                    + "being added are in sync.")
        }
        try change(
            name.partition.rawValue, of: topic, from: partition,
            to: election.result(of: before, from: partition))
    }
}

// MARK: - What elections need too

extension Draft {
    /// Looks up a partition that is to be reassigned, and its topic.
    func find(
        _ partition: TopicPartition
    ) throws(ClusterError) -> (TopicImage, PartitionImage) {
        guard let topic = image.topics[partition.topic] else {
            throw .unknownPartition("Unable to find a topic named \(partition.topic).")
        }
        guard let image = topic.anyPartition(partition.partition.rawValue) else {
            throw .unknownPartition(
                "Unable to find partition \(topic.name):\(partition.partition).")
        }
        return (topic, image)
    }

    /// Whether a broker is unfenced and not shutting down.
    func isLive(_ broker: Int32) -> Bool { image.brokers[broker]?.isUsable == true }

    /// Adds the record of a change; none where nothing changes.
    mutating func change(
        _ index: Int32, of topic: TopicImage, from old: PartitionImage, to new: PartitionImage
    ) throws(ClusterError) {
        var new = new
        if new.replicas != old.replicas {
            new.directories = directories(of: new.replicas, from: old)
        }
        let record = PartitionChangeRecord(
            from: old, to: new, of: index, topic: topic.id)
        guard let record else { return }
        guard room > 0 else { throw .tooManyPartitions }
        add(.partitionChange(record))
    }

    /// A replica that stays is in the same directory as before.
    private func directories(of replicas: [Int32], from old: PartitionImage) -> [Uuid] {
        let known = Dictionary(zip(old.replicas, old.directories)) { first, _ in first }
        return replicas.map { known[$0] ?? image.directoryOfNewReplica(on: $0) }
    }
}
