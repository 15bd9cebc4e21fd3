import Syscalls

extension ClassicGroup {
    /// Begins a rebalance, or completes the current one if all members have now joined.
    mutating func rebalanceOrComplete(
        because cause: RebalanceCause, _ now: Instant, _ wallTime: Timestamp,
        minInitialDelayMs: Int64 = 0
    ) {
        switch state {
        case .empty, .completingRebalance, .stable:
            effects.causes.append(cause)
            prepareRebalance(now, wallTime, minInitialDelayMs)
        case .preparingRebalance:
            if cause.kind == .sessionExpired { noteLoss(cause) }
            completeIfAllJoined(now, wallTime)
        case .dead: break
        }
    }

    /// Notes that a member was too late for a rebalance that has another cause.
    mutating func noteLoss(_ cause: RebalanceCause) {
        var cause: RebalanceCause = cause
        cause.beginsRebalance = false
        effects.causes.append(cause)
    }

    private mutating func prepareRebalance(
        _ now: Instant, _ wallTime: Timestamp, _ minInitialDelayMs: Int64
    ) {
        failPendingSyncs(.rebalanceInProgress, now)
        syncDeadline = nil
        pendingSync = []
        let isInitial = state == .empty
        let timeout = rebalanceTimeoutMs
        let limit = min(timeout, settings.initialRebalanceLimitMs)
        let delay = max(min(settings.initialRebalanceDelayMs, limit), minInitialDelayMs)
        let first = isInitial ? min(delay, timeout) : timeout
        state = .preparingRebalance(
            Rebalance(
                deadline: now.advanced(byMilliseconds: first),
                initial: isInitial ? .init(remainingMs: max(limit - first, 0)) : nil))
        if isInitial, first == 0 {
            completeJoin(now, wallTime)
        } else {
            completeIfAllJoined(now, wallTime)
        }
    }

    /// Completes the join phase if all members have joined, except during the initial rebalance delay.
    mutating func completeIfAllJoined(_ now: Instant, _ wallTime: Timestamp) {
        guard case .preparingRebalance(let rebalance) = state else { return }
        if rebalance.initial == nil, haveAllJoined {
            completeJoin(now, wallTime)
        }
    }

    /// When the first rebalance of an empty group ends unless somebody joins; in the far future if there is none.
    var initialRebalanceDeadline: Instant {
        guard case .preparingRebalance(let rebalance) = state, rebalance.initial != nil else {
            return .distantFuture
        }
        return rebalance.deadline
    }

    /// Ends the first rebalance if its time is up and nobody has joined lately.
    mutating func endInitialRebalance(now: Instant, wallTime: Timestamp) {
        guard initialRebalanceDeadline <= now, case .preparingRebalance(let rebalance) = state
        else { return }
        rebalanceIsDue(rebalance, now, wallTime)
    }

    /// The time of the rebalance is up: newcomers extend the first one, any other ends without the latecomers.
    mutating func rebalanceIsDue(_ rebalance: Rebalance, _ now: Instant, _ wallTime: Timestamp) {
        guard let initial = rebalance.initial, initial.hasNewcomer, initial.remainingMs > 0 else {
            completeJoin(now, wallTime)
            return
        }
        let delay = min(settings.initialRebalanceDelayMs, initial.remainingMs)
        state = .preparingRebalance(
            Rebalance(
                deadline: now.advanced(byMilliseconds: delay),
                initial: .init(remainingMs: initial.remainingMs - delay)))
    }

    /// Begins the next generation with those who joined, and the static members who did not.
    private mutating func completeJoin(_ now: Instant, _ wallTime: Timestamp) {
        let isLate: (Member) -> Bool = { $0.join == nil && $0.instanceID == nil }
        for late in members where isLate(late) {
            noteLoss(RebalanceCause(.rebalanceTimeout, by: late.names))
        }
        members.removeAll(where: isLate)
        guard members.isEmpty || electLeader() else {
            state = .preparingRebalance(
                Rebalance(deadline: now.advanced(byMilliseconds: rebalanceTimeoutMs), initial: nil))
            return
        }
        generation &+= 1
        stateTimestamp = wallTime
        guard !members.isEmpty else {
            becomeEmpty()
            return
        }
        protocolName = selectedProtocol()
        state = .completingRebalance
        pendingSync = Set(members.map(\.id))
        syncDeadline = now.advanced(byMilliseconds: rebalanceTimeoutMs)
        for place in members.indices {
            touch(place, now)
            members[place].isNew = false
            guard let ticket = members[place].join else { continue }
            members[place].join = nil
            effects.joined.append((ticket, .success(answer(for: members[place]))))
        }
    }

    private mutating func becomeEmpty() {
        state = .empty
        protocolName = nil
        leaderID = nil
        pendingSync = []
        syncDeadline = nil
        effects.mustPersist = true
    }

    /// Keeps the leader if it joined, otherwise takes the first who did.
    ///
    /// - Returns: whether there is one; static members alone who did not join cannot lead.
    private mutating func electLeader() -> Bool {
        if let leaderID, member(leaderID)?.join != nil {
            return true
        }
        guard let joined = members.first(where: { $0.join != nil }) else { return false }
        leaderID = joined.id
        return true
    }

    /// Fails all SyncGroup requests that wait for the leader's assignment.
    ///
    /// Their members sent no heartbeats while they waited, so their sessions start again.
    mutating func failPendingSyncs(_ error: GroupError, _ now: Instant) {
        for place in members.indices {
            guard let ticket = members[place].sync else { continue }
            members[place].sync = nil
            touch(place, now)
            effects.synced.append((ticket, .failure(error)))
        }
    }
}
