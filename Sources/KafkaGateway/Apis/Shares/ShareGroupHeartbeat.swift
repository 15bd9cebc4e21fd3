import ClusterBroker
import ClusterCoordination
import ClusterGroups
import Configuration
package import KafkaMessages
package import KafkaProtocol

/// ShareGroupHeartbeat (key 76): a member of a share group joins, stays or leaves (KIP-932).
package enum ShareGroupHeartbeat: Api {
    package static let key = ApiKey.shareGroupHeartbeat
    package static let versions: ClosedRange<Int16> = 1...1

    package static func begin(
        _ request: ShareGroupHeartbeatRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        if context.image.hasShareGroups, let problem = problem(with: request) {
            return refusal(.invalidRequest, problem, context)
        }
        var heartbeat = ConsumerHeartbeat()
        heartbeat.memberID = request.memberId
        heartbeat.epoch = request.memberEpoch
        heartbeat.rackID = request.rackId
        heartbeat.topicNames = request.subscribedTopicNames.map(Set.init)
        heartbeat.clientID = context.header.clientID ?? ""
        heartbeat.clientHost = context.clientHost
        let id = request.groupId
        let loop = context.loop
        do throws(GroupError) {
            let partition = try context.shareGroups(of: id)
            let step = try partition.shareHeartbeat(
                heartbeat, of: id,
                settings: ShareGroupSettings(of: id, in: context.image, loop.configuration),
                topics: context.topicDirectory, now: loop.now, wallTime: loop.wallTime)
            if let plan = step.value.plan {
                context.broker.shareGroups.initialize(
                    plan, after: step.goal, of: id, in: partition)
            }
            return AwaitedRecords.outcome(
                response(step.value.answer), after: step.goal, in: partition,
                late: ShareGroupHeartbeatResponse(.coordinatorNotAvailable), context)
        } catch {
            return refusal(error.code, message(error, request, context), context)
        }
    }

    /// What is wrong with the request itself.
    private static func problem(with request: ShareGroupHeartbeatRequest) -> String? {
        guard 1...36 ~= request.memberId.utf16.count else {
            return "Invalid member id in the request."
        }
        for (name, text) in [
            ("MemberId", request.memberId), ("GroupId", request.groupId),
            ("RackId", request.rackId ?? "-"),
        ]
        where text.utf8.allSatisfy({ $0 <= 0x20 }) {
            return "\(name) can't be empty."
        }
        if request.memberEpoch == 0, request.subscribedTopicNames?.isEmpty ?? true {
            return "SubscribedTopicNames must be set in first request."
        }
        return request.memberEpoch < -1 ? "MemberEpoch is invalid." : nil
    }

    private static func response(_ answer: ConsumerHeartbeatAnswer) -> ShareGroupHeartbeatResponse {
        var response: ShareGroupHeartbeatResponse = .init(
            memberId: answer.memberID, memberEpoch: answer.epoch,
            heartbeatIntervalMs: answer.heartbeatIntervalMs)
        guard let assigned = answer.assignment else { return response }
        response.assignment = ShareGroupHeartbeatResponse.Assignment()
        response.assignment?.topicPartitions = assigned.sorted.map { id, partitions in
            ShareGroupHeartbeatResponse.Assignment.TopicPartitions(
                topicId: id, partitions: partitions)
        }
        return response
    }

    private static func refusal(_ code: ErrorCode, _ message: String?, _ context: RequestContext)
        -> Outcome
    {
        var response = ShareGroupHeartbeatResponse(code)
        response.errorMessage = message
        return .reply(context.reply(response))
    }

    private static func message(
        _ error: GroupError, _ request: ShareGroupHeartbeatRequest, _ context: RequestContext
    ) -> String? {
        switch error {
        case .fencedMemberEpoch:
            "The share group member has another member epoch (\(request.memberEpoch)) than the one known by "
                + "the group coordinator. The member must abandon all its partitions and rejoin."
        case .unknownMember:
            "Member \(request.memberId) is not a member of group \(request.groupId)."
        case .groupFull:
            "The share group has reached its maximum capacity of \(context.loop.configuration.shares.maxSize) members."
        default: error.shareSentence
        }
    }
}
