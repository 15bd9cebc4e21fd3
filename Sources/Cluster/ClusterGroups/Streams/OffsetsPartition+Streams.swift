package import ClusterCoordination
import KafkaMessages
import KafkaProtocol
package import Syscalls

extension OffsetsPartition {
    /// StreamsGroupHeartbeat: joins, stays, leaves.
    ///
    /// A refused one changes nothing.
    package func heartbeat(
        _ heartbeat: StreamsHeartbeat, topics: TopicDirectory, now: Instant, wallTime: Timestamp
    ) throws(GroupError) -> Recorded<StreamsHeartbeat.Answer> {
        let id = heartbeat.request.groupId
        let epoch = heartbeat.request.memberEpoch
        let steady = try state.withLock { state throws(GroupError) in
            try state.checkService()
            return state.groups.touch(id) { known -> StreamsHeartbeat.Answer? in
                guard case .streams(var group)? = known else { return nil }
                known = nil
                defer { known = .streams(group) }
                return group.steadyHeartbeat(heartbeat, topics: topics, now: now)
            }
        }
        if let steady { return Recorded(value: steady, goal: .zero) }
        let reply: GroupReply<StreamsHeartbeat.Answer> = try change(id, wallTime) {
            _, draft throws(GroupError) in
            var group = StreamsGroup(id: id)
            switch draft.group {
            case nil where epoch == 0: break
            case nil where epoch > 0:
                throw .explained(.groupIdNotFound, "Streams group \(id) not found.")
            case .classic(let classic)? where epoch == 0 && classic.state == .empty: break
            default: group = try Self.streamsGroup(id, draft.group)
            }
            let answer = try group.heartbeat(
                heartbeat, topics: topics, now: now, wallTime: wallTime)
            if case .classic? = draft.group { draft.records.append(.classicGroup(id, nil)) }
            draft.put(&group)
            return .now(answer)
        }
        guard case .now(let outcome) = reply else {
            preconditionFailure("a heartbeat waits for nobody")
        }
        return outcome
    }

    /// A streams group as it is.
    package func streamsGroup(_ id: String) throws(GroupError) -> StreamsGroup {
        try read { state throws(GroupError) in try Self.streamsGroup(id, state.groups[id]) }
    }

    private static func streamsGroup(
        _ id: String, _ group: Group?
    ) throws(GroupError) -> StreamsGroup {
        if case .streams(let group)? = group { return group }
        throw .noGroup(id, ofType: StreamsGroup.type, found: group)
    }
}

extension GroupChange {
    /// Takes a streams group's changes over.
    mutating func put(_ group: inout StreamsGroup) {
        records += group.records.map { .streamsGroup(id, $0) }
        group.records = []
        causes += exchange(&group.causes, with: [])
        self.group = .streams(group)
    }
}
