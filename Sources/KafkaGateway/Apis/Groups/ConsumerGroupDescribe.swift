import ClusterGroups
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol
import Security

/// ConsumerGroupDescribe (key 69): consumer groups of KIP-848 with their members.
///
/// - v1: which protocol each member speaks
package enum ConsumerGroupDescribe: Api {
    package static let key = ApiKey.consumerGroupDescribe
    package static let versions: ClosedRange<Int16> = 0...1

    typealias Entry = ConsumerGroupDescribeResponse.Groups

    package static func begin(
        _ request: ConsumerGroupDescribeRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        var response = ConsumerGroupDescribeResponse()
        response.groups = mentionedOnce(request.groupIds).map { id in
            var entry = entry(id, context)
            if request.includeAuthorizedOperations, entry.errorCode == 0 {
                entry.authorizedOperations = context.authorizedOperations(on: .group, id)
            }
            return entry
        }
        return .reply(context.reply(response))
    }

    private static func entry(_ id: String, _ context: RequestContext) -> Entry {
        var entry: Entry = .init(groupId: id)
        do throws(GroupError) {
            try context.requireConsumerProtocol()
            let partition: OffsetsPartition = try context.namedGroup(id)
            guard let group = try partition.consumerGroup(id) else {
                throw partition.absence(of: id, ofType: "consumer")
            }
            entry.groupState = group.stateName
            entry.groupEpoch = group.epoch
            entry.assignmentEpoch = group.assignmentEpoch
            entry.assignorName = group.assignor.rawValue
            entry.members = group.members.map { member($0, of: group, context) }
        } catch {
            entry.errorCode = error.code.rawValue
            entry.errorMessage = error.sentence
        }
        return entry
    }

    private static func member(
        _ member: ConsumerGroup.Member, of group: ConsumerGroup, _ context: RequestContext
    ) -> Entry.Members {
        var entry: Entry.Members = .init(
            memberId: member.id, instanceId: member.instanceID, rackId: member.rackID,
            memberEpoch: member.epoch, clientId: member.clientID, clientHost: member.clientHost,
            subscribedTopicNames: member.topicNames.sorted(),
            subscribedTopicRegex: member.topicRegex ?? "")
        for (topicID, partitions) in member.assigned.sorted {
            entry.assignment.topicPartitions.append(
                Entry.Members.Assignment.TopicPartitions(
                    topicId: topicID, topicName: context.image.topics[topicID]?.name ?? "",
                    partitions: partitions))
        }
        for (topicID, partitions) in (group.targets[member.id] ?? PartitionSet()).sorted {
            entry.targetAssignment.topicPartitions.append(
                Entry.Members.TargetAssignment.TopicPartitions(
                    topicId: topicID, topicName: context.image.topics[topicID]?.name ?? "",
                    partitions: partitions))
        }
        entry.memberType = member.classic == nil ? 1 : 0
        return entry
    }
}
