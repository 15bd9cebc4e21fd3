import ClusterGroups
package import KafkaMessages
package import KafkaProtocol

/// Heartbeat (key 12): a member of a classic group is alive, and learns whether it must join again.
///
/// - v3: static members (KIP-345)
package enum Heartbeat: Api {
    package static let key = ApiKey.heartbeat
    package static let versions: ClosedRange<Int16> = 0...4

    package static func begin(
        _ request: HeartbeatRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        context.connection.facts.note(group: request.groupId)
        var response = HeartbeatResponse()
        do throws(GroupError) {
            let partition: OffsetsPartition = try context.namedGroup(request.groupId)
            try context.checkClosure(ofMember: request.memberId, of: request.groupId, in: partition)
            try partition.heartbeat(
                memberID: request.memberId, instanceID: request.groupInstanceId,
                generation: request.generationId, of: request.groupId, now: context.loop.now)
            if let reply = context.replyIfSwitchIsMissed(by: request) { return .reply(reply) }
        } catch .loading {
            // As in Kafka, the member goes on: some clients take the error for fatal.
        } catch .explained(.policyViolation, _) {
            // Every client gives up its partitions at this error, and learns the reason when it joins again.
            response.errorCode = ErrorCode.unknownMemberId.rawValue
        } catch {
            response.errorCode = error.code.rawValue
        }
        return .reply(context.reply(response))
    }
}
