package import Syscalls

/// A ConsumerGroupHeartbeat, as the group sees it; nil fields say "unchanged".
package struct ConsumerHeartbeat: Sendable {
    package var memberID = ""
    /// 0 joins, -1 leaves, -2 leaves and will be back.
    package var epoch: Int32 = 0
    package var instanceID: String?
    package var rackID: String?
    package var rebalanceTimeoutMs: Int32?
    package var topicNames: Set<String>?
    package var topicRegex: String?
    package var assignor: String?
    package var owned: PartitionSet?
    package var clientID = ""
    package var clientHost = ""

    package init() {}

    /// Whether the request has all fields, so that the response must have the whole assignment.
    var isFull: Bool {
        epoch == 0
            || rebalanceTimeoutMs != nil && (topicNames != nil || topicRegex != nil) && owned != nil
    }

    /// Whether it says no more than that the member is there.
    fileprivate var isBrief: Bool {
        rackID == nil && rebalanceTimeoutMs == nil && topicNames == nil && topicRegex == nil
            && assignor == nil && owned == nil
    }
}

/// The answer to a ConsumerGroupHeartbeat.
package struct ConsumerHeartbeatAnswer: Sendable, Equatable {
    package var memberID: String
    package var epoch: Int32
    package var heartbeatIntervalMs: Int32
    /// nil: unchanged.
    package var assignment: PartitionSet?
}

/// Why a heartbeat of KIP-848 is refused.
package enum ConsumerGroupError: Error, Equatable {
    case groupNotFound
    case unknownMember
    case fencedMemberEpoch
    case fencedInstance
    case unreleasedInstance
    case unsupportedAssignor
    case invalidRegularExpression
    case groupFull
}

extension ConsumerGroup {
    /// Keeps a member alive, takes in what it wants, and moves it towards its target.
    ///
    /// `found` is for the pattern of the request, or else for the one that the member has.
    package mutating func heartbeat(
        _ request: ConsumerHeartbeat, topics: TopicDirectory, found: PatternMatches?, now: Instant
    ) throws(ConsumerGroupError) -> ConsumerHeartbeatAnswer {
        try check(request, found)
        let count: Int = members.count
        let place = request.epoch == 0 ? try join(request) : try known(request)
        let before = members[place]
        let hasNewSubscription = takeIn(request, at: place)
        touch(place, now)
        let hidesOthers: Bool = renewMatches(found, at: place, topics)
        let hasChanged: Bool = refreshSubscriptions(topics) || hidesOthers
        if hasNewSubscription || hasChanged || epoch == 0 {
            let change: RebalanceCause.Kind =
                hasNewSubscription ? .subscriptionChanged : .topicsChanged
            rebalance(because: members.count > count ? .joined : change, at: place)
        }
        computeTargets(topics)
        reconcile(place, owned: request.owned, now)
        let answer = answer(to: request, place, before)
        if takeNewMatches(found, at: place, topics) {
            rebalance(because: members.count > count ? .joined : .subscriptionChanged, at: place)
        }
        return answer
    }

    /// Answers the common heartbeat quickly: that of a member which has reached its target and reports no change.
    ///
    /// It writes no record, reads no other member, and changes the group in place.
    ///
    /// - Returns: nil where there is more to do.
    package mutating func steadyHeartbeat(
        _ request: ConsumerHeartbeat, topics: TopicDirectory, now: Instant
    ) -> ConsumerHeartbeatAnswer? {
        guard request.isBrief, request.epoch == epoch, epoch == assignmentEpoch, epoch > 0,
            topics.isKnown(by: topicsVersion),
            let place = index(of: request.memberID), isSteady(place, request),
            hasCurrentMatches(place, topics)
        else { return nil }
        touch(place, now)
        return ConsumerHeartbeatAnswer(
            memberID: request.memberID, epoch: epoch,
            heartbeatIntervalMs: settings.heartbeatIntervalMs, assignment: nil)
    }

    /// Whether the member matches the request, and has reached its target.
    private func isSteady(_ place: Int, _ request: ConsumerHeartbeat) -> Bool {
        members[place].epoch == epoch && members[place].state == .stable
            && members[place].classic == nil
            && (request.instanceID == nil || members[place].instanceID == request.instanceID)
            && members[place].clientID == request.clientID
            && members[place].clientHost == request.clientHost
    }

    /// The answer to the member that left.
    package static func farewell(_ request: ConsumerHeartbeat) -> ConsumerHeartbeatAnswer {
        ConsumerHeartbeatAnswer(
            memberID: request.memberID, epoch: request.epoch, heartbeatIntervalMs: 0,
            assignment: nil)
    }

