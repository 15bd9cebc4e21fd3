package import ClusterReplication
package import KafkaProtocol

/// The offset up to which a coordinator's log must be committed, and the leader epoch in which it was written.
///
/// In a later epoch the log may have other records at that offset.
package struct CommitGoal: Sendable {
    package let offset: Offset
    package let replica: Replica
    package let epoch: LeaderEpoch

    package init(_ offset: Offset, in replica: Replica, epoch: LeaderEpoch) {
        self.offset = offset
        self.replica = replica
        self.epoch = epoch
    }

    package var isReached: Bool { replica.hasCommitted(offset, inEpoch: epoch) }
}
