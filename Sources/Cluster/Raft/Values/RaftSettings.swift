/// The timeouts of a node.
///
/// The first ones are Kafka's `controller.quorum.*` options.
package struct RaftSettings: Equatable, Sendable {
    /// A voter without a leader starts an election after this time, plus up to the same time at
    /// random.
    package var electionTimeoutMs: Int64 = 1_000
    /// The maximum wait after a lost election.
    package var electionBackoffMaxMs: Int64 = 1_000
    /// A follower that cannot fetch for this time starts an election.
    package var fetchTimeoutMs: Int64 = 2_000
    /// Whether a follower waits for a second at most; every voter must then have the lease of this build.
    package var isImpatient: Bool = false
    /// The maximum wait for a reply.
    package var requestTimeoutMs: Int64 = 2_000
    /// The wait after a failed request.
    ///
    /// It doubles with each further failure.
    package var retryBackoffMs: Int64 = 20
    /// Whether an observer asks to become a voter (`controller.quorum.auto.join.enable`).
    package var autoJoin = false
    /// The number of `controller.quorum.bootstrap.servers`.
    package var bootstrapServers = 0

    package init() {}

    /// A follower gives up its leader after this time without a successful fetch.
    var followerTimeoutMs: Int64 { isImpatient ? impatientTimeoutMs : fetchTimeoutMs }

    private var impatientTimeoutMs: Int64 { min(fetchTimeoutMs, 1_000) }

    /// The leader answers a fetch after this time, even if there are no new records.
    var fetchWaitMs: Int64 { min(500, followerTimeoutMs / 4) }

    /// A leader resigns if a majority has not fetched for this time.
    ///
    /// It is longer than the followers' timeout, which starts later: when they receive a reply.
    package var checkQuorumMs: Int64 { fetchTimeoutMs * 3 / 2 }

    /// A leader knows that it has no successor for this time after the answers that a majority has taken.
    ///
    /// It is shorter than the followers' timeout, which starts when those answers arrive. They can become
    /// impatient before the leader knows of it.
    var leaseMs: Int64 { impatientTimeoutMs * 3 / 4 }

    /// A leader sends BeginQuorumEpoch to voters that have not fetched for this time.
    var beginEpochMs: Int64 { fetchTimeoutMs / 2 }

    /// The head start of each voter before the next one when the leader is gone.
    ///
    /// An election takes a few milliseconds. With this delay the voters do not all start one at the
    /// same time and split the votes.
    var headStartMs: Int64 { electionTimeoutMs / 10 }
}
