import KafkaMessages
import KafkaProtocol

extension KafkaClient {
    /// Leaves a group in the name of some of its members, and returns when they are gone.
    package func evict(_ members: [GroupDescription.Member], from group: GroupDescription)
        throws(ClientError)
    {
        try withCoordinator(of: group.id) { broker throws(ClientError) in
            for code in try leave(members, group, at: .broker(broker))
            where code != ErrorCode.unknownMemberId.rawValue {
                try checkGroup(code, group.id, nil)
            }
        }
    }

    /// Returns the error codes; share and streams groups have no LeaveGroup, but a heartbeat with the epoch -1.
    private func leave(
        _ members: [GroupDescription.Member], _ group: GroupDescription, at broker: Destination
    ) throws(ClientError) -> [Int16] {
        switch group.type {
        case "share":
            return try members.map { member throws(ClientError) in
                let request: ShareGroupHeartbeatRequest = .init(
                    groupId: group.id, memberId: member.id, memberEpoch: -1)
                return try ask(request, of: broker).errorCode
            }
        case "streams":
            return try members.map { member throws(ClientError) in
                let request: StreamsGroupHeartbeatRequest = .init(
                    groupId: group.id, memberId: member.id, memberEpoch: -1,
                    instanceId: member.instanceID)
                return try ask(request, of: broker).errorCode
            }
        default:
            var request: LeaveGroupRequest = .init(groupId: group.id)
            request.members = members.map { member in
                LeaveGroupRequest.Members(
                    memberId: member.id, groupInstanceId: member.instanceID,
                    reason: "an administrator has evicted the member")
            }
            let response: LeaveGroupResponse = try ask(request, of: broker)
            return [response.errorCode] + response.members.map(\.errorCode)
        }
    }
}
