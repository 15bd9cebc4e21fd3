package import ClusterMetadata
import KafkaProtocol
package import LogEngine
package import Syscalls

/// How a leader is chosen (KIP-460), by the numbers of the protocol.
package enum Election: Int8, Sendable {
    /// The first replica, if it is in sync.
    case preferred = 0
    /// For a leaderless partition: an in-sync replica if possible, else the best log, which may lack records.
    case unclean = 1
}

extension Controller {
    /// Holds elections: in the partitions named, or in all.
    ///
    /// - Returns: for each partition, in order, why it has no new leader, or nil; of all partitions
    ///   only those that needed one.
    package func elect(
        _ election: Election, in partitions: [TopicPartition]?, now: Timestamp
    ) throws(ClusterError) -> Decision<[(partition: TopicPartition, error: ClusterError?)]> {
        let logs = reportedLogs.withLock { $0 }
        return try decide(now: now) { draft in
            let elections = draft.elections()
            let results = (partitions ?? draft.allPartitions).map { partition in
                (partition: partition, error: draft.hold(election, elections, logs, in: partition))
            }
            _ = draft.arrangeDiskless()
            return partitions == nil
                ? results.filter { $0.error != .electionNotNeeded } : results
        }
    }
}

extension Controller {
    /// Gives partitions back to their preferred leaders where these are in sync
    /// (`auto.leader.rebalance.enable`).
    package func returnLeaders(now: Timestamp) throws(ClusterError) {
        _ = try decideInPieces(now: now) { draft in draft.electPreferredLeaders() }
    }

    /// Takes the lead from nodes that are in maintenance or leaving, where another replica is in sync.
    package func replaceDemotedLeaders(now: Timestamp) throws(ClusterError) {
        _ = try decideInPieces(now: now) { draft in draft.replaceDemotedLeaders() }
    }

    /// Finds leaders for the partitions that have none, since a topic may allow unclean ones now.
    package func electMissingLeaders(now: Timestamp) throws(ClusterError) {
        _ = try decideInPieces(now: now) { draft in draft.electMissingLeaders() }
    }
}

extension Draft {
    fileprivate var allPartitions: [TopicPartition] {
        image.topics.all.sorted { $0.name < $1.name }.flatMap { topic in
            topic.allPartitions.indices.map { index in
                TopicPartition(
                    topic: topic.name, partition: PartitionIndex(rawValue: Int32(index)))
            }
        }
    }

    mutating func hold(
        _ kind: Election, _ elections: (TopicImage) -> LeaderElection, _ logs: ReportedLogs,
        in name: TopicPartition
    ) -> ClusterError? {
        do throws(ClusterError) {
            guard let topic = image.topics[name.topic] else {
                throw .unknownPartition("No such topic as \(name.topic)")
            }
            guard let partition = topic.anyPartition(name.partition.rawValue) else {
                throw .unknownPartition("No such partition as \(name)")
            }
            guard kind.isNeeded(in: partition) else { throw .electionNotNeeded }
            var election = elections(topic)
            election.prefersFirst = kind == .preferred
            election.allowsUnclean = { kind == .unclean }
            let key = PartitionKey(topic: topic.id, partition: name.partition.rawValue)
            guard partition.backing.hasElections else {
                try elect(kind, diskless: key, election)
                return nil
            }
            let next =
                kind == .unclean
                ? election.requestedResult(
                    in: partition, logs.election(of: key, partition, in: image))
                : election.result(of: partition, from: partition)
            guard next != partition else {
                throw kind == .preferred
                    ? .preferredLeaderNotAvailable : .eligibleLeadersNotAvailable
            }
            try change(name.partition.rawValue, of: topic, from: partition, to: next)
            return nil
        } catch {
            return error
        }
    }
}

extension LeaderElection {
    /// The next state of a partition in which an operator accepts a loss: the best log that is known leads.
    fileprivate func requestedResult(
        in partition: PartitionImage, _ logs: LogElection
    ) -> PartitionImage {
        var election = self
        election.awaitsLogs = false
        election.canLead = { canLead($0) && !logs.broken.contains($0) }
        // The deposed leader is the operator's choice, also before it has reported.
        guard !(partition.isDisputed && election.canLead(partition.disputedLeader)),
            let winner = logs.winner(isOverdue: true, allowsUnclean: { true })
        else { return election.result(of: partition, from: partition) }
        return election.result(of: winner, in: partition)
    }
}

extension Election {
    /// Whether a partition lacks the leader that this election could give it.
    fileprivate func isNeeded(in partition: PartitionImage) -> Bool {
        switch self {
        case .preferred: partition.leader != partition.replicas[0]
        case .unclean: !partition.hasLeader
        }
    }
}
