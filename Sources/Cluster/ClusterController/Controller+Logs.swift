package import ClusterMetadata
import KafkaMessages
import KafkaProtocol
package import Syscalls

/// Elections that compare the replicas' logs, for partitions without a leader.
///
/// Brokers report the state of their logs (``LogReport``). The controller keeps the reports in memory, and elects once
/// ``LogElection`` finds a winner or the wait for silent candidates is over. A report can also depose a leader whose
/// log a follower refuses, or raise a leader epoch that the leader's log already contains.
extension Controller {
    /// Processes a registered broker's log reports, and holds the elections that were waiting for them.
    ///
    /// - Returns: the offset of the last change.
    func note(
        _ reports: [LogReport], by broker: Int32, brokerEpoch: Int64, now: Timestamp
    ) throws(ClusterError) -> Offset {
        _ = try decideInPieces(now: now) { draft in
            for report in reports where report.condition == .refusing {
                guard draft.room > 0 else { return true }
                draft.note(refusal: report, by: broker)
            }
            for report in reports where report.condition == .ahead {
                while draft.raiseEpoch(toward: report, of: broker) {
                    guard draft.room > 0 else { return true }
                }
            }
            return false
        }
        let image = try decide(now: now) { $0.image }.value
        let current = reports.filter { report in
            guard let partition = image.partition(report.partition) else { return false }
            return !partition.hasLeader && partition.leaderEpoch == report.leaderEpoch
                && partition.replicas.contains(broker) && report.condition != .refusing
                && report.condition != .ahead
        }
        reportedLogs.withLock { logs in
            for report in current { logs.note(report, by: broker, brokerEpoch: brokerEpoch) }
        }
        return try electByLogs(in: current.map(\.partition), isOverdue: false, now: now)
    }

    /// Holds the elections that have waited long enough for candidates that do not answer.
    package func electOverdueLeaders(at instant: Instant, now: Timestamp) throws(ClusterError) {
        let logs = reportedLogs.withLock { $0 }
        guard !logs.isEmpty else { return }
        let (waiting, decided) = try decide(now: now) { draft in
            let elections = draft.elections()
            let keys = logs.partitions
            return (
                keys.filter { draft.logElection(in: $0, logs, elections, isOverdue: true) != nil },
                keys.filter { draft.image.partition($0)?.hasLeader ?? true }
            )
        }.value
        let overdue = reportedLogs.withLock {
            $0.overdue(of: waiting, forgetting: decided, at: instant)
        }
        _ = try electByLogs(in: overdue, isOverdue: true, now: now)
    }

    private func electByLogs(
        in partitions: [PartitionKey], isOverdue: Bool, now: Timestamp
    ) throws(ClusterError) -> Offset {
        let logs = reportedLogs.withLock { $0 }
        return try decideInPieces(now: now) { draft in
            let elections = draft.elections()
            for key in partitions {
                guard let record = draft.logElection(in: key, logs, elections, isOverdue: isOverdue)
                else { continue }
                guard draft.room > 0 else { return true }
                draft.add(.partitionChange(record))
            }
            return false
        }
    }
}

extension Draft {
    /// The change that gives a partition the leader that the logs choose; nil if they choose none.
    fileprivate func logElection(
        in key: PartitionKey, _ logs: ReportedLogs, _ elections: (TopicImage) -> LeaderElection,
        isOverdue: Bool
    ) -> PartitionChangeRecord? {
        guard let topic = image.topics[key.topic],
            let partition = topic.anyPartition(key.partition),
            !partition.hasLeader, !partition.formerMembers.isEmpty
        else { return nil }
        let election = elections(topic)
        let winner = logs.election(of: key, partition, in: image)
            .winner(isOverdue: isOverdue, allowsUnclean: election.allowsUnclean)
        return winner.flatMap { winner in
            PartitionChangeRecord(
                from: partition, to: election.result(of: winner, in: partition), of: key.partition,
                topic: key.topic)
        }
    }

    /// Raises the partition's leader epoch if the leader's log already contains that epoch or a later one.
    ///
    /// A change record raises the epoch only by one. For a large gap, as after a restore, the partition is replaced.
    ///
    /// - Returns: whether the epoch was raised.
    fileprivate mutating func raiseEpoch(toward log: LogReport, of leader: Int32) -> Bool {
        guard room > 0, let partition = image.partition(log.partition), partition.leader == leader,
            partition.leaderEpoch <= log.lastEpoch, partition.backing.hasElections
        else { return false }
        guard log.lastEpoch.rawValue - partition.leaderEpoch.rawValue < Self.recordLimit else {
            replace(log.partition, with: partition, in: log.lastEpoch)
            return true
        }
        let record: PartitionChangeRecord = .init(
            partitionId: log.partition.partition, topicId: log.partition.topic, leader: leader)
        add(.partitionChange(record))
        return true
    }

    /// Deposes a leader whose log a follower has refused.
    ///
    /// If another follower has just deposed that leader, this refusal names the previous epoch and is recorded too.
    fileprivate mutating func note(refusal: LogReport, by follower: Int32) {
        let key = refusal.partition
        guard image.usesOwnRecords, let partition = image.partition(key),
            partition.replicas.contains(follower),
            follower != partition.leader, follower != partition.disputedLeader
        else { return }
        let isCurrent =
            partition.isDisputed
            ? refusal.leaderEpoch.rawValue == partition.leaderEpoch.rawValue - 1
            : partition.hasLeader && refusal.leaderEpoch == partition.leaderEpoch
        guard isCurrent,
            let record = PartitionChangeRecord(
                from: partition, to: partition.afterRefusal(by: follower), of: key.partition,
                topic: key.topic)
        else { return }
        add(.partitionChange(record))
    }
}

extension MetadataImage {
    /// A partition, if it exists.
    func partition(_ key: PartitionKey) -> PartitionImage? {
        topics[key.topic]?.anyPartition(key.partition)
    }
}
