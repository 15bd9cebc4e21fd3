package import KafkaMessages
import KafkaProtocol
import Security

/// An API that requires one right on the group that the request names.
protocol GroupApi: Api where Request.Response: CodedResponse {
    static func group(of request: Request) -> String
}

extension GroupApi {
    package static func authorize(
        _ request: inout Request, _ access: Access
    ) -> Refusal<Request.Response>? {
        Refusal(access.refusal(.group, group(of: request)))
    }
}

extension Heartbeat: GroupApi {
    static func group(of request: HeartbeatRequest) -> String { request.groupId }
}

// `ShareCall` checks the topics of these two, because a session has topics that the request does not name.
extension ShareFetch: GroupApi {
    static func group(of request: ShareFetchRequest) -> String { request.groupId ?? "" }
}

extension ShareAcknowledge: GroupApi {
    static func group(of request: ShareAcknowledgeRequest) -> String { request.groupId ?? "" }
}

extension LeaveGroup: GroupApi {
    static func group(of request: LeaveGroupRequest) -> String { request.groupId }
}

extension SyncGroup: GroupApi {
    static func group(of request: SyncGroupRequest) -> String { request.groupId }
}

extension HeartbeatResponse: CodedResponse {}
extension LeaveGroupResponse: CodedResponse {}
extension SyncGroupResponse: CodedResponse {}
extension JoinGroupResponse: CodedResponse {}
extension ConsumerGroupHeartbeatResponse: CodedResponse {}

extension JoinGroup {
    package static func authorize(
        _ request: inout JoinGroupRequest, _ access: Access
    ) -> Refusal<JoinGroupResponse>? {
        guard let code = access.refusal(.group, request.groupId) else { return nil }
        var response = JoinGroupResponse(code)
        response.generationId = -1
        response.protocolName = access.version >= 7 ? nil : ""
        return .whole(response)
    }
}

extension ConsumerGroupHeartbeat {
    /// A member may name only topics that it may describe.
    ///
    /// A pattern finds no others (``RequestContext/topicDirectory``).
    package static func authorize(
        _ request: inout ConsumerGroupHeartbeatRequest, _ access: Access
    ) -> Refusal<ConsumerGroupHeartbeatResponse>? {
        Refusal(
            access.refusal(.group, request.groupId)
                ?? request.subscribedTopicNames?.lazy
                .compactMap { access.refusal(.topic, $0) }.first)
    }
}

extension FindCoordinator {
    package static func authorize(
        _ request: inout FindCoordinatorRequest, _ access: Access
    ) -> Refusal<FindCoordinatorResponse>? {
        let kind = request.keyType
        func refusal(_ key: String) -> ErrorCode? {
            switch kind {
            case 0: access.refusal(.group, key)
            case 1: access.refusal(.transactionalID, key)
            case 2: access.refusal(.cluster)
            default: nil
            }
        }
        guard access.version < 4 else {
            return access.sort(&request.coordinatorKeys, into: \.coordinators, refusal: refusal) {
                key, code in
                FindCoordinatorResponse.Coordinators(
                    key: key, nodeId: -1, port: -1, errorCode: code.rawValue)
            }
        }
        guard let code = refusal(request.key) else { return nil }
        var response = FindCoordinatorResponse(code)
        response.nodeId = -1
        response.port = -1
        return .whole(response)
    }
}

extension FindCoordinatorResponse: CodedResponse {}

extension DescribeGroups {
    package static func authorize(
        _ request: inout DescribeGroupsRequest, _ access: Access
    ) -> Refusal<DescribeGroupsResponse>? {
        access.sort(&request.groups, into: \.groups) {
            access.refusal(.group, $0)
        } answer: {
            id, code in
            var answer = DescribeGroupsResponse.Groups()
            answer.groupId = id
            answer.errorCode = code.rawValue
            return answer
        }
    }
}

extension ConsumerGroupDescribe {
    package static func authorize(
        _ request: inout ConsumerGroupDescribeRequest, _ access: Access
    ) -> Refusal<ConsumerGroupDescribeResponse>? {
        let refusal: Refusal<ConsumerGroupDescribeResponse>? = access.sort(
            &request.groupIds, into: \.groups
        ) {
            access.refusal(.group, $0)
        } answer: { id, code in
            entry(id, code)
        }
        return refusal.amending { response in
            for index in response.groups.indices
            where response.groups[index].topicNames.contains(where: {
                !access.allows(.describe(.topic), $0, isAudited: false)
            }) {
                var hidden = entry(response.groups[index].groupId, .topicAuthorizationFailed)
                hidden.errorMessage =
                    "The group has described topic(s) that the client is not authorized to describe."
                response.groups[index] = hidden
            }
        }
    }

    private static func entry(_ id: String, _ code: ErrorCode) -> Entry {
        var entry = Entry()
        entry.groupId = id
        entry.errorCode = code.rawValue
        return entry
    }
}

extension ConsumerGroupDescribe.Entry {
    /// The topics of which the description of its members tells.
    fileprivate var topicNames: Set<String> {
        Set(
            members.flatMap { member in
                member.subscribedTopicNames
                    + member.assignment.topicPartitions.map(\.topicName)
                    + member.targetAssignment.topicPartitions.map(\.topicName)
            })
    }
}

extension DeleteGroups {
    package static func authorize(
        _ request: inout DeleteGroupsRequest, _ access: Access
    ) -> Refusal<DeleteGroupsResponse>? {
        access.sort(&request.groupsNames, into: \.results) {
            access.refusal(.group, $0)
        } answer: {
            id, code in
            DeleteGroupsResponse.Results(groupId: id, errorCode: code.rawValue)
        }
    }
}

extension ListGroups {
    package static func authorize(
        _ request: inout ListGroupsRequest, _ access: Access
    ) -> Refusal<ListGroupsResponse>? {
        guard !access.allows(.describe(.cluster), isAudited: false) else { return nil }
        return .partial { response in
            response.groups.removeAll {
                !access.allows(.describe(.group), $0.groupId, isAudited: false)
            }
        }
    }
}
