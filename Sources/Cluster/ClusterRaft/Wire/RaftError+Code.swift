import KafkaProtocol
import Raft

/// The error codes of the quorum's replies.
extension RaftError {
    /// Kafka's code for the error.
    ///
    /// Kafka answers REQUEST_TIMED_OUT to changes of the voters that may succeed later.
    var code: ErrorCode {
        switch self {
        case .fencedEpoch: .fencedLeaderEpoch
        case .unknownEpoch: .unknownLeaderEpoch
        case .notLeader: .notLeaderOrFollower
        case .invalid, .versionNotSupported: .invalidRequest
        case .otherReplica: .invalidVoterKey
        case .snapshotNotFound: .snapshotNotFound
        case .votersAreFixed: .unsupportedVersion
        case .alreadyVotes: .duplicateVoter
        case .doesNotVote, .cannotRemove: .voterNotFound
        case .voterNotReported, .cannotUpgrade: .invalidUpdateVersion
        case .epochNotCommitted, .changeInProgress, .wouldLoseQuorum, .isBehind, .isUnreachable,
            .timedOut:
            .requestTimedOut
        case .notWritten: .kafkaStorageError
        }
    }

    /// Returns the error of a reply.
    ///
    /// If several errors have the code, it returns the first of ``received(about:)``. A code that
    /// no error has is ``invalid``: the request cannot succeed, and the sender tries again later.
    /// `replica` is the voter that the request was to change, if it was such a request.
    init(_ code: ErrorCode, about replica: ReplicaKey? = nil) {
        // The snapshot on the leader is shorter than the part of it that is here: start again.
        let code = code == .positionOutOfRange ? .snapshotNotFound : code
        self = Self.received(about: replica).first { $0.code == code } ?? .invalid
    }

    private static func received(about replica: ReplicaKey?) -> [RaftError] {
        let errors: [RaftError] = [
            .fencedEpoch, .unknownEpoch, .notLeader, .invalid, .otherReplica, .snapshotNotFound,
            .votersAreFixed, .timedOut, .notWritten,
        ]
        return errors + (replica.map { [.alreadyVotes($0), .doesNotVote($0)] } ?? [])
    }
}
