import KafkaMessages
package import Security

extension KafkaClient {
    /// The ACLs that a filter matches, by resource.
    package func acls(matching filter: AclFilter) throws(ClientError) -> [Acl] {
        var request = DescribeAclsRequest()
        request.resourceTypeFilter = filter.type?.rawValue ?? any
        request.resourceNameFilter = filter.name
        request.patternTypeFilter = filter.kind.rawValue
        request.principalFilter = filter.principal
        request.hostFilter = filter.host
        request.operation = filter.operation?.rawValue ?? any
        request.permissionType = filter.permission?.rawValue ?? any
        request.includeDormancy = true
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
            var creation = CreateAclsRequest.Creations()
            creation.resourceType = acl.pattern.type.rawValue
            creation.resourceName = acl.pattern.name
            creation.resourcePatternType = acl.pattern.kind.rawValue
            creation.principal = acl.principal
            creation.host = acl.host
            creation.operation = acl.operation.rawValue
            creation.permissionType = acl.permission.rawValue
            creation.isDormant = acl.isDormant
            return creation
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
            var wire = DeleteAclsRequest.Filters()
            wire.resourceTypeFilter = filter.type?.rawValue ?? any
            wire.resourceNameFilter = filter.name
            wire.patternTypeFilter = filter.kind.rawValue
            wire.principalFilter = filter.principal
            wire.hostFilter = filter.host
            wire.operation = filter.operation?.rawValue ?? any
            wire.permissionType = filter.permission?.rawValue ?? any
            return wire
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
