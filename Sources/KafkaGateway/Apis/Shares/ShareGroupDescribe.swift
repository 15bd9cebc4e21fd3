import ClusterGroups
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol
import Security

/// ShareGroupDescribe (key 77): share groups with their members (KIP-932).
package enum ShareGroupDescribe: Api {
    package static let key = ApiKey.shareGroupDescribe
    package static let versions: ClosedRange<Int16> = 1...1

    package static func begin(
        _ request: ShareGroupDescribeRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        var response = ShareGroupDescribeResponse()
        response.groups = mentionedOnce(request.groupIds).map { id in
            do throws(GroupError) {
                let partition: OffsetsPartition = try context.shareGroups(of: id)
                guard let group = try partition.shareGroup(id) else {
                    throw partition.absence(of: id, ofType: "share")
                }
                var entry = entry(id, .none)
                entry.groupState = group.stateName
                entry.assignorName = "simple"
                entry.groupEpoch = group.roster.epoch
                entry.assignmentEpoch = group.roster.assignmentEpoch
                entry.members = group.roster.members.map { member($0, context.image) }
                if request.includeAuthorizedOperations {
                    entry.authorizedOperations = context.authorizedOperations(on: .group, id)
                }
                return entry
            } catch {
                return entry(id, error.code, error.shareSentence)
            }
        }
        return .reply(context.reply(response))
    }

    typealias Entry = ShareGroupDescribeResponse.Groups

    static func entry(_ id: String, _ code: ErrorCode, _ message: String? = nil) -> Entry {
        var entry = Entry()
        entry.groupId = id
        entry.errorCode = code.rawValue
        entry.errorMessage = message
        return entry
    }

    private static func member(_ member: ConsumerGroup.Member, _ image: MetadataImage)
        -> Entry.Members
    {
        var entry: Entry.Members = .init(
            memberId: member.id, rackId: member.rackID, memberEpoch: member.epoch,
            clientId: member.clientID, clientHost: member.clientHost,
            subscribedTopicNames: member.topicNames.sorted())
        for (id, partitions) in member.assigned.sorted {
            guard let name = image.topics[id]?.name else { continue }
            entry.assignment.topicPartitions.append(
                Entry.Members.Assignment.TopicPartitions(
                    topicId: id, topicName: name, partitions: partitions))
        }
        return entry
    }
}
