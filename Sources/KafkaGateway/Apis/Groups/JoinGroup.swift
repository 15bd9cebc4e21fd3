import ClusterCoordination
import ClusterGroups
import Configuration
package import KafkaMessages
package import KafkaProtocol

/// JoinGroup (key 11): becomes a member of a classic group, or takes part in its next generation.
///
/// - v1: a rebalance timeout of its own; v0 has the session timeout for it
/// - v4: a newcomer is given its id first (KIP-394)
/// - v5: static members (KIP-345)
/// - v7: the reply has the protocol type (KIP-559)
/// - v8: a reason (KIP-800)
/// - v9: a static leader may be told to keep the assignment (KIP-814)
package enum JoinGroup: Api {
    package static let key = ApiKey.joinGroup
    package static let versions: ClosedRange<Int16> = 0...9

    package static func begin(
        _ request: JoinGroupRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        context.connection.facts.note(group: request.groupId)
        do throws(GroupError) {
            let partition = try context.namedGroup(request.groupId)
            try context.checkClosure(ofMember: request.memberId, of: request.groupId, in: partition)
            let reply = try partition.join(
                joining(request, context), to: request.groupId, topics: context.topicDirectory,
                now: context.loop.now, wallTime: context.loop.wallTime)
            switch reply {
            case .now(let outcome):
                return AwaitedRecords.outcome(
                    response(outcome.value), after: outcome.goal, in: partition,
                    late: refusal(.notAvailable, request.memberId, context.version), context)
            case .later(let ticket):
                let header = context.replyHeader
                let memberID = request.memberId
                return DelayedJoin(
                    for: request.groupId, in: partition, ticket: ticket,
                    take: { $0.takeJoined($1, tell: $2) },
                    reply: { answer in
                        switch answer {
                        case .success(let answer): header.reply(response(answer))
                        case .failure(let error):
                            header.reply(refusal(error, memberID, header.apiVersion))
                        }
                    }
                ).outcome(in: context.loop)
            }
        } catch {
            return .reply(context.reply(refusal(error, request.memberId, context.version)))
        }
    }

    private static func joining(
        _ request: JoinGroupRequest, _ context: RequestContext
    ) -> JoinRequest {
        var joining = JoinRequest()
        joining.memberID = request.memberId
        joining.instanceID = request.groupInstanceId
        joining.clientID = context.header.clientID ?? ""
        joining.clientHost = context.clientHost
        joining.sessionTimeoutMs = Int64(request.sessionTimeoutMs)
        joining.rebalanceTimeoutMs = Int64(
            context.version == 0 ? request.sessionTimeoutMs : request.rebalanceTimeoutMs)
        joining.protocolType = request.protocolType
        joining.protocols = request.protocols.map { ($0.name, $0.metadata) }
        joining.takesIDFirst = context.version >= 4
        joining.canSkipAssignment = context.version >= 9
        joining.minInitialDelayMs = minInitialDelayMs(context)
        joining.freshSuffix = request.memberId.isEmpty ? context.freshMemberSuffix : ""
        joining.reason = request.reason
        return joining
    }

    /// The minimum initial rebalance delay: Kafka's default for kafka-python 3 if the setting is 0, and otherwise none.
    ///
    /// That client joins before it knows the partitions. As the leader it then assigns nothing and joins again, and it can
    /// lose the second assignment for good.
    private static func minInitialDelayMs(_ context: RequestContext) -> Int64 {
        let client = context.connection
        let joinsEarly =
            client.library == .kafkaPython && client.clientSoftwareVersion.hasPrefix("3.")
        return joinsEarly && context.loop.configuration.groups.initialRebalanceDelayMs == 0
            ? 3000 : 0
    }

    private static func response(_ answer: JoinAnswer) -> JoinGroupResponse {
        var response: JoinGroupResponse = .init(
            generationId: answer.generation, protocolType: answer.protocolType,
            protocolName: answer.protocolName, leader: answer.leaderID,
            skipAssignment: answer.skipAssignment, memberId: answer.memberID)
        response.members = answer.members.map { id, instanceID, metadata in
            JoinGroupResponse.Members(memberId: id, groupInstanceId: instanceID, metadata: metadata)
        }
        return response
    }

    private static func refusal(
        _ error: GroupError, _ memberID: String, _ version: Int16
    ) -> JoinGroupResponse {
        var response: JoinGroupResponse = .init(
            errorCode: error.code.rawValue, generationId: -1, protocolName: version >= 7 ? nil : "")
        switch error {
        case .memberIDRequired(let fresh): response.memberId = fresh
        case .groupFull: response.memberId = ""
        default: response.memberId = memberID
        }
        return response
    }
}
