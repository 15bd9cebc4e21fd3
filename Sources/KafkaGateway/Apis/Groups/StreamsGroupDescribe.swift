import ClusterGroups
package import KafkaMessages
package import KafkaProtocol
import Security

/// StreamsGroupDescribe (key 89): streams groups with their topologies, members and tasks (KIP-1071).
///
/// - v1: the assignor (KIP-1357), and a description of the topology, which Strom does not store (KIP-1331)
package enum StreamsGroupDescribe: Api {
    package static let key: ApiKey = .streamsGroupDescribe
    package static let versions: ClosedRange<Int16> = 0...1
    /// The status of a description that was asked for.
    private static let notStored: Int8 = 1

    package static func begin(
        _ request: StreamsGroupDescribeRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        var response = StreamsGroupDescribeResponse()
        var byteCount = 0
        for id in mentionedOnce(request.groupIds) {
            do throws(GroupError) {
                try context.requireStreamsProtocol()
                let group = try context.namedGroup(id).streamsGroup(id)
                byteCount += group.byteCount
                var entry = group.described
                if request.includeAuthorizedOperations {
                    entry.authorizedOperations = context.authorizedOperations(on: .group, id)
                }
                if request.includeTopologyDescription {
                    entry.topologyDescriptionStatus = notStored
                }
                response.groups.append(entry)
            } catch {
                response.groups.append(refusal(id, error.code, error.sentence))
            }
        }
        guard context.hasRoom(for: 1, each: byteCount) else { return .close(.responseSize) }
        return .reply(context.reply(response))
    }

    static func refusal(
        _ id: String, _ code: ErrorCode, _ message: String?
    ) -> StreamsGroup.Description {
        var entry = StreamsGroup.Description()
        entry.groupId = id
        entry.errorCode = code.rawValue
        entry.errorMessage = message
        return entry
    }
}
