import ClusterCoordination
import Syscalls

/// A draft of one change to a group: the new group, the records to append and the responses to send.
///
/// The draft works on a copy, which replaces the stored group only after the records are appended. So a failed append
/// leaves the group in memory consistent with the log.
struct GroupChange {
    let id: String
    /// The group before the step.
    let before: Group?
    var group: Group?
    var records: [CoordinatorRecord] = []
    var effects = ClassicGroup.Effects()
    var causes: [RebalanceCause] = []

    init(id: String, group: Group?) {
        self.id = id
        before = group
        self.group = group
    }

    /// Whether the step only created a blank classic group, which need not be kept.
    var madeNothing: Bool {
        guard before == nil, records.isEmpty, case .classic(let made)? = group else { return false }
        return made.isBlank
    }

    enum Reply<Value> {
        case now(Value)
        case later(GroupTicket)
    }

    /// Stores a classic group in the draft, with its pending responses and its record if one must be written.
    mutating func put(_ group: inout ClassicGroup) {
        effects = group.takeEffects()
        causes += effects.causes
        if effects.mustPersist {
            records.append(.classicGroup(id, group.record))
        }
        self.group = .classic(group)
    }

    /// Stores a consumer group in the draft, with its pending records.
    mutating func put(_ group: inout ConsumerGroup) {
        records += group.takeRecords().map { .consumerGroup(id, $0) }
        causes += exchange(&group.causes, with: [])
        self.group = .consumer(group)
    }

    /// As ``put(_:)``; where only classic members are left the group becomes a classic one.
    mutating func put(
        _ group: inout ConsumerGroup, orTurnClassic settings: GroupConfiguration,
        _ topics: TopicDirectory, _ now: Instant, _ wallTime: Timestamp
    ) {
        put(&group)
        guard group.downgrade != nil else { return }
        records += group.tombstones.map { .consumerGroup(id, $0) }
        var classic = group.downgraded(
            settings: settings.classic, topicName: topics.name, now: now, wallTime: wallTime)
        put(&classic)
    }

    /// Runs `body` and keeps its changes even if it throws, as when a refused join hands out a member id.
    mutating func refusable<Value>(
        _ group: inout ClassicGroup, _ body: (inout ClassicGroup) throws(GroupError) -> Value
    ) throws(GroupError) -> Value {
        defer { put(&group) }
        return try body(&group)
    }

    /// An empty consumer or streams group becomes a classic one by the first such join (N-6).
    ///
    /// The retention of its offsets still counts from when the last member left, even if this join fails.
    mutating func convertToClassicIfEmpty(_ settings: GroupConfiguration) throws(GroupError) {
        guard let group, group.isEmpty else { return }
        switch group {
        case .classic, .share: return
        case .consumer, .streams: records += group.tombstones(id)
        }
        var classic = ClassicGroup(id: id, settings: settings.classic)
        classic.protocolType = ConsumerProtocol.type
        classic.stateTimestamp = group.emptySince ?? classic.stateTimestamp
        records.append(.classicGroup(id, classic.record))
        self.group = .classic(classic)
    }
}

extension OffsetsPartition {
    /// Applies one step to a group: appends its records, stores the changed group, and then files the resulting
    /// responses.
    ///
    /// Even a refused request may change the group. If the append fails, or the memory for a larger group is lacking,
    /// the group stays as it was.
    func change<Value: Sendable>(
        _ groupID: String, _ wallTime: Timestamp,
        _ body: (inout State, inout GroupChange) throws(GroupError) -> GroupChange.Reply<Value>
    ) throws(GroupError) -> GroupReply<Value> {
        let (reply, watches, event) = try state.withLock { state throws(GroupError) in
            try state.checkService()
            var draft = GroupChange(id: groupID, group: state.groups[groupID])
            var result: Result<GroupChange.Reply<Value>, GroupError>
            do throws(GroupError) {
                result = .success(try body(&state, &draft))
            } catch {
                result = .failure(error)
            }
            if case .failure = result, draft.madeNothing { draft.group = nil }
            let byteCount = draft.group?.byteCount ?? 0
            guard hasRoom(for: draft, taking: byteCount, state) else { throw .memoryFull }
            let goal = try write(draft.records, now: wallTime)
            state.groups.put(draft.group, at: groupID, taking: byteCount)
            noteRebalances(of: draft, at: wallTime, &state)
            updateLedger(&state)
            draft.group.map { state.noteDeadline(of: $0) }
            if case .success(.later(let ticket)) = result {
                state.waiting[ticket] = PendingRequest()
            }
            let watches = state.file(draft.effects, goal: goal)
            let reply = result.map { reply -> GroupReply<Value> in
                switch reply {
                case .now(let value): .now(Recorded(value: value, goal: goal))
                case .later(let ticket): .later(ticket)
                }
            }
            return (reply, watches, RebalanceEvent(draft))
        }
        tell(watches)
        event?.write(to: log)
        return try reply.get()
    }
}
