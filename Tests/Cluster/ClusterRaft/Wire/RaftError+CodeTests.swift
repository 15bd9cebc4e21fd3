import KafkaProtocol
import Testing

@testable import ClusterRaft
@testable import Raft

@Suite struct RaftErrorCodeTests {
    private static let replica = Voter.example(1).key

    /// What the other side makes of each code.
    @Test(arguments: [
        (RaftError.fencedEpoch, "FENCED_LEADER_EPOCH", RaftError.fencedEpoch),
        (.unknownEpoch, "UNKNOWN_LEADER_EPOCH", .unknownEpoch),
        (.notLeader, "NOT_LEADER_OR_FOLLOWER", .notLeader),
        (.invalid, "INVALID_REQUEST", .invalid),
        (.otherReplica, "INVALID_VOTER_KEY", .otherReplica),
        (.snapshotNotFound, "SNAPSHOT_NOT_FOUND", .snapshotNotFound),
        (.epochNotCommitted, "REQUEST_TIMED_OUT", .timedOut),
        (.changeInProgress, "REQUEST_TIMED_OUT", .timedOut),
        (.votersAreFixed, "UNSUPPORTED_VERSION", .votersAreFixed),
        (.alreadyVotes(replica), "DUPLICATE_VOTER", .alreadyVotes(replica)),
        (.doesNotVote(replica), "VOTER_NOT_FOUND", .doesNotVote(replica)),
        (.cannotRemove(replica), "VOTER_NOT_FOUND", .doesNotVote(replica)),
        (.wouldLoseQuorum, "REQUEST_TIMED_OUT", .timedOut),
        (.versionNotSupported(replica), "INVALID_REQUEST", .invalid),
        (.voterNotReported(replica.id), "INVALID_UPDATE_VERSION", .invalid),
        (.cannotUpgrade(from: 1), "INVALID_UPDATE_VERSION", .invalid),
        (.isBehind(replica), "REQUEST_TIMED_OUT", .timedOut),
        (.isUnreachable(replica), "REQUEST_TIMED_OUT", .timedOut),
        (.timedOut, "REQUEST_TIMED_OUT", .timedOut),
        (.notWritten, "KAFKA_STORAGE_ERROR", .notWritten),
    ])
    func `each error has Kafka's code`(sent: RaftError, name: String, received: RaftError) {
        #expect(sent.code.name == name)
        #expect(RaftError(sent.code, about: Self.replica) == received)
    }

    @Test func `a download that is longer than the leader's snapshot starts again`() {
        #expect(RaftError(.positionOutOfRange) == .snapshotNotFound)
    }

    @Test func `a code that no error has is a request that cannot succeed`() {
        #expect(RaftError(.clusterAuthorizationFailed) == .invalid)
        #expect(RaftError(.duplicateVoter) == .invalid)
    }
}
