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
                var request: ShareGroupHeartbeatRequest = ShareGroupHeartbeatRequest()
                request.groupId = group.id
                request.memberId = member.id
                request.memberEpoch = -1
                return try ask(request, of: broker).errorCode
            }
        case "streams":
            return try members.map { member throws(ClientError) in
                var request: StreamsGroupHeartbeatRequest = StreamsGroupHeartbeatRequest()
                request.groupId = group.id
                request.memberId = member.id
                request.instanceId = member.instanceID
                request.memberEpoch = -1
                return try ask(request, of: broker).errorCode
            }
        default:
            var request: LeaveGroupRequest = LeaveGroupRequest()
            request.groupId = group.id
            request.members = members.map { member in
                var leaving: LeaveGroupRequest.Members = LeaveGroupRequest.Members()
                leaving.memberId = member.id
                leaving.groupInstanceId = member.instanceID
                leaving.reason = "an administrator has evicted the member"
                return leaving
            }
            let response: LeaveGroupResponse = try ask(request, of: broker)
            return [response.errorCode] + response.members.map(\.errorCode)
        }
    }
}
