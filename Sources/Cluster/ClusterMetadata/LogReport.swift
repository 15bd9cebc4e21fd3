package import KafkaMessages
package import KafkaProtocol

/// What a broker tells the controller of a replica's log, so that the controller can choose a leader.
package struct LogReport: Sendable, Equatable {
    /// By the numbers of the protocol.
    package enum Condition: Int8 {
        /// All that the replica has acknowledged was on its disk.
        case synced = 0
        /// It acknowledges from the page cache, which a crash may have lost.
        case unsynced = 1
        /// The log is damaged, or its directory does not work.
        case outOfService = 2
        /// It has committed records that the leader lacks, and refuses to remove them.
        case refusing = 3
        /// It is to lead in an older epoch than that of its last batch: the metadata has gone back.
        case ahead = 4
        /// It is of an ``AbandonedHistory``.
        case abandoned = 5
    }

    package let partition: PartitionKey
    /// The leader epoch that the report is valid for: one without a leader, unless the replica refuses to truncate.
    package let leaderEpoch: LeaderEpoch
    package let condition: Condition
    /// The epoch of the last batch; none in a log without batches.
    package let lastEpoch: LeaderEpoch
    package let endOffset: Offset

    package init(
        partition: PartitionKey, leaderEpoch: LeaderEpoch, condition: Condition,
        lastEpoch: LeaderEpoch, endOffset: Offset
    ) {
        self.partition = partition
        self.leaderEpoch = leaderEpoch
        self.condition = condition
        self.lastEpoch = lastEpoch
        self.endOffset = endOffset
    }

    /// Whether this log is the better one to lead: by the epoch of its last batch, then by its length.
    ///
    /// A log that retention has emptied has only its length. One of an abandoned history comes after all others.
    package func isAhead(of other: LogReport) -> Bool {
        guard (condition == .abandoned) == (other.condition == .abandoned) else {
            return other.condition == .abandoned
        }
        guard lastEpoch != other.lastEpoch, lastEpoch != .none, other.lastEpoch != .none else {
            return endOffset > other.endOffset
        }
        return lastEpoch > other.lastEpoch
    }
}

extension LogReport {
    /// Reads a report; nil if its condition is not known to this build.
    package init?(_ log: AssignReplicasToDirsRequest.Logs) {
        guard let condition = Condition(rawValue: log.condition) else { return nil }
        self.init(
            partition: PartitionKey(topic: log.topicId, partition: log.partitionIndex),
            leaderEpoch: LeaderEpoch(rawValue: log.leaderEpoch), condition: condition,
            lastEpoch: LeaderEpoch(rawValue: log.lastEpoch),
            endOffset: Offset(rawValue: log.endOffset))
    }
}

extension AssignReplicasToDirsRequest.Logs {
    package init(_ report: LogReport) {
        self.init()
        topicId = report.partition.topic
        partitionIndex = report.partition.partition
        leaderEpoch = report.leaderEpoch.rawValue
        condition = report.condition.rawValue
        lastEpoch = report.lastEpoch.rawValue
        endOffset = report.endOffset.rawValue
    }
}
