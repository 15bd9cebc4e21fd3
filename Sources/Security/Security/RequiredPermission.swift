/// An operation on a type of resource, as an API requires it.
package struct RequiredPermission: Hashable, Sendable, CustomStringConvertible {
    package let operation: AclOperation
    package let type: ResourceType

    package init(_ operation: AclOperation, _ type: ResourceType) {
        self.operation = operation
        self.type = type
    }

    package var description: String { "\(operation) \(type)" }
}

extension RequiredPermission {
    /// The permission to read a type of resource.
    package static func read(_ type: ResourceType) -> RequiredPermission {
        RequiredPermission(.read, type)
    }
    /// The permission to write a type of resource.
    package static func write(_ type: ResourceType) -> RequiredPermission {
        RequiredPermission(.write, type)
    }
    /// The permission to create a type of resource.
    package static func create(_ type: ResourceType) -> RequiredPermission {
        RequiredPermission(.create, type)
    }
    /// The permission to delete a type of resource.
    package static func delete(_ type: ResourceType) -> RequiredPermission {
        RequiredPermission(.delete, type)
    }
    /// The permission to alter a type of resource.
    package static func alter(_ type: ResourceType) -> RequiredPermission {
        RequiredPermission(.alter, type)
    }
    /// The permission to describe a type of resource.
    package static func describe(_ type: ResourceType) -> RequiredPermission {
        RequiredPermission(.describe, type)
    }
    /// The permission to see settings.
    package static func describeConfigs(_ type: ResourceType) -> RequiredPermission {
        RequiredPermission(.describeConfigs, type)
    }
    /// The permission to change settings.
    package static func alterConfigs(_ type: ResourceType) -> RequiredPermission {
        RequiredPermission(.alterConfigs, type)
    }
    /// What brokers and controllers need for their requests to each other.
    package static let clusterAction = RequiredPermission(.clusterAction, .cluster)
    /// The permission to write with sequence numbers, for a client that has no right on any topic yet.
    package static let idempotentWrite = RequiredPermission(.idempotentWrite, .cluster)
    /// The permission to create delegation tokens for another user, whose resource is `User:NAME` (KIP-373).
    package static let createTokens = RequiredPermission(.createTokens, .user)
    /// The permission to see the delegation tokens of another user, with their secrets (KIP-373).
    package static let describeTokens = RequiredPermission(.describeTokens, .user)
    /// The permission to keep a transaction open until another system has decided (KIP-939).
    package static let twoPhaseCommit = RequiredPermission(.twoPhaseCommit, .transactionalID)
}
