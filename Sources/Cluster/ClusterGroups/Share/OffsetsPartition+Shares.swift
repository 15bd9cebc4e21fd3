package import Bytes
package import ClusterCoordination
package import KafkaProtocol
package import Syscalls

extension OffsetsPartition {
    /// Handles a ShareGroupHeartbeat.
    ///
    /// The caller must carry out the returned plan, and then call ``complete(_:for:of:topics:wallTime:)``.
    package func shareHeartbeat(
        _ request: ConsumerHeartbeat, of groupID: String, settings own: ShareGroupSettings,
        topics: TopicDirectory, now: Instant, wallTime: Timestamp
    ) throws(GroupError) -> Recorded<(answer: ConsumerHeartbeatAnswer, plan: ShareStatePlan?)> {
        let steady: ConsumerHeartbeatAnswer? = touchShare(groupID) { group in
            guard group.isSettled, group.roster.settings.sessionTimeoutMs == own.sessionTimeoutMs
            else { return nil }
            group.use(own)
            let answer = group.roster.steadyHeartbeat(request, topics: topics, now: now)
            return answer.map(group.hasten)
        }
        if let steady { return Recorded(value: (steady, nil), goal: .zero) }
        var answer = ConsumerGroup.farewell(request)
        let step = try changeShare(groupID, creates: request.epoch == 0, topics, wallTime) {
            group throws(GroupError) in
            group.use(own)
            do throws(ConsumerGroupError) {
                guard request.epoch >= 0 else {
                    try group.roster.leave(request, topics: topics, now: now, wallTime: wallTime)
                    return nil
                }
                answer = try group.heartbeat(request, topics: topics, now: now)
                let plan = group.planMissingState(topics, at: wallTime)
                answer = group.hasten(answer)
                return plan
            } catch {
                throw GroupError(error)
            }
        }
        return Recorded(value: (answer, step.value), goal: step.goal)
    }

    /// Plans the state of the partitions that have appeared since the last call, also for groups without members.
    ///
    /// The caller must carry out and complete each plan.
    package func planMissingShareState(topics: TopicDirectory, wallTime: Timestamp)
        -> [(groupID: String, plan: ShareStatePlan, goal: Offset)]
    {
        let ids: [String] = state.withLock { state in
            guard state.phase == .serving, !topics.isKnown(by: state.sharesVersion) else {
                return []
            }
            state.sharesVersion = topics.version
            return state.groups.all.compactMap { $1.share?.lacksState(topics) == true ? $0 : nil }
        }
        var plans: [(groupID: String, plan: ShareStatePlan, goal: Offset)] = []
        for id in ids.sorted() {
            do throws(GroupError) {
                let step = try changeShare(id, creates: false, topics, wallTime) {
                    group throws(GroupError) in
                    group.planMissingState(topics, at: wallTime)
                }
                if let plan = step.value { plans.append((id, plan, step.goal)) }
            } catch {
                state.withLock { $0.sharesVersion = nil }
            }
        }
        return plans
    }

    /// Begins a command, whose plan the caller must carry out and complete; nil while another plan is under way.
    package func plan(
        _ command: ShareGroupCommand, of groupID: String, topics: TopicDirectory,
        wallTime: Timestamp
    ) throws(GroupError) -> Recorded<ShareStatePlan?> {
        let creates = if case .reset = command { true } else { false }
        return try changeShare(groupID, creates: creates, topics, wallTime) {
            group throws(GroupError) in
            try group.plan(command, topics)
        }
    }

    /// Ends a plan, which was carried out for the partitions in `done`.
    ///
    /// - Returns: the offset that must be committed.
    package func complete(
        _ plan: ShareStatePlan, for done: PartitionSet, of groupID: String,
        topics: TopicDirectory,
        wallTime: Timestamp
    ) throws(GroupError) -> Offset {
        // The next plan may begin even if the append fails.
        defer {
            _ = touchShare(groupID) { $0.hasPlan = false }
            state.withLock { $0.sharesVersion = nil }
        }
        return try changeShare(groupID, creates: false, topics, wallTime) {
            group throws(GroupError) in
            group.complete(plan, for: done)
            return nil
        }.goal
    }

