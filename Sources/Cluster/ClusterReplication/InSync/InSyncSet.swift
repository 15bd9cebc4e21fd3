package import KafkaProtocol
import Syscalls

/// The leader's view of a partition's in-sync replicas (ISR), which must all have a record before it is committed.
///
/// The leader tracks its followers and proposes changes, and the controller decides (KIP-497). While a proposal is
/// unanswered, a record must be on every broker of both the old and the new set, because either may be in force.
///
/// A follower joins only on the evidence of a recent fetch, made after the partition's last change. Its earlier
/// progress proves nothing: it may have been removed because its disk or its process failed.
///
/// A request without an answer may still reach the controller, so the rejection of its repetition decides nothing. Such a
/// proposal counts until the partition epoch has risen, which makes every copy of it invalid.
package struct InSyncSet: Sendable {
    /// The brokers that the controller has confirmed, this one included.
    private(set) var members: [Int32] = []
    /// The version of the partition's state that ``members`` belongs to.
    private(set) var partitionEpoch: Int32 = -1
    /// The set that the controller was asked for.
    private(set) var proposal: [Member]?
    /// How far ``proposal`` has got; it has no meaning without one.
    private(set) var stage: Stage = .sent
    var followers: [Follower] = []
    /// So many members must remain when a slow one leaves; nil where none leaves for that.
    var floor: Int?
    /// Whether the pace of the followers is reviewed in each round.
    var isUnderReview: Bool = false
    /// Brokers that fetch, but are followers only in a newer image than this broker has.
    private var strangers: [Follower] = []

    /// A broker of a proposal, with the incarnation in which it has fetched; -1 for the leader.
    package typealias Member = (id: Int32, epoch: Int64)

    /// What is known of a proposal.
    enum Stage {
        case sent
        /// It was sent again, and an earlier copy may still be under way.
        case repeated
        /// It was rejected after a repetition, and waits for the next partition epoch.
        case revoked
    }

    /// What a leader knows of another broker that holds the partition.
    struct Follower {
        let id: Int32
        /// Which of its incarnations it fetched in.
        var brokerEpoch: Int64 = -1
        /// It has all records before this offset on its disk; nil until it has fetched in this epoch.
        var end: Offset?
        /// It has deleted all records before this offset.
        var start = Offset.zero
        /// The end of the leader's log when the follower fetched last.
        var leaderEnd = Offset.zero
        var fetchedAt: Instant?
        /// Whether it has fetched since the partition changed, and since the controller rejected it.
        var hasFetched = false
        /// Whether the controller has rejected it since the partition changed; then it is not hurried to fetch.
        var wasRejected: Bool = false
        /// How often it has fetched from the same place, though there was more.
        var repeats = 0
        /// When it last had everything; nil until that is measured.
        var caughtUpAt: Instant?
        var pace: FollowerPace = FollowerPace()
    }

    /// Takes over what the controller has decided.
    ///
    /// With `isNewEpoch`, a leader's epoch begins, and nothing is known of the followers.
    mutating func applyPartitionChange(
        _ members: [Int32], partitionEpoch: Int32, replicas: [Int32], leader: Int32,
        isNewEpoch: Bool
    ) {
        if isNewEpoch {
            followers = []
            strangers = []
        }
        confirm(members, partitionEpoch: partitionEpoch)
        let others = replicas.filter { $0 != leader }
        if followers.map(\.id) != others {
            followers = others.map { id in
                (followers + strangers).first { $0.id == id } ?? Follower(id: id)
            }
            strangers = []
        }
    }

    /// Takes the controller's answer to a proposal, or what it has decided meanwhile.
    mutating func confirm(_ members: [Int32], partitionEpoch: Int32) {
        guard partitionEpoch > self.partitionEpoch else { return }
        self.members = members
        self.partitionEpoch = partitionEpoch
        proposal = nil
        for index in followers.indices {
            followers[index].hasFetched = false
            followers[index].wasRejected = false
        }
    }

    // MARK: What is replicated

    /// Whether no other broker must have a record.
    var isAlone: Bool { members.count <= 1 && proposal == nil }

    /// The offset before which each broker of the set has all records; `own` is that of the leader.
    func replicatedEnd(own: Offset) -> Offset {
        guard !isAlone else { return own }
        return followers.reduce(own) { end, follower in
            mustHave(follower.id) ? min(end, follower.end ?? .zero) : end
        }
    }

    private func mustHave(_ broker: Int32) -> Bool {
        members.contains(broker) || proposal?.contains { $0.id == broker } == true
    }

    /// Notes that a follower has everything before `end`; false if it is none of this partition yet.
    mutating func note(
        _ id: Int32, brokerEpoch: Int64, end: Offset, leaderEnd: Offset, at now: Instant
    ) -> Bool {
        guard let index = followers.firstIndex(where: { $0.id == id }) else {
            strangers.removeAll { $0.id == id }
            strangers.append(
                Follower(
                    id: id, brokerEpoch: brokerEpoch, end: end, leaderEnd: leaderEnd,
                    fetchedAt: now, hasFetched: true))
            return false
        }
        // A new incarnation may have another disk.
        if followers[index].brokerEpoch != brokerEpoch {
            followers[index].start = .zero
            followers[index].pace = FollowerPace()
        }
        followers[index].pace.note(end: end, at: now)
        if end >= leaderEnd {
            followers[index].caughtUpAt = now
        } else if end >= followers[index].leaderEnd, let earlier = followers[index].fetchedAt {
            followers[index].caughtUpAt = max(followers[index].caughtUpAt ?? earlier, earlier)
        }
        let isRepeated = followers[index].end == end && end < followers[index].leaderEnd
        followers[index].repeats = isRepeated ? followers[index].repeats + 1 : 0
        followers[index].brokerEpoch = brokerEpoch
        followers[index].end = end
        followers[index].leaderEnd = leaderEnd
        followers[index].fetchedAt = now
        followers[index].hasFetched = true
        return true
    }

    /// Whether a follower has fetched from a later offset before.
    func hasPassed(_ offset: Offset, _ id: Int32) -> Bool {
        followers.contains { $0.id == id && $0.end ?? offset > offset }
    }

    /// Notes that a follower has deleted everything before `start`; false if that was known.
    mutating func note(start: Offset, of id: Int32) -> Bool {
        if let index = strangers.firstIndex(where: { $0.id == id }) {
            strangers[index].start = start
        }
        guard let index = followers.firstIndex(where: { $0.id == id && $0.start < start }) else {
            return false
        }
        followers[index].start = start
        return true
    }

    /// Whether each broker of the set has deleted everything before `start`.
    func haveDeleted(before start: Offset) -> Bool {
        followers.allSatisfy { $0.start >= start || !mustHave($0.id) }
    }

    /// How many records each follower lacks that has fetched in this epoch.
    package func lags(leaderEnd: Offset) -> [(follower: Int32, records: Int)] {
        followers.compactMap { follower in
            follower.end.map { (follower.id, $0.distance(to: leaderEnd)) }
        }
    }

    /// The end of the shortest log among the followers that run and have fetched lately; nil if there is none.
    func slowestEnd(at now: Instant, of isRunning: (Member) -> Bool) -> Offset? {
        followers.filter { follower in
            follower.fetchedAt.map { now.milliseconds(since: $0) < Self.maxPauseMs } ?? false
                && isRunning((follower.id, follower.brokerEpoch))
        }.compactMap(\.end).min()
    }

    /// Whether all followers in sync have fetched from this offset in this epoch, and so have cut what lay behind it.
    func haveFetched(_ end: Offset) -> Bool {
        followers.allSatisfy { $0.end == end || !members.contains($0.id) }
    }

    /// A throttled follower may wait for so long between two fetches.
    private static let maxPauseMs: Int64 = 600_000

    /// Whether a follower does not get on, as if it could not take the next batch; true once for each batch.
    func isStuck(_ id: Int32) -> Bool {
        followers.first { $0.id == id }?.repeats == Self.maxRepeats
    }

    /// A follower counts as stuck after this many fetches from the same offset, although the leader had more.
    private static let maxRepeats = 10

    // MARK: Proposals

    /// The other brokers that hold the partition.
    var followerIDs: [Int32] { followers.map(\.id) }

    var followerCount: Int { followers.count }

    /// Whether a follower has so much that it can become a member: all that is committed, and all that the leader
    /// had when its epoch began (KIP-966 relies on it); false while it is held out.
    func canJoin(_ id: Int32, highWatermark: Offset, epochStart: Offset) -> Bool {
        guard proposal == nil, !members.contains(id),
            let follower = followers.first(where: { $0.id == id }), follower.hasFetched,
            let end = follower.end
        else { return false }
        return end >= highWatermark && end >= epochStart && !isHeldOut(follower)
    }

    /// The follower to propose next: it can join, has fetched just now, and is eligible in the incarnation of that fetch.
    ///
    /// They join one at a time, since the controller rejects a proposal as a whole.
    func candidate(
        highWatermark: Offset, epochStart: Offset, at now: Instant, isEligible: (Member) -> Bool
    ) -> Int32? {
        followers.first { follower in
            guard let fetchedAt = follower.fetchedAt else { return false }
            return canJoin(follower.id, highWatermark: highWatermark, epochStart: epochStart)
                && now.milliseconds(since: fetchedAt) <= Self.maxFetchAgeMs
                && isEligible((follower.id, follower.brokerEpoch))
        }?.id
    }

    /// A follower may join only if its last fetch is at most this old, which shows that it still works.
    private static let maxFetchAgeMs: Int64 = 2000

    /// What a broker that fetches from an offset is to the set.
    func standing(of id: Int32, at offset: Offset) -> FollowerMembership {
        // A fetch that was held up in a cut has come after newer ones, and an idle partition is not named again.
        if followers.contains(where: { $0.id == id && $0.end ?? offset < offset }) {
            return .mustFetch
        }
        guard !members.contains(id) else { return .member }
        let mustFetch: Bool = followers.contains {
            $0.id == id && !$0.hasFetched && !$0.wasRejected
        }
        return mustFetch ? .mustFetch : .outside
    }

    /// The members that were behind for longer than the limit.
    mutating func laggards(leaderEnd: Offset, maxLagMs: Int64, at now: Instant) -> [Int32] {
        guard !isAlone, proposal == nil else { return [] }
        var laggards: [Int32] = []
        for index in followers.indices where members.contains(followers[index].id) {
            let isBehind = followers[index].end.map { $0 < leaderEnd } ?? true
            guard isBehind, let caughtUpAt = followers[index].caughtUpAt else {
                // A follower names a partition only if something has changed.
                followers[index].caughtUpAt = now
                continue
            }
            if now.milliseconds(since: caughtUpAt) > maxLagMs {
                laggards.append(followers[index].id)
            }
        }
        return laggards
    }

    /// Notes what the controller is asked for; it stays the same until there is an answer, whoever restarts.
    mutating func propose(_ set: [Int32], highWatermark: Offset) {
        precondition(proposal == nil, "two proposals for one in-sync set")
        precondition(
            set.allSatisfy {
                members.contains($0) || canJoin($0, highWatermark: highWatermark, epochStart: .zero)
            }, "a broker is proposed for an in-sync set without the committed records")
        proposal = set.map { id in (id, followers.first { $0.id == id }?.brokerEpoch ?? -1) }
        stage = .sent
    }

    /// Notes that the proposal is sent once more.
    mutating func repeatProposal() {
        if stage == .sent { stage = .repeated }
    }

    /// Gives up a proposal that was repeated; its members must have all records until the partition epoch rises.
    mutating func revokeProposal() { stage = .revoked }

    /// The controller has answered, and keeps the set that it had; who was to join must fetch again.
    mutating func withdrawProposal(asRejected isRejected: Bool = false) {
        for index in followers.indices where mustHave(followers[index].id) {
            followers[index].hasFetched = false
            followers[index].wasRejected = isRejected
        }
        proposal = nil
    }
}

/// A follower's relation to the in-sync set of a partition.
package enum FollowerMembership: Sendable {
    case member
    /// It is no member.
    case outside
    /// It cannot become a member, or stay one, without another fetch.
    case mustFetch
}
