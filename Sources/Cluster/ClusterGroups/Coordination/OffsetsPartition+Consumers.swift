package import ClusterCoordination
import KafkaProtocol
package import Syscalls

extension OffsetsPartition {
    /// ConsumerGroupHeartbeat: joins, stays, leaves.
    package func heartbeat(
        _ request: ConsumerHeartbeat, of groupID: String, settings own: ConsumerGroup.Settings,
        topics: TopicDirectory, now: Instant, wallTime: Timestamp
    ) throws(GroupError) -> Recorded<ConsumerHeartbeatAnswer> {
        let known: String?
        switch try steadyHeartbeat(request, of: groupID, own, topics, now) {
        case .answered(let answer): return Recorded(value: answer, goal: .zero)
        case .hasChanges(let pattern): known = pattern
        }
        var found: PatternMatches?
        do throws(SearchInProgress) {
            found = try PatternMatches(of: request.topicRegex ?? known, in: topics)
        } catch {
            // A member keeps the earlier matches of its pattern. With a new pattern, it has to ask again.
            guard request.topicRegex ?? known == known else { throw .loading }
        }
        let reply: GroupReply<ConsumerHeartbeatAnswer> = try change(groupID, wallTime) {
            _, draft throws(GroupError) in
            if request.epoch == 0 {
                try draft.convertToConsumerGroup(settings, own, topics, now)
            }
            guard case .consumer(var group) = draft.group else {
                throw draft.group == nil
                    ? .groupNotFound : .noGroup(groupID, ofType: "consumer", found: draft.group)
            }
            group.use(own)
            do throws(ConsumerGroupError) {
                guard request.epoch >= 0 else {
                    try group.leave(request, topics: topics, now: now, wallTime: wallTime)
                    draft.put(&group, orTurnClassic: settings, topics, now, wallTime)
                    return .now(ConsumerGroup.farewell(request))
                }
                let answer = try group.heartbeat(
                    request, topics: topics, found: found, now: now)
                draft.put(&group)
                return .now(answer)
            } catch {
                draft.takeBack()
                throw GroupError(error)
            }
        }
        guard case .now(let outcome) = reply else {
            preconditionFailure("a heartbeat waits for nobody")
        }
        return outcome
    }

    private enum SteadyHeartbeatResult {
        case answered(ConsumerHeartbeatAnswer)
        /// The member's pattern must be matched again first.
        case hasChanges(pattern: String?)
    }

    /// Answers the heartbeat of a member for which nothing changes.
    private func steadyHeartbeat(
        _ request: ConsumerHeartbeat, of groupID: String, _ own: ConsumerGroup.Settings,
        _ topics: TopicDirectory, _ now: Instant
    ) throws(GroupError) -> SteadyHeartbeatResult {
        try state.withLock { state throws(GroupError) in
            try state.checkService()
            return state.groups.touch(groupID) { known in
                switch known.take() {
                case .consumer(var group):
                    defer { known = .consumer(group) }
                    if group.settings == own,
                        let answer = group.steadyHeartbeat(request, topics: topics, now: now)
                    {
                        return .answered(answer)
                    }
                    return .hasChanges(pattern: group.member(request.memberID)?.pattern)
                // A case for all other kinds would keep the value alive, and each heartbeat would copy the members.
                case .classic(let group): known = .classic(group)
                case .share(let group): known = .share(group)
                case .streams(let group): known = .streams(group)
                case nil: break
                }
                return .hasChanges(pattern: nil)
            }
        }
    }
}

extension GroupChange {
    /// Creates a consumer group, or converts a classic group, when a member joins by the consumer protocol (N-6).
    ///
    /// An empty classic group is replaced. A classic group of active consumers is upgraded online.
    fileprivate mutating func convertToConsumerGroup(
        _ settings: GroupConfiguration, _ own: ConsumerGroup.Settings, _ topics: TopicDirectory,
        _ now: Instant
    ) throws(GroupError) {
        switch group {
        case .consumer, .share, .streams: return
        case nil:
            group = .consumer(ConsumerGroup(id: id, settings: own))
        case .classic(let classic) where classic.state == .empty:
            records.append(.classicGroup(id, nil))
            group = .consumer(ConsumerGroup(id: id, settings: own))
        case .classic(var classic):
            guard settings.allowsUpgrade else {
                throw .noUpgrade(of: id, because: "online upgrade is disabled")
            }
            var upgraded: ConsumerGroup = try ConsumerGroup(
                upgrading: classic, settings: own, topics: topics, now: now)
            records.append(.classicGroup(id, nil))
            classic.failPendingRequests(now)
            effects = classic.takeEffects()
            effects.mustPersist = false
            put(&upgraded)
        }
    }

    /// Discards the draft's changes, so that a refused request neither creates nor converts a group.
    fileprivate mutating func takeBack() {
        records = []
        effects = ClassicGroup.Effects()
        group = before
    }
}

extension ClassicGroup {
    /// Tells all members with a pending request that they must join again.
    mutating func failPendingRequests(_ now: Instant) {
        for place in members.indices {
            members[place].join.map { effects.joined.append(($0, .failure(.rebalanceInProgress))) }
            members[place].join = nil
        }
        failPendingSyncs(.rebalanceInProgress, now)
    }
}

extension GroupError {
    /// The same refusals under the names that both protocols share.
    init(_ error: ConsumerGroupError) {
        switch error {
        case .groupNotFound: self = .groupNotFound
        case .unknownMember: self = .unknownMember
        case .fencedMemberEpoch: self = .fencedMemberEpoch
        case .fencedInstance: self = .fencedInstance
        case .unreleasedInstance: self = .unreleasedInstance
        case .unsupportedAssignor: self = .unsupportedAssignor
        case .invalidRegularExpression: self = .invalidRegularExpression
        case .groupFull: self = .groupFull
        }
    }
}
