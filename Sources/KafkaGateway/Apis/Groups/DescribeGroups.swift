import ClusterGroups
package import KafkaMessages
package import KafkaProtocol
import Security
import Syscalls

/// DescribeGroups (key 15): classic groups with their members.
///
/// - v3: authorized operations, where asked for
/// - v4: static members
/// - v6: an unknown group is an error (KIP-1043)
///
/// With a tagged field, Strom's own clients ask for the last rebalances, which they get for a group of any type.
package enum DescribeGroups: Api {
    package static let key = ApiKey.describeGroups
    package static let versions: ClosedRange<Int16> = 0...6

    package static func begin(
        _ request: DescribeGroupsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var response = DescribeGroupsResponse()
        response.groups = mentionedOnce(request.groups).map { id in
            var row = row(id, context)
            if request.includeAuthorizedOperations, row.errorCode == 0 {
                row.authorizedOperations = context.authorizedOperations(on: .group, id)
            }
            if request.includeRebalances {
                row.rebalances = (try? context.groups(of: id).rebalances(of: id))?.latest.map(entry)
            }
            return row
        }
        return .reply(context.reply(response))
    }

    private static func row(_ id: String, _ context: RequestContext)
        -> DescribeGroupsResponse.Groups
    {
        var row: DescribeGroupsResponse.Groups = .init(groupId: id)
        do throws(GroupError) {
            let partition: OffsetsPartition = try context.groups(of: id)
            guard let group = try partition.classicGroup(id) else {
                row.groupState = ClassicGroup.State.dead.name
                guard context.version >= 6 else { return row }
                throw partition.absence(of: id, ofType: "classic")
            }
            describe(group, &row)
        } catch {
            row.errorCode = error.code.rawValue
            row.errorMessage = error.sentence
        }
        return row
    }

    private static func entry(_ rebalance: (time: Timestamp, cause: RebalanceCause))
        -> DescribeGroupsResponse.Groups.Rebalances
    {
        let cause: RebalanceCause = rebalance.cause
        return DescribeGroupsResponse.Groups.Rebalances(
            timeMs: rebalance.time.rawValue, cause: cause.kind.rawValue,
            explanation: cause.kind.explanation, memberId: cause.member?.id,
            instanceId: cause.member?.instanceID, clientId: cause.member?.clientID,
            clientHost: cause.member?.clientHost, reason: cause.reason)
    }

    /// Until a rebalance is complete members are shown without metadata and assignment.
    private static func describe(_ group: ClassicGroup, _ row: inout DescribeGroupsResponse.Groups)
    {
        let isStable = group.state == .stable
        row.groupState = group.state.name
        row.protocolType = group.protocolType ?? ""
        row.protocolData = isStable ? group.protocolName ?? "" : ""
        row.members = group.members.map { member in
            DescribeGroupsResponse.Groups.Members(
                memberId: member.id, groupInstanceId: member.instanceID, clientId: member.clientID,
                clientHost: member.clientHost,
                memberMetadata: isStable ? member.metadata(for: group.protocolName) : [],
                memberAssignment: isStable ? member.assignment : [])
        }
    }
}
