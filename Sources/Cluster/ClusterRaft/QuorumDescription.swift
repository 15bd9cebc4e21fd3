package import Bytes
package import KafkaProtocol
package import Syscalls

/// The quorum of the metadata log as its leader sees it (KIP-595, DescribeQuorum).
package struct QuorumDescription: Sendable {
    package let leaderID: Int32
    package let epoch: LeaderEpoch
    package let highWatermark: Offset
    /// Those whose copies count for a commit.
    package let voters: [Member]
    /// Those who only follow.
    package let observers: [Member]
    /// Where the nodes of the quorum reach each voter, by its id.
    package let endpoints: [Int32: [Endpoint]]

    /// A listener of a voter.
    package struct Endpoint: Sendable {
        package let listener: String
        package let host: String
        package let port: UInt16
    }

    /// One that has a copy of the log.
    package struct Member: Sendable {
        package let id: Int32
        package let directory: Uuid
        package let endOffset: Offset
        /// When it last asked for records.
        package let lastFetch: Timestamp
        /// When it last had all that the leader had.
        package let lastCaughtUp: Timestamp
    }
}

/// The quorum of the metadata log as any of its nodes sees it.
package struct QuorumView: Sendable {
    /// Nil if the node knows no leader.
    package let leaderID: Int32?
    package let epoch: LeaderEpoch
    /// The number of leaders that the node has seen since its start.
    package let elections: Int64
    package let voterCount: Int
    /// The level of `kraft.version`.
    package let kraftVersion: Int16
    /// The number of committed records that the node lacks; nil without a leader.
    package let lag: Int64?
}
