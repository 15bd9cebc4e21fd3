import KafkaMessages
package import Security

extension KafkaClient {
    /// The ACLs that a filter matches, by resource.
    package func acls(matching filter: AclFilter) throws(ClientError) -> [Acl] {
        let request: DescribeAclsRequest = .init(
            resourceTypeFilter: filter.type?.rawValue ?? any, resourceNameFilter: filter.name,
            patternTypeFilter: filter.kind.rawValue, principalFilter: filter.principal,
            hostFilter: filter.host, operation: filter.operation?.rawValue ?? any,
            permissionType: filter.permission?.rawValue ?? any, includeDormancy: true)
        let response = try retrying { () throws(ClientError) in
            let response = try ask(request)
            try check(response.errorCode, "ACLs", response.errorMessage)
            return response
        }
        return response.resources.flatMap { resource in
            resource.acls.compactMap { acl in
                var found: Acl? = Acl(
                    resource.resourceType, resource.resourceName, resource.patternType,
                    acl.principal, acl.host, acl.operation, acl.permissionType)
                found?.isDormant = acl.isDormant
                return found
            }
        }
    }

    /// Creates ACLs; one that exists already is no error.
    package func createAcls(_ acls: [Acl]) throws(ClientError) {
        var request = CreateAclsRequest()
        request.creations = acls.map { acl in
            CreateAclsRequest.Creations(
                resourceType: acl.pattern.type.rawValue, resourceName: acl.pattern.name,
                resourcePatternType: acl.pattern.kind.rawValue, principal: acl.principal,
                host: acl.host, operation: acl.operation.rawValue,
                permissionType: acl.permission.rawValue, isDormant: acl.isDormant)
        }
        try retrying { () throws(ClientError) in
            for (acl, result) in zip(acls, try ask(request).results) {
                try check(result.errorCode, "ACL \(acl)", result.errorMessage)
            }
        }
    }

    /// Deletes the ACLs that the filters match.
    ///
    /// - Returns: those that were deleted, each once.
    package func deleteAcls(matching filters: [AclFilter]) throws(ClientError) -> [Acl] {
        var request = DeleteAclsRequest()
        request.filters = filters.map { filter in
            DeleteAclsRequest.Filters(
                resourceTypeFilter: filter.type?.rawValue ?? any, resourceNameFilter: filter.name,
                patternTypeFilter: filter.kind.rawValue, principalFilter: filter.principal,
                hostFilter: filter.host, operation: filter.operation?.rawValue ?? any,
                permissionType: filter.permission?.rawValue ?? any)
        }
        var deleted: Set<Acl> = []
        try retrying { () throws(ClientError) in
            for result in try ask(request).filterResults {
                try check(result.errorCode, "ACLs", result.errorMessage)
                for acl in result.matchingAcls {
                    let found = Acl(
                        acl.resourceType, acl.resourceName, acl.patternType, acl.principal,
                        acl.host, acl.operation, acl.permissionType)
                    if let found { deleted.insert(found) }
                }
            }
        }
        return deleted.inOrder
    }
}

/// The protocol's code ANY, which matches every resource type, operation or permission in a filter.
private let any: Int8 = 1

extension AclFilter.Kind {
    fileprivate var rawValue: Int8 {
        switch self {
        case .any: 1
        case .match: 2
        case .exactly(let kind): kind.rawValue
        }
    }
}

extension Acl {
    /// Reads an ACL of an answer; nil where it holds a number that this build does not know.
    fileprivate init?(
        _ type: Int8, _ name: String, _ kind: Int8, _ principal: String, _ host: String,
        _ operation: Int8, _ permission: Int8
    ) {
        guard let type = ResourceType(rawValue: type),
            let kind = ResourcePattern.Kind(rawValue: kind),
            let operation = AclOperation(rawValue: operation),
            let permission = Permission(rawValue: permission)
        else { return nil }
        self.init(
            ResourcePattern(type, name, kind), principal: principal, host: host, operation,
            permission)
    }
}
