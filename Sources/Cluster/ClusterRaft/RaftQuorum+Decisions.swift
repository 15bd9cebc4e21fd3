package import KafkaProtocol
import LogEngine
package import Raft
import Syscalls

extension RaftQuorum {
    /// Whether this node leads, and does so in the epoch.
    package func leads(in epoch: Epoch?) -> Bool {
        state.withLock { $0.node.isLeader && $0.node.election.epoch == epoch }
    }

    /// The epoch of the record on which a decision of this node's controller rests; nil if the node does not
    /// lead any more.
    package func epoch(ofDecisionAt offset: Offset) -> LeaderEpoch? {
        let epoch = log.epochs.last { $0.startOffset <= offset }?.epoch
        return state.withLock { $0.node.isLeader } ? epoch : nil
    }

    /// Whether the metadata log still has the record of that epoch at `offset`.
    ///
    /// If another controller has led meanwhile, its records may stand there instead, also those of an
    /// earlier epoch.
    package func hasKept(_ offset: Offset, from epoch: LeaderEpoch) -> Bool {
        log.epochs.last { $0.startOffset <= offset }?.epoch == epoch
    }

    /// The voters, and the observers that fetch from this node.
    package var members: Set<Int32> {
        let ids = state.withLock { $0.node.voters.ids + $0.node.liveFollowers.map(\.id) }
        return Set(ids.map(\.rawValue))
    }

    /// Whether the quorum counts on a vote of this node that belongs to an earlier data directory.
    package var hasLostVote: Bool {
        state.withLock { state in
            let voters = state.node.voters
            let own = state.node.local.key
            return voters[own.id] != nil && !voters.contains(own)
        }
    }
}
