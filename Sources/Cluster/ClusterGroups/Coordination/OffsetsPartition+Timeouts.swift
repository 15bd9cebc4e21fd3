package import Bytes
import LogEngine
package import Syscalls

extension OffsetsPartition {
    /// When ``tick(topics:now:wallTime:)`` has something to do.
    package var nextDeadline: Instant {
        state.withLock { $0.phase == .serving ? $0.nextDeadline : .distantFuture }
    }

    /// Removes members whose sessions have expired, and ends rebalances that took too long.
    package func tick(topics: TopicDirectory, now: Instant, wallTime: Timestamp) {
        var events: [RebalanceEvent] = []
        let watches = state.withLock { state -> [GroupRequestWatch] in
            guard state.phase == .serving, state.nextDeadline <= now else { return [] }
            var watches: [GroupRequestWatch] = []
            for (id, group) in state.groups.all where group.nextDeadline <= now {
                watches += tick(id, group, &state, &events, topics, now, wallTime)
            }
            state.updateDeadline()
            updateLedger(&state)
            return watches
        }
        tell(watches)
        for event in events { event.write(to: log) }
    }

    /// Handles the timeouts of one group; if the append fails, the group stays unchanged until the next tick retries.
    private func tick(
        _ id: String, _ group: Group, _ state: inout State, _ events: inout [RebalanceEvent],
        _ topics: TopicDirectory, _ now: Instant, _ wallTime: Timestamp
    ) -> [GroupRequestWatch] {
        var draft = GroupChange(id: id, group: group)
        switch group {
        case .classic(var group):
            group.tick(now: now, wallTime: wallTime)
            draft.put(&group)
        case .consumer(var group):
            group.tick(topics: topics, now: now, wallTime: wallTime)
            draft.put(&group, orTurnClassic: settings, topics, now, wallTime)
        case .streams(var group):
            group.tick(now: now, wallTime: wallTime)
            draft.put(&group)
        case .share(var group):
            group.roster.tick(topics: topics, now: now, wallTime: wallTime)
            draft.put(&group)
        }
        guard let goal = try? write(draft.records, now: wallTime) else { return [] }
        if case .classic(let left)? = draft.group, left.isBlank, state.offsets.hasNone(id) {
            draft.group = nil
        }
        state.groups[id] = draft.group
        noteRebalances(of: draft, at: wallTime, &state)
        if let event = RebalanceEvent(draft) { events.append(event) }
        return state.file(draft.effects, goal: goal)
    }

    /// Forgets offsets that were kept long enough, and groups of which nothing is left (O-9).
    package func expireOffsets(now wallTime: Timestamp) {
        state.withLock { state in
            guard state.phase == .serving else { return }
            for id in state.offsets.groups.union(state.groups.ids) {
                state.expire(id, settings, wallTime) { records in
                    (try? writeInParts(records, of: id, now: wallTime)) != nil
                }
            }
            updateLedger(&state)
        }
    }

    /// Forgets the offsets of topics that were deleted (O-10).
    ///
    /// `successor` returns the id of a new topic with the same name, whose offsets stay.
    package func forget(topics: Set<String>, wallTime: Timestamp, successor: (String) -> Uuid?) {
        let successors: Set<Uuid> = Set(topics.compactMap(successor))
        state.withLock { state in
            guard state.phase == .serving else { return }
            for id in state.offsets.groups {
                let gone = state.offsets.partitions(of: id, in: topics).filter {
                    successors.isDisjoint(with: state.offsets.topicIDs(id, $0))
                }
                guard !gone.isEmpty else { continue }
                let records = gone.map { CoordinatorRecord.offset(group: id, $0, nil) }
                guard (try? writeInParts(records, of: id, now: wallTime)) != nil else { continue }
                for partition in gone {
                    state.offsets.forget(id, partition)
                }
            }
            updateLedger(&state)
        }
    }
}

extension OffsetsPartition.State {
    fileprivate mutating func expire(
        _ id: String, _ settings: GroupConfiguration, _ now: Timestamp,
        _ write: ([CoordinatorRecord]) -> Bool
    ) {
        let group = groups[id]
        // As in Kafka, a share group stays until it is deleted.
        if case .share = group { return }
        let topicsInUse = group?.isEmpty ?? true ? [] : group?.subscribedTopics
        let gone = offsets[id].filter { partition, committed in
            topicsInUse?.contains(partition.topic) == false && !offsets.isPending(id, partition)
                && isExpired(committed, group, settings.offsetsRetentionMs, now)
        }.keys.sorted()
        var isLeftEmpty =
            gone.count == offsets[id].count && !offsets.isPending(id) && group?.isEmpty ?? true
        // A member that was given its id is about to join with it (KIP-394).
        if case .classic(let classic)? = group, !classic.pendingMembers.isEmpty {
            isLeftEmpty = false
        }
        var records = gone.map { CoordinatorRecord.offset(group: id, $0, nil) }
        if isLeftEmpty {
            records += group?.tombstones(id) ?? []
        }
        guard !records.isEmpty || isLeftEmpty, write(records) else { return }
        for partition in gone {
            offsets.forget(id, partition)
        }
        if isLeftEmpty {
            groups[id] = nil
        }
    }

    /// Whether an unused offset has outlived its retention (KIP-211).
    ///
    /// Retention counts from the commit or from when the group became empty, whichever is later.
    private func isExpired(
        _ committed: CommittedOffset, _ group: Group?, _ retentionMs: Int64, _ now: Timestamp
    ) -> Bool {
        if let expiry = committed.expireTimestamp { return now >= expiry }
        let since = max(committed.commitTimestamp, group?.emptySince ?? committed.commitTimestamp)
        return now.milliseconds(since: since) >= retentionMs
    }
}
