package import Security

/// What a principal must be allowed to do.
package struct RegistryPermission: Equatable, Sendable {
    package let operation: AclOperation
    /// Nil for the cluster.
    package let topic: String?
}
