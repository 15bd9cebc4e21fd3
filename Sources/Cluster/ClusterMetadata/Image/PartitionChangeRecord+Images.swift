package import Bytes
package import KafkaMessages
internal import KafkaProtocol
internal import LogEngine

extension PartitionChangeRecord {
    /// What turns one state of a partition into another; nil where they are the same.
    ///
    /// The record names a leader only if the leader epoch must rise: after a change of leader, after a loss, after
    /// the removal of a replica, whose fetches are then refused, and when a mirror is opened. A diskless leader ends
    /// its epoch by a handover instead.
    package init?(from old: PartitionImage, to new: PartitionImage, of index: Int32, topic: Uuid) {
        guard old != new else { return nil }
        self.init()
        partitionId = index
        topicId = topic
        if old.replicas != new.replicas { replicas = new.replicas }
        if old.isr != new.isr { isr = new.isr }
        if old.removing != new.removing { removingReplicas = new.removing }
        if old.adding != new.adding { addingReplicas = new.adding }
        if old.directories != new.directories { directories = new.directories }
        if old.eligibleLeaderReplicas != new.eligibleLeaderReplicas {
            eligibleLeaderReplicas = new.eligibleLeaderReplicas
        }
        if old.lastKnownEligibleLeaders != new.lastKnownEligibleLeaders {
            lastKnownElr = new.lastKnownEligibleLeaders
        }
        if old.formerMembers != new.formerMembers { formerMembers = new.formerMembers }
        if old.uncleanEpoch != new.uncleanEpoch { uncleanEpoch = new.uncleanEpoch.rawValue }
        if old.openedEpoch != new.openedEpoch { openedEpoch = new.openedEpoch.rawValue }
        if old.lossCount != new.lossCount { lossCount = new.lossCount }
        if old.hasLeaderAcks != new.hasLeaderAcks { hasLeaderAcks = new.hasLeaderAcks ? 1 : 0 }
        if old.disputedLeader != new.disputedLeader { disputedLeader = new.disputedLeader }
        if old.missingDirectories != new.missingDirectories { missingDirs = new.missingDirectories }
        if old.tier != new.tier { tierPointer = new.tier?.bytes ?? [] }
        if old.diskless != new.diskless { diskless = new.diskless?.bytes }
        if old.leaderRecoveryState != new.leaderRecoveryState {
            leaderRecoveryState = new.leaderRecoveryState
        }
        let isLeft = old.replicas.allSatisfy(new.replicas.contains)
        let isOpened: Bool = old.openedEpoch != new.openedEpoch && new.diskless == nil
        let keepsEpoch =
            old.leader == new.leader && isLeft && old.lossCount == new.lossCount && !isOpened
        leader = keepsEpoch ? PartitionImage.sameLeader : new.leader
    }
}
