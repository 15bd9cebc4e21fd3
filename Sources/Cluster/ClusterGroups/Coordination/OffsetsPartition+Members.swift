package import ClusterCoordination
import KafkaMessages
import KafkaProtocol
package import LogEngine
package import Syscalls

/// What a request of the classic protocol got at once.
package enum GroupReply<Value: Sendable>: Sendable {
    case now(Recorded<Value>)
    /// The answer is filed under the ticket when it is there.
    case later(GroupTicket)
}

/// A member that a LeaveGroup names, and the reason that the client gives.
package typealias LeavingMember = (memberID: String, instanceID: String?, reason: String?)

extension OffsetsPartition {
    /// Each protocol of a new member is compared with those of all members, and clients offer only a few.
    private static let maxProtocols: Int = 100
    /// Each member that leaves by its instance id is searched among all members.
    private static let maxLeavingMembers: Int = 10_000

    /// JoinGroup.
    package func join(
        _ request: JoinRequest, to groupID: String, topics: TopicDirectory, now: Instant,
        wallTime: Timestamp
    ) throws(GroupError) -> GroupReply<JoinAnswer> {
        let range = settings.classic.minSessionTimeoutMs...settings.classic.maxSessionTimeoutMs
        guard range.contains(request.sessionTimeoutMs) else { throw .invalidSessionTimeout }
        guard request.protocols.count <= Self.maxProtocols else { throw .inconsistentProtocol }
        return try change(groupID, wallTime) { state, draft throws(GroupError) in
            try draft.convertToClassicIfEmpty(settings)
            if draft.group == nil {
                guard request.memberID.isEmpty else { throw .unknownMember }
                draft.group = .classic(ClassicGroup(id: groupID, settings: settings.classic))
            }
            switch draft.group {
            case .classic(var group):
                let ticket = state.newTicket()
                let answer = try draft.refusable(&group) { group throws(GroupError) in
                    try group.join(request, ticket: ticket, now: now, wallTime: wallTime)
                }
                return answer.map(GroupChange.Reply.now) ?? .later(ticket)
            case .consumer(var group):
                guard settings.allowsUpgrade || settings.consumer.allowsDowngrade else {
                    throw .inconsistentProtocol
                }
                let answer = try group.joinClassic(request, topics: topics, now: now)
                draft.put(&group, orTurnClassic: settings, topics, now, wallTime)
                guard case .classic(let classic)? = draft.group, classic.state == .stable,
                    let leader = classic.member(answer.memberID)
                else { return .now(answer) }
                return .now(classic.answer(for: leader, returningTo: request, leaderID: ""))
            case .share, .streams: throw .inconsistentProtocol
            case nil: preconditionFailure("there is a group")
            }
        }
    }

    /// When the first rebalance of a group ends unless somebody joins; in the far future if there is none.
    package func initialRebalanceDeadline(of groupID: String) -> Instant {
        state.withLock { state in
            guard case .classic(let group)? = state.groups[groupID] else { return .distantFuture }
            return group.initialRebalanceDeadline
        }
    }

    /// Ends the first rebalance of a group if its time is up.
    ///
    /// A periodic task would do it too, but some 100 ms late.
    package func endInitialRebalance(of groupID: String, now: Instant, wallTime: Timestamp) {
        guard initialRebalanceDeadline(of: groupID) <= now else { return }
        // What cannot be written now is tried again by a periodic task.
        _ = try? change(groupID, wallTime) {
            _, draft throws(GroupError) -> GroupChange.Reply<Void> in
            guard case .classic(var group)? = draft.group else { return .now(()) }
            group.endInitialRebalance(now: now, wallTime: wallTime)
            draft.put(&group)
            return .now(())
        }
    }

