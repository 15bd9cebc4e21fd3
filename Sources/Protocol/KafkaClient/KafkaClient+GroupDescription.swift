import KafkaMessages
import KafkaProtocol

extension KafkaClient {
    /// The group types to try in turn, since each has its own describe API, which does not find groups of other types.
    private static let groupTypes: [String] = ["consumer", "classic", "share", "streams"]

    /// Asks for a group of any type.
    ///
    /// - Throws: `noSuchGroup` where there is none.
    package func describeGroup(_ id: String) throws(ClientError) -> GroupDescription {
        try withCoordinator(of: id) { broker throws(ClientError) in
            for type in Self.groupTypes {
                for (code, message, group) in try describe([id], as: type, at: broker) {
                    switch ErrorCode(rawValue: code) {
                    case .groupIdNotFound, .unsupportedVersion: continue
                    default: try checkGroup(code, id, message)
                    }
                    // Before version 6, DescribeGroups reports a group that does not exist as "Dead".
                    if group.state != "Dead" { return group }
                }
            }
            throw .noSuchGroup(id)
        }
    }

    /// The last rebalances of a group, the newest first; nil if its coordinator does not tell them.
    package func rebalances(of group: GroupDescription) throws(ClientError) -> [GroupRebalance]? {
        let request: DescribeGroupsRequest = .init(groups: [group.id], includeRebalances: true)
        return try withCoordinator(of: group.id) { broker throws(ClientError) in
            try ask(request, of: .broker(broker)).groups.first?.rebalances?.map(GroupRebalance.init)
        }
    }

    /// The members of many groups of one coordinator, without the groups that it refuses.
    package func members(
        of groups: [GroupListing], at broker: Int32
    ) throws(ClientError) -> [String: [GroupDescription.Member]] {
        var members: [String: [GroupDescription.Member]] = [:]
        for group in groups where group.state == "Empty" { members[group.id] = [] }
        for type in Self.groupTypes {
            for batch in groups.filter({ $0.type == type && $0.state != "Empty" }).map(\.id).batches
            {
                for (code, _, group) in try describe(batch, as: type, at: broker) where code == 0 {
                    members[group.id] = group.members
                }
            }
        }
        return members
    }

    /// Describes groups with the API for their type; the result is empty if the broker does not offer that API.
    private func describe(
        _ ids: [String], as type: String, at broker: Int32
    ) throws(ClientError) -> [(code: Int16, message: String?, group: GroupDescription)] {
        let node = try connection(to: .broker(broker))
        switch type {
        case "classic":
            let request: DescribeGroupsRequest = .init(groups: ids)
            return try ask(request, of: .broker(broker)).groups.map {
                ($0.errorCode, $0.errorMessage, GroupDescription(classic: $0, coordinator: broker))
            }
        case "consumer" where node.offers(ConsumerGroupDescribeRequest.self):
            let request: ConsumerGroupDescribeRequest = .init(groupIds: ids)
            return try ask(request, of: .broker(broker)).groups.map {
                ($0.errorCode, $0.errorMessage, GroupDescription(consumer: $0, coordinator: broker))
            }
        case "share" where node.offers(ShareGroupDescribeRequest.self):
            let request: ShareGroupDescribeRequest = .init(groupIds: ids)
            return try ask(request, of: .broker(broker)).groups.map {
                ($0.errorCode, $0.errorMessage, GroupDescription(share: $0, coordinator: broker))
            }
        case "streams" where node.offers(StreamsGroupDescribeRequest.self):
            let request: StreamsGroupDescribeRequest = .init(groupIds: ids)
            return try ask(request, of: .broker(broker)).groups.map {
                ($0.errorCode, $0.errorMessage, GroupDescription(streams: $0, coordinator: broker))
            }
        default: return []
        }
    }
}
