import Bytes
import Raft

extension RaftError {
    /// What an administrator is told who adds or removes a voter; nil if the code says it all.
    ///
    /// The sentences are Kafka's, except for errors that Kafka does not have. `change` is `adding` or
    /// `removing`.
    package func sentence(on change: String) -> String? {
        switch self {
        case .fencedEpoch, .unknownEpoch, .notLeader, .otherReplica, .snapshotNotFound, .notWritten:
            nil
        case .invalid: "The request didn't include a valid voter"
        case .epochNotCommitted:
            "Request timed out waiting for leader to establish HWM and fence previous voter changes"
        case .changeInProgress:
            "Request timed out waiting for leader to handle previous voter change request"
        case .votersAreFixed:
            "Cluster doesn't support \(change) voter because the kraft.version feature is 0"
        case .alreadyVotes(let replica):
            "The voter id for \(replica.text) is already part of the set of voters."
        case .doesNotVote(let replica), .cannotRemove(let replica):
            "Cannot remove voter \(replica.text) from the set of voters"
        case .wouldLoseQuorum:
            "Too many of the remaining voters are unavailable to form a majority. Replace these first"
        case .versionNotSupported(let replica):
            "Aborted add voter operation for \(replica.text) since it doesn't support the finalized "
                + "kraft.version"
        case .voterNotReported(let node):
            "Voter \(node) has not reported its directory and its versions yet"
        case .cannotUpgrade(let version): "Invalid upgrade of kraft.version from version \(version)"
        case .isBehind(let replica):
            "Aborted add voter operation for \(replica.text) since it is lagging behind"
        case .isUnreachable(let replica):
            "New voter \(replica.text) is not ready to receive requests"
        case .timedOut:
            "The change was written but not committed in time. It may still be committed"
        }
    }
}

extension ReplicaKey {
    /// The key as Kafka writes it.
    fileprivate var text: String {
        let directory = directory.map { Uuid($0).description } ?? "<undefined>"
        return "ReplicaKey(id=\(id), directoryId=\(directory))"
    }
}
