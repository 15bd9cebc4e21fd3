package import KafkaMessages
package import Syscalls

/// What of a group outlives the broker: its last generation with members and shares (`GroupMetadataValue`).
extension ClassicGroup {
    /// The value to write after an effect that must persist.
    package var record: GroupMetadataValue {
        var value: GroupMetadataValue = .init(
            protocolType: protocolType ?? "", generation: generation, protocol: protocolName,
            leader: leaderID, currentStateTimestamp: stateTimestamp.rawValue)
        value.members = members.map { member in
            GroupMetadataValue.Members(
                memberId: member.id, groupInstanceId: member.instanceID, clientId: member.clientID,
                clientHost: member.clientHost,
                rebalanceTimeout: Int32(clamping: member.rebalanceTimeoutMs),
                sessionTimeout: Int32(clamping: member.sessionTimeoutMs),
                subscription: member.metadata(for: protocolName), assignment: member.assignment)
        }
        return value
    }

    /// Restores a group from its record.
    ///
    /// Each member gets a full session timeout. A group with members but no leader was just downgraded from the
    /// consumer protocol. It rebalances, to reassign the partitions of the last member that used that protocol.
    package init(id: String, settings: Settings, loaded value: GroupMetadataValue, now: Instant) {
        self.init(id: id, settings: settings)
        generation = value.generation
        protocolType = value.protocolType.isEmpty ? nil : value.protocolType
        protocolName = value.protocol
        leaderID = value.leader
        stateTimestamp = Timestamp(rawValue: value.currentStateTimestamp)
        state = value.members.isEmpty ? .empty : .stable
        members = value.members.map { saved in
            let isOld = saved.rebalanceTimeout < 0
            let rebalanceTimeout = isOld ? saved.sessionTimeout : saved.rebalanceTimeout
            var member = Member(
                id: saved.memberId, instanceID: saved.groupInstanceId, clientID: saved.clientId,
                clientHost: saved.clientHost, sessionTimeoutMs: Int64(saved.sessionTimeout),
                rebalanceTimeoutMs: Int64(rebalanceTimeout),
                protocols: [(value.protocol ?? "", saved.subscription)],
                deadline: now.advanced(byMilliseconds: Int64(saved.sessionTimeout)))
            member.assignment = saved.assignment
            member.isNew = false
            return member
        }
        followMembers()
        if leaderID == nil, !members.isEmpty {
            rebalanceOrComplete(because: RebalanceCause(.noLeader), now, stateTimestamp)
        }
    }
}