    /// SyncGroup.
    package func sync(
        _ request: SyncRequest, of groupID: String, topics: TopicDirectory, now: Instant,
        wallTime: Timestamp
    ) throws(GroupError) -> GroupReply<SyncAnswer> {
        try change(groupID, wallTime) { state, draft throws(GroupError) in
            switch draft.group {
            case .classic(var group):
                let ticket = state.newTicket()
                let answer = try draft.refusable(&group) { group throws(GroupError) in
                    try group.sync(request, ticket: ticket, now: now, wallTime: wallTime)
                }
                return answer.map(GroupChange.Reply.now) ?? .later(ticket)
            case .consumer(var group):
                let answer = try group.syncClassic(request, topicName: topics.name, now: now)
                draft.put(&group)
                return .now(answer)
            default: throw .unknownMember
            }
        }
    }

    /// Returns what the consumers of a stable classic group own, and since when; nil unless this member leads it.
    package func classicAssignment(of groupID: String, ledBy memberID: String)
        -> (partitions: [TopicPartition], since: Timestamp)?
    {
        let found: ([[UInt8]], Timestamp)? = state.withLock { state in
            guard case .classic(let group)? = state.groups[groupID], case .stable = group.state,
                group.protocolType == ConsumerProtocol.type, group.leaderID == memberID
            else { return nil }
            return (group.members.map(\.assignment), group.stateTimestamp)
        }
        guard let (encoded, since) = found else { return nil }
        let partitions: [TopicPartition] = encoded.compactMap(ConsumerProtocol.assignment)
            .flatMap(\.assignedPartitions).flatMap { owned in
                owned.partitions.map {
                    TopicPartition(topic: owned.topic, partition: PartitionIndex(rawValue: $0))
                }
            }
        return (partitions, since)
    }

    /// Heartbeat.
    ///
    /// It writes nothing, and changes the group where it stands.
    package func heartbeat(
        memberID: String, instanceID: String?, generation: Int32, of groupID: String, now: Instant
    ) throws(GroupError) {
        try state.withLock { state throws(GroupError) in
            try state.checkService()
            try state.groups.touch(groupID) { known throws(GroupError) in
                switch known.take() {
                case .classic(var group):
                    defer { known = .classic(group) }
                    try group.heartbeat(
                        memberID: memberID, instanceID: instanceID, generation: generation,
                        now: now)
                case .consumer(var group):
                    defer { known = .consumer(group) }
                    try group.heartbeatClassic(
                        memberID: memberID, instanceID: instanceID, generation: generation,
                        now: now)
                // A case for all other kinds would keep the value alive, and each heartbeat would copy the members.
                case .share(let group):
                    known = .share(group)
                    throw .unknownMember
                case .streams(let group):
                    known = .streams(group)
                    throw .unknownMember
                case nil: throw .unknownMember
                }
            }
        }
    }

    /// LeaveGroup: an outcome for each of the members named.
    package func leave(
        _ members: [LeavingMember], of groupID: String,
        topics: TopicDirectory, now: Instant, wallTime: Timestamp
    ) throws(GroupError) -> Recorded<[Result<Void, GroupError>]> {
        guard members.count <= Self.maxLeavingMembers else {
            throw .explained(
                .invalidRequest, "A request may name \(Self.maxLeavingMembers) members.")
        }
        let reply: GroupReply<[Result<Void, GroupError>]> = try change(groupID, wallTime) {
            _, draft throws(GroupError) in
            switch draft.group {
            case .classic(var group):
                let results = members.map { member in
                    Result { () throws(GroupError) in
                        try group.leave(
                            memberID: member.memberID, instanceID: member.instanceID,
                            reason: member.reason, now: now, wallTime: wallTime)
                    }
                }
                draft.put(&group)
                return .now(results)
            case .consumer(var group):
                let results = group.remove(members, topics: topics, wallTime: wallTime)
                draft.put(&group, orTurnClassic: settings, topics, now, wallTime)
                return .now(results.map { $0.mapError(GroupError.init) })
            default:
                return .now(members.map { _ in .failure(.unknownMember) })
            }
        }
        guard case .now(let outcome) = reply else {
            preconditionFailure("leaving waits for nobody")
        }
        return outcome
    }
}
