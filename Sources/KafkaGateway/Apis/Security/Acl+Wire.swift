import KafkaMessages
import Security

// Converts ACLs and filters from their wire form. The initializers return nil for an unknown enum value.

extension Acl {
    init?(_ wire: CreateAclsRequest.Creations) {
        guard let type = ResourceType(rawValue: wire.resourceType),
            let kind = ResourcePattern.Kind(rawValue: wire.resourcePatternType),
            let operation = AclOperation(rawValue: wire.operation),
            let permission = Permission(rawValue: wire.permissionType)
        else { return nil }
        self.init(
            ResourcePattern(type, wire.resourceName, kind), principal: wire.principal,
            host: wire.host, operation, permission)
        isDormant = wire.isDormant
    }
}

extension AclFilter {
    /// The error message for a filter that is nil.
    static let unreadable =
        "The filter has an unknown resource type, pattern type, operation or permission type."

    init?(_ wire: DescribeAclsRequest) {
        self.init(
            wire.resourceTypeFilter, wire.patternTypeFilter, wire.operation, wire.permissionType)
        name = wire.resourceNameFilter
        principal = wire.principalFilter
        host = wire.hostFilter
    }

    init?(_ wire: DeleteAclsRequest.Filters) {
        self.init(
            wire.resourceTypeFilter, wire.patternTypeFilter, wire.operation, wire.permissionType)
        name = wire.resourceNameFilter
        principal = wire.principalFilter
        host = wire.hostFilter
    }

    /// 1 stands for ANY in each of the numbers, 2 for MATCH among the kinds.
    private init?(_ type: Int8, _ kind: Int8, _ operation: Int8, _ permission: Int8) {
        self.init()
        self.type = ResourceType(rawValue: type)
        self.operation = AclOperation(rawValue: operation)
        self.permission = Acl.Permission(rawValue: permission)
        guard type == 1 || self.type != nil, operation == 1 || self.operation != nil,
            permission == 1 || self.permission != nil
        else { return nil }
        switch kind {
        case 1: self.kind = .any
        case 2: self.kind = .match
        default:
            guard let exact = ResourcePattern.Kind(rawValue: kind) else { return nil }
            self.kind = .exactly(exact)
        }
    }
}
