import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol
import Security

/// DescribeAcls (key 29): lists the ACLs that a filter matches (KIP-140).
///
/// - v1: patterns of names (KIP-290)
package enum DescribeAcls: Api {
    package static let key = ApiKey.describeAcls
    package static let versions: ClosedRange<Int16> = 1...3

    package static func begin(
        _ request: DescribeAclsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var response = DescribeAclsResponse()
        if let (code, message) = context.lacksAuthorizer {
            response.errorCode = code
            response.errorMessage = message
            return .reply(context.reply(response))
        }
        guard let filter = AclFilter(request) else {
            response.errorCode = ErrorCode.invalidRequest.rawValue
            response.errorMessage = AclFilter.unreadable
            return .reply(context.reply(response))
        }
        response.errorMessage = nil
        let found = Dictionary(
            grouping: context.image.acls.matching(filter).map(\.acl), by: \.pattern)
        guard context.hasRoom(for: found.values.reduce(0) { $0 + $1.count }, each: 600) else {
            return .close(.responseSize)
        }
        response.resources = found.map { .init($0.key, $0.value, for: request) }
            .sorted { $0.sortKey < $1.sortKey }
        return .reply(context.reply(response))
    }
}

extension DescribeAclsResponse.Resources {
    /// The ACLs of one pattern.
    fileprivate init(_ pattern: ResourcePattern, _ found: [Acl], for request: DescribeAclsRequest) {
        self.init()
        resourceType = pattern.type.rawValue
        resourceName = pattern.name
        patternType = pattern.kind.rawValue
        acls = found.inOrder.map { acl in
            Acls(
                principal: acl.principal, host: acl.host, operation: acl.operation.rawValue,
                permissionType: acl.permission.rawValue,
                isDormant: request.includeDormancy && acl.isDormant)
        }
    }

    fileprivate var sortKey: (Int8, String, Int8) { (resourceType, resourceName, patternType) }
}