    private func check(
        _ request: ConsumerHeartbeat, _ found: PatternMatches?
    ) throws(ConsumerGroupError) {
        if let assignor = request.assignor {
            guard settings.assignors.contains(where: { $0.rawValue == assignor }) else {
                throw .unsupportedAssignor
            }
        }
        if let found, found.topics == nil {
            throw .invalidRegularExpression
        }
    }

    /// The place of one who joins, joins again, or takes the place of its old self.
    mutating func join(_ request: ConsumerHeartbeat) throws(ConsumerGroupError) -> Int {
        if let instanceID = request.instanceID, let place = index(ofInstance: instanceID) {
            let old = members[place]
            // One of the classic protocol does not say that it leaves.
            let hasLeft = old.epoch == Member.leftStatically || old.classic != nil
            // A returning static member must not take the id of another member.
            guard old.id == request.memberID || hasLeft && index(of: request.memberID) == nil else {
                throw .unreleasedInstance
            }
            if hasLeft {
                replace(place, with: request.memberID)
            }
            return place
        }
        if let place = index(of: request.memberID) {
            return place
        }
        guard members.count < settings.maxSize else { throw .groupFull }
        members.append(Member(id: request.memberID, instanceID: request.instanceID))
        return members.count - 1
    }

    /// Gives a returning static member the assignment of its previous incarnation.
    mutating func replace(_ place: Int, with memberID: String) {
        let old = members[place]
        if old.id != memberID {
            records.append(.assignment(old.id, nil))
            records.append(.target(old.id, nil))
            records.append(.member(old.id, nil))
            targets[memberID] = targets.removeValue(forKey: old.id)
            visibilities[memberID] = visibilities.removeValue(forKey: old.id)
            records.append(.target(memberID, targets[memberID] ?? PartitionSet()))
        }
        disown(old)
        places.rename(old.id, to: memberID)
        members[place].id = memberID
        members[place].epoch = 0
        members[place].previousEpoch = 0
        members[place].state = .stable
        own(members[place])
        records.append(.member(memberID, members[place]))
        records.append(.assignment(memberID, members[place]))
    }

    /// The place of one who is a member already, in this epoch.
    private func known(_ request: ConsumerHeartbeat) throws(ConsumerGroupError) -> Int {
        let place = try validated(request.memberID, instanceID: request.instanceID)
        let member = members[place]
        guard request.epoch != member.epoch else { return place }
        // The answer to the last heartbeat may have been lost: what it still holds must be its own.
        let isPrevious = request.epoch < member.epoch && request.epoch == member.previousEpoch
        guard isPrevious, let owned = request.owned, owned.isSubset(of: member.assigned) else {
            throw .fencedMemberEpoch
        }
        return place
    }

    /// Takes in what the request says anew.
    ///
    /// - Returns: whether the group's assignor or the topics to assign to the member are others than before; those of a
    ///   new pattern are not known yet.
    mutating func takeIn(_ request: ConsumerHeartbeat, at place: Int) -> Bool {
        var member = members[place]
        let before = member
        member.instanceID = request.instanceID ?? member.instanceID
        member.rackID = request.rackID ?? member.rackID
        member.clientID = request.clientID
        member.clientHost = request.clientHost
        member.rebalanceTimeoutMs = request.rebalanceTimeoutMs ?? member.rebalanceTimeoutMs
        if let names = request.topicNames { member.subscribe(to: shared(names)) }
        member.topicRegex = request.topicRegex ?? member.topicRegex
        member.assignor = request.assignor ?? member.assignor
        member.classic = nil
        guard member != before else { return false }
        let earlier: PartitionAssignor? = member.assignor == before.assignor ? nil : assignor
        put(member, at: place)
        records.append(.member(member.id, member))
        if let earlier, earlier != assignor { return true }
        guard member.pattern == before.pattern else {
            let isKnown = member.pattern.map { matches[$0] != nil } ?? false
            return isKnown || before.pattern != nil || member.topicNames != before.topicNames
        }
        return member.topicNames != before.topicNames
    }

    /// The same names, in the memory of the first member where it subscribes to the same: so do most groups.
    private func shared(_ names: Set<String>) -> Set<String> {
        guard let known = members.first?.topicNames, known == names else { return names }
        return known
    }

    private func answer(
        to request: ConsumerHeartbeat, _ place: Int, _ before: Member
    ) -> ConsumerHeartbeatAnswer {
        let member = members[place]
        let isTold = request.isFull || member.assigned != before.assigned
        return ConsumerHeartbeatAnswer(
            memberID: member.id, epoch: member.epoch,
            heartbeatIntervalMs: settings.heartbeatIntervalMs,
            assignment: isTold ? member.assigned : nil)
    }
}
