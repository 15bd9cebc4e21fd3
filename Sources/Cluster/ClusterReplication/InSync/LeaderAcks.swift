import Syscalls

/// The leader's side of ``PartitionImage/hasLeaderAcks``, the mark of a partition that is written with acks=1 or acks=0.
///
/// Only the leader may have such a record, so a controller that replaced it after a second of silence would lose what
/// a leader that waits for its session keeps. The leader therefore asks for the mark with its proposals of the in-sync
/// set. The partition epoch orders these against the controller's own changes: the mark is either stored before a
/// withdrawal and prevents it, or it is refused. Until it is stored, a write with acks=1 waits for its commit.
struct LeaderAcks: Sendable {
    /// What the controller has stored, in the partition epoch of the in-sync set.
    var isStored: Bool = false
    /// What the last proposal asks for.
    var isProposed: Bool = false
    /// Whether there was such a write since ``isWanted(at:)`` has looked; an append reads no clock.
    var wasWritten: Bool = false
    private var writtenAt: Instant?

    /// The mark ends after so long without such a write.
    ///
    /// Followers that lack the last one have left the set by then.
    static let quietMs: Int64 = 300_000

    /// Whether the partition should have the mark.
    mutating func isWanted(at now: Instant) -> Bool {
        if wasWritten { writtenAt = now }
        wasWritten = false
        return writtenAt.map { now.milliseconds(since: $0) < Self.quietMs } ?? false
    }
}

extension Replica {
    /// Makes the next proposal of the in-sync set ask for the mark.
    package func wantLeaderAcks() {
        state.withLock { $0.leaderAcks.wasWritten = true }
    }
}

extension Replica.State {
    /// Whether the mark is stored, and no proposal to end it is under way.
    private var isMarked: Bool {
        leaderAcks.isStored && (inSync.proposal == nil || leaderAcks.isProposed)
    }

    /// Notes a write that does not wait for followers, and returns whether the mark must be asked for.
    mutating func noteLeaderAck() -> Bool {
        guard !isMarked else {
            leaderAcks.wasWritten = true
            return false
        }
        return backing.keepsLog && inSync.followerCount >= 2
    }

    /// Whether this broker leads until its session ends, even if it falls silent.
    ///
    /// No broker is withdrawn from a set that is so small, and a proposal that enlarges it asks for the mark too.
    var leadsForSession: Bool {
        isMarked
            || max(inSync.members.count, inSync.proposal?.count ?? 0) <= max(2, minInsyncReplicas)
    }
}
