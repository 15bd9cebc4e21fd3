package import Security
package import Syscalls

/// What the principal of a request over HTTP may do, by the ACLs of the moment; any thread may ask.
package struct RoutePermissions: Sendable {
    /// Decides on a permission to the resource of a name, and writes the audit log if `isAudited`.
    package typealias Decision =
        @Sendable (RequiredPermission, _ name: String, _ isAudited: Bool) -> Bool

    /// The permissions on a broker without an authorizer.
    package static let all = RoutePermissions { _, _, _ in true }

    /// The permissions of a client that has not logged in where that is required.
    package static let none = RoutePermissions { _, _, _ in false }

    /// When the identity provider's token ends with which the client has logged in; nil for other logins.
    package var end: Timestamp?
    private let decide: Decision

    package init(_ decide: @escaping Decision) {
        self.decide = decide
    }

    /// Whether an operation on a topic is allowed; refusals and changes are logged, as for Kafka's requests.
    package func allows(_ operation: AclOperation, onTopic name: String) -> Bool {
        decide(RequiredPermission(operation, .topic), name, true)
    }

    /// Whether an operation on the cluster is allowed; refusals and changes are logged.
    package func allowsOnCluster(_ operation: AclOperation) -> Bool {
        decide(RequiredPermission(operation, .cluster), ResourceType.clusterName, true)
    }

    /// Whether a list may show an entry that needs an operation on a topic; nothing is logged.
    package func shows(_ operation: AclOperation, onTopic name: String) -> Bool {
        decide(RequiredPermission(operation, .topic), name, false)
    }

    /// Whether a list may show an entry that needs an operation on the cluster; nothing is logged.
    package func showsOnCluster(_ operation: AclOperation) -> Bool {
        decide(RequiredPermission(operation, .cluster), ResourceType.clusterName, false)
    }
}
