package import ClusterMetadata
package import Syscalls

/// The leader's part in holding slow followers out of the in-sync set (``SlowBrokers``).
extension Replica {
    /// Reviews how long records have waited for each follower; due while ``PaceReview/goesOn``.
    package func reviewPace(
        by brokers: inout SlowBrokers, maxLagMs: Int64, isExempt: (Int32) -> Bool, at now: Instant
    ) -> PaceReview {
        state.withLock { state in
            let isServing: Bool = state.isLeading && state.isOnline
            return state.inSync.reviewPace(
                by: &brokers, leaderEnd: state.endOffset, maxLagMs: maxLagMs,
                isExempt: { !isServing || isExempt($0) }, at: now)
        }
    }

    /// A follower that has caught up needs a fetch and the controller's answer to join, which take far less.
    private static let maxReturnMs: Int64 = 3000

    /// Keeps taking writes while followers that were held out replace the members that `next` loses.
    ///
    /// Such a write is committed and answered only when the set has `min.insync.replicas` members again. A new leader
    /// cannot know whom the last one held out, so it counts on every follower that `canReturn`. Call this before
    /// ``applyPartitionChange(_:on:_:)``.
    package func expectReturns(to next: PartitionImage, now: Timestamp, canReturn: (Int32) -> Bool)
    {
        state.withLock { state in
            let before: [Int32] = state.inSync.members
            guard next.partitionEpoch > state.inSync.partitionEpoch,
                before.count >= state.minInsyncReplicas
            else { return }
            let expected: Int = next.replicas.count {
                next.isr.contains($0) || !before.contains($0) && canReturn($0)
            }
            state.expectsReturnsUntil =
                next.isr.count < state.minInsyncReplicas && expected >= state.minInsyncReplicas
                ? Timestamp(rawValue: now.rawValue + Self.maxReturnMs) : nil
        }
    }
}

extension Replica.State {
    /// Whether a write with acks=all can be committed, at once or when the expected followers have returned.
    func hasEnoughReplicas(now: Timestamp) -> Bool {
        inSync.members.count >= minInsyncReplicas || expectsReturnsUntil.map { now < $0 } ?? false
    }
}
