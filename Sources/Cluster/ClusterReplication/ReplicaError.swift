package import ClusterMetadata
package import KafkaProtocol
package import LogEngine

/// Why a replica refused a request.
package enum ReplicaError: Error, Equatable, Sendable {
    /// Another broker leads, or none (`leader` -1), or this broker has given up the replica.
    ///
    /// A replica is also given up when it moves, so only the metadata image can say that a partition is gone.
    case notLeader(leader: Int32, epoch: LeaderEpoch)
    /// The sender knows an older epoch than ours (F-9).
    case fencedLeaderEpoch(epoch: LeaderEpoch)
    /// The sender knows a newer epoch than ours (F-9).
    case unknownLeaderEpoch
    /// Fewer brokers are in sync than acks=all asks for (P-4).
    case notEnoughReplicas
    /// Right after an election the high watermark has not reached the epoch's start yet (F-20).
    case offsetNotAvailable
    /// No record may be deleted from this topic, or it takes no records of clients, as a mirror does.
    case policyViolation
    /// The cluster is closed, so the log stays as it is.
    case closed(ClusterClosure)
    /// The last fetched epoch is newer than any that the log knows (F-10).
    case unknownLastFetchedEpoch
    /// A follower asks for records that only the object store has.
    case movedToTier
    /// Records are being loaded from the object store; whoever waits is told.
    case awaitsTier
    /// The object store does not give the records now.
    case tier(reason: String)
    /// What the log says.
    case log(LogError)
}
