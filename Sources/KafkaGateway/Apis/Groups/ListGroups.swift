import ClusterBroker
import ClusterGroups
package import KafkaMessages
package import KafkaProtocol

/// ListGroups (key 16): the groups that this broker coordinates.
///
/// - v4: by state (KIP-518)
/// - v5: by type (KIP-848)
package enum ListGroups: Api {
    package static let key = ApiKey.listGroups
    package static let versions: ClosedRange<Int16> = 0...5

    package static func begin(
        _ request: ListGroupsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var response = ListGroupsResponse()
        // Tools ask every broker, and would count the groups of a virtual broker twice.
        guard context.connection.relay == nil else { return .reply(context.reply(response)) }
        var states = Set(request.statesFilter.map { $0.lowercased() })
        // Kafka's filter has a spelling of its own for this state of streams groups.
        if states.contains("not_ready") { states.insert("notready") }
        let types = Set(request.typesFilter.map { $0.lowercased() })
        do throws(GroupError) {
            for partition in context.broker.groups.all {
                response.groups += try groups(of: partition).filter { group in
                    (states.isEmpty || states.contains(group.state.lowercased()))
                        && (types.isEmpty || types.contains(group.type))
                }.map(row)
            }
            response.groups.sort { $0.groupId < $1.groupId }
        } catch {
            response.groups = []
            response.errorCode = error.code.rawValue
        }
        return .reply(context.reply(response))
    }

    /// The groups of a partition; none if this broker no longer coordinates it, so that the rest are
    /// listed, as in Kafka.
    private static func groups(of partition: OffsetsPartition) throws(GroupError) -> [GroupListing]
    {
        do throws(GroupError) {
            return try partition.list()
        } catch .notCoordinator {
            return []
        }
    }

    private static func row(_ group: GroupListing) -> ListGroupsResponse.Groups {
        ListGroupsResponse.Groups(
            groupId: group.id, protocolType: group.protocolType, groupState: group.state,
            groupType: group.type)
    }
}