    /// Writes a share group's epoch again; the commit of the returned offset proves that it is coordinated here.
    package func restate(_ groupID: String, topics: TopicDirectory, wallTime: Timestamp)
        throws(GroupError) -> Offset
    {
        try changeShare(groupID, creates: false, topics, wallTime) { group throws(GroupError) in
            let epoch = group.roster.epoch
            let hash = group.roster.subscriptionHash
            group.roster.records.append(.epoch(epoch, subscriptionHash: hash))
            return nil
        }.goal
    }

    /// The share groups without members of which a failed deletion has left state, with the topics of that state.
    package var unfinishedShareDeletions: [String: Set<Uuid>] {
        state.withLock { state in
            var found: [String: Set<Uuid>] = [:]
            for (id, group) in state.groups.all
            where group.share?.unfinishedDeletions.isEmpty == false {
                found[id] = group.share?.unfinishedDeletions
            }
            return found
        }
    }

    /// The ids of the share groups that have members, in no order.
    package var shareGroupsInUse: [String] {
        state.withLock { state in
            var ids: [String] = []
            for (id, group) in state.groups.all where group.share != nil && !group.isEmpty {
                ids.append(id)
            }
            return ids
        }
    }

    /// A share group as it is; nil where there is none, or one of another kind.
    package func shareGroup(_ id: String) throws(GroupError) -> ShareGroup? {
        try read { $0.groups[id]?.share }
    }

    /// Changes a share group where it stands, in what is not written.
    private func touchShare<Value: Sendable>(_ id: String, _ body: (inout ShareGroup) -> Value?)
        -> Value?
    {
        state.withLock { state in
            guard state.phase == .serving else { return nil }
            return state.groups.touch(id) { known -> Value? in
                guard var group = known?.share else { return nil }
                known = nil
                defer { known = .share(group) }
                return body(&group)
            }
        }
    }

    /// Changes a share group by one step; a refusal changes nothing.
    private func changeShare(
        _ id: String, creates: Bool, _ topics: TopicDirectory, _ wallTime: Timestamp,
        _ body: (inout ShareGroup) throws(GroupError) -> ShareStatePlan?
    ) throws(GroupError) -> Recorded<ShareStatePlan?> {
        let reply: GroupReply<ShareStatePlan?> = try change(id, wallTime) {
            state, draft throws(GroupError) in
            guard
                var group = creates && draft.group == nil ? ShareGroup(id: id) : draft.group?.share
            else {
                throw .noGroup(id, ofType: ShareGroup.type, found: draft.group)
            }
            // An older image may lack a topic that is new, and not deleted.
            state.topicsVersion = max(state.topicsVersion, topics.version ?? -1)
            let isCurrent = topics.version ?? .max >= state.topicsVersion
            for topic in group.partitions.names.keys where isCurrent && topics.name(topic) == nil {
                group.partitions.forget(topic)
            }
            group.meetSubscribedTopics(topics, isYounger: true)
            let plan = try body(&group)
            if !isCurrent { group.isSettled = false }
            draft.put(&group)
            return .now(plan)
        }
        guard case .now(let outcome) = reply else {
            preconditionFailure("a share group waits for nobody")
        }
        return outcome
    }
}

extension GroupChange {
    /// Takes a share group's changes over; a new group of which nothing is written is not made.
    mutating func put(_ group: inout ShareGroup) {
        records += group.roster.takeRecords().map { .shareGroup(id, .roster($0)) }
        causes += exchange(&group.roster.causes, with: [])
        if group.partitions != before?.share?.partitions ?? SharedPartitions() {
            records.append(.shareGroup(id, .partitions(group.partitions)))
        }
        if before != nil || !records.isEmpty { self.group = .share(group) }
    }
}

extension Group {
    var share: ShareGroup? { if case .share(let group) = self { group } else { nil } }
}
