/// Which ACLs a client asks for, or deletes; nil matches everything.
package struct AclFilter: Sendable {
    package var type: ResourceType?
    package var name: String?
    package var kind = Kind.any
    package var principal: String?
    package var host: String?
    package var operation: AclOperation?
    package var permission: Acl.Permission?

    /// How the name of the filter is compared with that of a pattern.
    package enum Kind: Hashable, Sendable {
        /// The names are equal, whatever kind the pattern is of.
        case any
        /// The pattern applies to a resource of that name.
        case match
        /// The names are equal, and the pattern is of that kind.
        case exactly(ResourcePattern.Kind)
    }

    package init() {}

    /// A filter that matches one ACL.
    package init(_ acl: Acl) {
        type = acl.pattern.type
        name = acl.pattern.name
        kind = .exactly(acl.pattern.kind)
        principal = acl.principal
        host = acl.host
        operation = acl.operation
        permission = acl.permission
    }

    /// The only pattern and principal that match; nil where there may be several.
    package var place: (pattern: ResourcePattern, principal: String)? {
        guard let type, let name, let principal, case .exactly(let kind) = kind else { return nil }
        return (ResourcePattern(type, name, kind), principal)
    }

    /// Whether an ACL is among those that are asked for.
    package func matches(_ acl: Acl) -> Bool {
        isWanted(type, acl.pattern.type)
            && isWanted(principal.map { ExactName($0) }, ExactName(acl.principal))
            && isWanted(host, acl.host) && isWanted(operation, acl.operation)
            && isWanted(permission, acl.permission) && matches(acl.pattern)
    }

    private func matches(_ pattern: ResourcePattern) -> Bool {
        if case .exactly(let kind) = kind, kind != pattern.kind { return false }
        guard let name else { return true }
        return kind == .match ? pattern.matches(name) : pattern.isNamed(name)
    }
}

private func isWanted<Value: Equatable>(_ wanted: Value?, _ found: Value) -> Bool {
    wanted == nil || wanted == found
}
