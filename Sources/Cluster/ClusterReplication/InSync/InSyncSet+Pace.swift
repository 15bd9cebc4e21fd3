import KafkaProtocol
import Syscalls

/// Slow followers: they leave the set, and stay out, as long as the floor remains without them.
extension InSyncSet {
    /// A follower has so long to learn of a new epoch, and to open or cut its log, before records count as waiting.
    private static let firstFetchMs: Int64 = 4000

    /// Times the followers that lack what the floor has; called after each fetch.
    ///
    /// - Returns: true if the set needs ``reviewPace(by:leaderEnd:maxLagMs:isExempt:at:)`` from now on, until that says otherwise.
    mutating func timeFollowers(at now: Instant) -> Bool {
        guard let floor, followers.count >= floor else { return false }
        var floorEnd: Offset = .zero
        for index in followers.indices {
            guard let end = followers[index].end, end > floorEnd else { continue }
            var copies: Int = 1
            for other in followers.indices where isTimed(other) {
                if followers[other].end ?? .zero >= end { copies += 1 }
            }
            if copies >= floor { floorEnd = end }
        }
        var isAwaited: Bool = false
        for index in followers.indices where followers[index].end ?? .zero < floorEnd {
            guard isTimed(index) else { continue }
            let graceMs: Int64 = followers[index].end == nil ? Self.firstFetchMs : 0
            followers[index].pace.expect(floorEnd, since: now.advanced(byMilliseconds: graceMs))
            isAwaited = true
        }
        return isAwaited && !exchange(&isUnderReview, with: true)
    }

    /// A follower that is out for another reason may be copying a whole log, and says nothing about its broker.
    private func isTimed(_ index: Int) -> Bool {
        followers[index].pace.isSlow || members.contains(followers[index].id)
    }

    private func timedFollowers(but index: Int) -> [Int32] {
        followers.indices.filter { $0 != index && isTimed($0) }.map { followers[$0].id }
    }

    /// Lets `brokers` judge the waits since the last review, and marks the followers that are slow.
    ///
    /// No exempt follower is slow. Nor is one that has been behind for `maxLagMs`: it is simply out of sync.
    mutating func reviewPace(
        by brokers: inout SlowBrokers, leaderEnd: Offset, maxLagMs: Int64,
        isExempt: (Int32) -> Bool, at now: Instant
    ) -> PaceReview {
        // A follower that is ahead may be just as slow with the records that it is storing now.
        for index in followers.indices where followers[index].end ?? .zero < leaderEnd {
            let id: Int32 = followers[index].id
            guard isTimed(index), !isExempt(id) else { continue }
            brokers.note(delayMs: followers[index].pace.noteBehind(at: now), of: id, at: now)
        }
        var review: PaceReview = PaceReview()
        for index in followers.indices {
            let id: Int32 = followers[index].id
            let isMember: Bool = members.contains(id)
            let wasSlow: Bool = followers[index].pace.isSlow
            let (endedMs, openMs) = followers[index].pace.takeWaits(at: now)
            if floor == nil || !isTimed(index) || isExempt(id) || !isMember && openMs > maxLagMs {
                followers[index].pace = FollowerPace()
            } else {
                let waits: SlowBrokers.Waits = SlowBrokers.Waits(
                    follower: id, isMember: isMember, endedMs: endedMs, openMs: openMs)
                let (isSlow, isStalled) = brokers.judge(
                    waits, beside: timedFollowers(but: index), at: now)
                followers[index].pace.isSlow = isSlow || wasSlow && brokers.isHeld(id, at: now)
                followers[index].pace.isStalled = isStalled
            }
            review.mayChange = review.mayChange || wasSlow || followers[index].pace.isSlow
        }
        isUnderReview = !followers.allSatisfy(\.pace.isQuiet)
        review.goesOn = isUnderReview
        review.heldOut = followers.filter { !members.contains($0.id) && isHeldOut($0) }.map(\.id)
        return review
    }

    /// Whether the members that are not slow make the floor.
    private var hasPunctualFloor: Bool {
        let slow: Int = followers.count { $0.pace.isSlow && members.contains($0.id) }
        return floor.map { members.count - slow >= $0 } ?? false
    }

    /// Whether the set does better without a follower; it does not if another member is slow too, or has left.
    func isHeldOut(_ follower: Follower) -> Bool { follower.pace.isSlow && hasPunctualFloor }

    /// The member to drop next; one that stalls goes even if a slow one must take its place in the floor.
    var slowMember: Int32? {
        guard let floor, members.count > floor else { return nil }
        return followers.first { members.contains($0.id) && (isHeldOut($0) || $0.pace.isStalled) }?
            .id
    }
}

/// What a leader has found in a review of a partition's followers.
package struct PaceReview: Sendable {
    /// Whether the partition needs another review.
    package var goesOn: Bool = false
    /// Whether a follower may have to leave the in-sync set, or may return to it.
    package var mayChange: Bool = false
    /// The followers that are outside the set because they are slow.
    package var heldOut: [Int32] = []
}
