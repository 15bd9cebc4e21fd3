package import Syscalls

/// The sessions of members: heartbeats, timeouts and leaving.
extension ClassicGroup {
    /// Keeps a member's session alive.
    ///
    /// - Throws: ``GroupError/rebalanceInProgress`` where it must join again; its session is kept all the same.
    package mutating func heartbeat(
        memberID: String, instanceID: String?, generation: Int32, now: Instant
    ) throws(GroupError) {
        let place = try validated(memberID, instanceID: instanceID)
        guard generation == self.generation else { throw .illegalGeneration }
        switch state {
        case .empty, .dead:
            throw .unknownMember
        case .completingRebalance, .stable:
            touch(place, now)
        case .preparingRebalance:
            touch(place, now)
            throw .rebalanceInProgress
        }
    }

    /// Checks that the sender may commit offsets; outside a transaction the commit also counts as a heartbeat.
    ///
    /// A negative generation means a consumer that is not a member, which may commit only while the group is empty. A
    /// transactional commit without a member is always allowed, because old request versions name none.
    package mutating func admitCommit(
        memberID: String, instanceID: String?, generation: Int32, isTransactional: Bool,
        now: Instant
    ) throws(GroupError) {
        if generation < 0, state == .empty { return }
        if generation < 0, memberID.isEmpty, instanceID == nil {
            guard isTransactional else { throw .unknownMember }
            return
        }
        let place = try validated(memberID, instanceID: instanceID)
        guard generation == self.generation else { throw .illegalGeneration }
        guard !isTransactional else { return }
        guard state != .completingRebalance else { throw .rebalanceInProgress }
        touch(place, now)
    }

    /// Takes a member out, by its id or, for a static one, by its instance id alone.
    package mutating func leave(
        memberID: String, instanceID: String?, reason: String? = nil, now: Instant,
        wallTime: Timestamp
    ) throws(GroupError) {
        if instanceID == nil, pendingMembers.removeValue(forKey: memberID) != nil {
            completeIfAllJoined(now, wallTime)
            return
        }
        let named: String? = memberID.isEmpty ? instanceID.flatMap(self.memberID(ofInstance:)) : nil
        let member = remove(try validated(named ?? memberID, instanceID: instanceID))
        rebalanceOrComplete(
            because: RebalanceCause(.left, by: member, reason: reason), now, wallTime)
    }

    /// Removes members whose sessions have expired, and ends a rebalance or sync that took too long.
    package mutating func tick(now: Instant, wallTime: Timestamp) {
        pendingMembers = pendingMembers.filter { $0.value > now }
        // Search again after each removal: it may complete the rebalance, which renews the other members' sessions.
        while let silent = members.firstIndex(where: { $0.deadline <= now && !isExcused($0) }) {
            let cause = RebalanceCause(.sessionExpired, by: remove(silent))
            rebalanceOrComplete(because: cause, now, wallTime)
        }
        if let syncDeadline, syncDeadline <= now {
            removeWhoDidNotSync(now, wallTime)
        }
        if case .preparingRebalance(let rebalance) = state, rebalance.deadline <= now {
            rebalanceIsDue(rebalance, now, wallTime)
        }
        completeIfAllJoined(now, wallTime)
    }

    /// When ``tick(now:wallTime:)`` has something to do, unless something happens before.
    package var nextDeadline: Instant {
        var next = syncDeadline ?? .distantFuture
        if case .preparingRebalance(let rebalance) = state {
            next = min(next, rebalance.deadline)
        }
        for member in members where !isExcused(member) {
            next = min(next, member.deadline)
        }
        return pendingMembers.values.reduce(next, min)
    }

    mutating func touch(_ place: Int, _ now: Instant) {
        members[place].deadline = now.advanced(byMilliseconds: members[place].sessionTimeoutMs)
    }

    /// Whether no heartbeats are expected of the member, since it waits for an answer.
    ///
    /// A newcomer is given five minutes: its client may be gone, and nothing else would tell.
    private func isExcused(_ member: Member) -> Bool {
        !member.isNew && (member.join != nil || member.sync != nil)
    }

    private mutating func remove(_ place: Int) -> RebalanceCause.Member {
        let member = members.remove(at: place)
        pendingSync.remove(member.id)
        member.join.map { effects.joined.append(($0, .failure(.unknownMember))) }
        member.sync.map { effects.synced.append(($0, .failure(.unknownMember))) }
        if leaderID == member.id {
            leaderID = members.first?.id
        }
        return member.names
    }

    /// The rebalance timeout went by since the last join: whoever has not synced is out (KAFKA-9752).
    private mutating func removeWhoDidNotSync(_ now: Instant, _ wallTime: Timestamp) {
        syncDeadline = nil
        var causes: [RebalanceCause] = []
        for id in pendingSync.sorted() {
            guard let place = index(of: id) else { continue }
            causes.append(RebalanceCause(.syncTimeout, by: remove(place)))
        }
        guard let first = causes.first else { return }
        rebalanceOrComplete(because: first, now, wallTime)
        for other in causes.dropFirst() { noteLoss(other) }
    }
}
