package import ClusterMetadata
package import Security

/// What the ACLs of one image let a client do.
///
/// It has no cache, and any thread can use it. It is meant for long lists of names, which would evict the cached
/// decisions of the ``Authorizer``.
package struct AccessRule: Sendable {
    let acls: AclTable
    package let subject: AclSubject
    /// Whether the client may use a resource to which no ACL applies.
    let isOpenWithoutAcl: Bool

    /// Whether the client may do something with a resource.
    package func allows(_ permission: RequiredPermission, _ name: String) -> Bool {
        switch acls.ruling(on: permission.operation, permission.type, name, for: subject) {
        case .allowed: true
        case .denied: false
        // No topic's name begins with `@`, which stands for the table of a deleted one.
        case .open: isOpenWithoutAcl && (permission.type != .topic || name.first != "@")
        }
    }

    /// Whether the client may do something with any resource of the type.
    package func allowsAny(_ permission: RequiredPermission) -> Bool {
        isOpenWithoutAcl || acls.allowsAny(permission.operation, permission.type, for: subject)
    }
}
