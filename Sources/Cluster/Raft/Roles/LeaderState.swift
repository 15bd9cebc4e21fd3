/// The state of a leader.
package struct LeaderState: Equatable, Sendable {
    /// A fetch that waits for new records.
    struct WaitingFetch: Equatable {
        let id: RequestID
        let fetch: RaftRequest.Fetch
        let deadline: Moment
    }

    /// A resignation that waits for a successor with a complete log.
    struct Handover: Equatable {
        let successor: NodeID?
        /// The last records of the controller are known by then.
        let start: Moment
        /// The leader resigns at this time even if no successor is complete.
        let deadline: Moment
    }

    /// The start of the epoch.
    let start: Moment
    /// The last time at which a majority had fetched.
    ///
    /// The leader resigns if it is too long ago.
    var lastQuorum: Moment
    /// The last time at which a majority still followed; see ``ReplicaProgress/followedAt``.
    var leaseStart: Moment
    /// The offset of the epoch's first record; nil until it is written.
    var epochStart: LogOffset?
    /// Nil until a record of this epoch is committed (§5.4.2).
    var highWatermark: LogOffset?
    /// All replicas that fetch, voters and observers.
    ///
    /// The last one that fetched comes first.
    var replicas: [ReplicaProgress] = []
    var waiting: [WaitingFetch] = []
    /// The time of the next BeginQuorumEpoch.
    var nextNotice: Moment
    var change: MembershipChange?
    var handover: Handover?
    /// The voters that have sent UpdateRaftVoter while `kraft.version` is 0.
    var reportedVoters: [Voter] = []

    init(start: Moment) {
        self.start = start
        lastQuorum = start
        leaseStart = start
        nextNotice = start
    }
}

/// The progress of a replica.
package struct ReplicaProgress: Equatable, Sendable {
    package let key: ReplicaKey
    /// All records before this offset are on the replica's disk.
    package internal(set) var end: LogOffset
    package internal(set) var lastFetch: Moment
    /// The last time at which the replica had all records of the leader.
    package internal(set) var lastCaughtUp: Moment?
    /// The end of the leader's log at the last fetch.
    var lastLeaderEnd: LogOffset
    /// The answer to its last fetch is sent at this time or later.
    var answeredAt: Moment?
    /// When the last answer was sent after which it has fetched again.
    ///
    /// The arrival of a fetch proves less, because that may have waited in its socket while the leader stood still.
    var followedAt: Moment?
}

/// A change of the voters in progress.
///
/// There is only one at a time (§6).
struct MembershipChange: Equatable {
    enum Stage: Equatable {
        /// The leader has asked the new voter for its supported versions.
        case checking(ReplicaKey, [VoterEndpoint])
        /// The VotersRecord is being written.
        case writing
        /// The VotersRecord is at this offset and not committed yet.
        case written(LogOffset)
    }

    /// The request; nil once it is answered.
    var request: RequestID?
    /// Whether the reply is sent after the commit.
    let waitsForCommit: Bool
    var stage: Stage
    let deadline: Moment
}
