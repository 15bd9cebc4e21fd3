package import Syscalls

/// Members that leave, or are removed.
extension ConsumerGroup {
    private typealias Removal = (id: String, kind: RebalanceCause.Kind, reason: String?)

    /// Takes out a member that leaves for good (-1), or lets a static one go for a while (-2).
    package mutating func leave(
        _ request: ConsumerHeartbeat, topics: TopicDirectory, now: Instant, wallTime: Timestamp
    ) throws(ConsumerGroupError) {
        let place = try validated(request.memberID, instanceID: request.instanceID)
        if request.epoch == Member.leftStatically {
            leaveStatically(place, now)
        } else {
            remove([(members[place].id, .left, nil)], topics, wallTime)
        }
    }

    /// Takes out members by an administrator's word (LeaveGroup), by id or by instance id alone.
    ///
    /// - Returns: for each whether it was there.
    package mutating func remove(
        _ identities: [LeavingMember], topics: TopicDirectory,
        wallTime: Timestamp
    ) -> [Result<Void, ConsumerGroupError>] {
        var gone: [Removal] = []
        let results = identities.map {
            memberID, instanceID, reason -> Result<Void, ConsumerGroupError> in
            guard let instanceID else {
                guard index(of: memberID) != nil else { return .failure(.unknownMember) }
                gone.append((memberID, .left, reason))
                return .success(())
            }
            guard let place = index(ofInstance: instanceID) else { return .failure(.unknownMember) }
            guard memberID.isEmpty || members[place].id == memberID else {
                return .failure(.fencedInstance)
            }
            gone.append((members[place].id, .left, reason))
            return .success(())
        }
        remove(gone, topics, wallTime)
        return results
    }

    /// Removes members whose sessions have expired, or that did not revoke partitions in time.
    package mutating func tick(topics: TopicDirectory, now: Instant, wallTime: Timestamp) {
        let gone = members.filter { $0.deadline <= now || $0.rebalanceDeadline <= now }
        let removals: [Removal] = gone.map {
            ($0.id, $0.deadline <= now ? .sessionExpired : .rebalanceTimeout, nil)
        }
        remove(removals, topics, wallTime)
    }

    /// When ``tick(topics:now:wallTime:)`` has something to do, unless something happens before.
    package var nextDeadline: Instant {
        members.reduce(.distantFuture) { min($0, min($1.deadline, $1.rebalanceDeadline)) }
    }

    private mutating func leaveStatically(_ place: Int, _ now: Instant) {
        disown(members[place])
        members[place].epoch = Member.leftStatically
        members[place].pendingRevocation = .init()
        // The member returns in epoch 0.
        members[place].assignmentEpochs = AssignmentEpochs(of: members[place].assigned, since: 0)
        members[place].rebalanceDeadline = .distantFuture
        own(members[place])
        touch(place, now)
        records.append(.assignment(members[place].id, members[place]))
    }

    private mutating func remove(
        _ removals: [Removal], _ topics: TopicDirectory, _ wallTime: Timestamp
    ) {
        guard !removals.isEmpty else { return }
        let first: Int = causes.count
        for (id, kind, reason) in removals {
            guard let place = index(of: id) else { continue }
            var cause = RebalanceCause(kind, by: members[place].names, reason: reason)
            cause.beginsRebalance = false
            causes.append(cause)
            disown(members[place])
            unsubscribe(members.remove(at: place))
            targets[id] = nil
            records += [.assignment(id, nil), .target(id, nil), .member(id, nil)]
        }
        if members.isEmpty {
            emptySince = wallTime
        }
        if mayDowngrade {
            downgrade = .rebalancing
            return
        }
        _ = refreshSubscriptions(topics)
        causes[first].beginsRebalance = true
        moveEpoch()
    }
}
