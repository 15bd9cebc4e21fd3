import KafkaMessages
import KafkaProtocol
import Syscalls

/// A member with an instance id can leave for a while. Whoever joins with that id within the session gets its tasks.
extension StreamsGroup {
    /// The epoch of a static member that has left and keeps its place.
    static let awayEpoch: Int32 = -2

    /// Checks the instance id of a heartbeat, and gives a joining member the place of the one that had the id.
    mutating func admitInstance(_ request: StreamsGroupHeartbeatRequest) throws(GroupError) {
        guard let instanceID = request.instanceId else { return }
        let memberID: String = request.memberId
        let isJoining: Bool = request.memberEpoch == 0
        guard let (holderID, holder) = members.first(where: { $1.profile.instanceId == instanceID })
        else {
            if isJoining { return }
            throw .explained(.unknownMemberId, "Instance id \(instanceID) is unknown.")
        }
        guard holderID != memberID else { return }
        let sender: String = "Static member \(memberID) with instance id \(instanceID)"
        guard isJoining else {
            throw .explained(.fencedInstanceId, "\(sender) was fenced by member \(holderID).")
        }
        guard holder.progress.epoch == Self.awayEpoch, members[memberID] == nil else {
            throw .explained(
                .unreleasedInstanceId,
                "\(sender) cannot join the group because the instance id is owned by \(holderID) member."
            )
        }
        members[holderID] = nil
        members[memberID] = holder
        records += [.assignment, .target, .member].map { StreamsGroupRecord($0, of: holderID) }
        // The heartbeat goes on to write its tasks with a new epoch.
        records.append(StreamsGroupRecord(.member, of: memberID, holder.profile))
        if let target = holder.target { record(target: target, of: memberID) }
    }

    /// Notes that a static member has stopped: what it had to give up is free, and the rest waits for its return.
    mutating func keepPlace(of memberID: String, _ now: Instant) {
        guard var member = members[memberID] else { return }
        member.progress = StreamsMember.Progress(
            epoch: Self.awayEpoch, assigned: member.progress.assigned.mapValues { _ in 0 })
        member.timeRevocation(now)
        members[memberID] = member
        records.append(StreamsGroupRecord(.assignment, of: memberID, member.progress.value))
    }
}
