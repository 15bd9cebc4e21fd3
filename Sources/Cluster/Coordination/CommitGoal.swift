package import ClusterReplication
package import KafkaProtocol

/// How far a coordinator's log must be committed, and in which epoch: a later one may have other records there.
package struct CommitGoal: Sendable {
    package let offset: Offset
    package let replica: Replica
    package let epoch: LeaderEpoch

    package init(_ offset: Offset, in replica: Replica, epoch: LeaderEpoch) {
        (self.offset, self.replica, self.epoch) = (offset, replica, epoch)
    }

    package var isReached: Bool { replica.hasCommitted(offset, inEpoch: epoch) }
}
