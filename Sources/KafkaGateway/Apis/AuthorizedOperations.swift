import Authorization
import Security

extension RequestContext {
    /// What the client may do with a resource, as a set of bits: bit N stands for operation N (KIP-430).
    ///
    /// For the cluster it is 0 if the client may not describe it.
    func authorizedOperations(
        on type: ResourceType, _ name: String = ResourceType.clusterName
    ) -> Int32 {
        guard let rule = accessRule else { return type.allOperations }
        guard type != .cluster || rule.allows(.describe(.cluster), name) else { return 0 }
        return bits(type.operations.filter { rule.allows(RequiredPermission($0, type), name) })
    }
}

extension ResourceType {
    /// All operations on a resource of the type.
    fileprivate var allOperations: Int32 {
        switch self {
        case .topic: Self.onTopic
        case .group: Self.onGroup
        case .cluster: Self.onCluster
        case .transactionalID, .delegationToken, .user: bits(operations)
        }
    }

    private static let onTopic = bits(Self.topic.operations)
    private static let onGroup = bits(Self.group.operations)
    private static let onCluster = bits(Self.cluster.operations)
}

private func bits(_ operations: [AclOperation]) -> Int32 {
    operations.reduce(0) { $0 | 1 << Int32($1.rawValue) }
}
