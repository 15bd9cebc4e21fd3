package import Configuration

/// Callbacks that validate and apply changed settings for the process's certificates and its logins at other nodes.
package struct SecurityHooks: Sendable {
    /// Returns why the node could not use these settings, or could then no longer reach its peers; it reads files.
    package var validationError: @Sendable (BrokerConfiguration, _ hasPeers: Bool) -> String? = {
        _, _ in
        nil
    }
    /// Applies the settings of the current metadata.
    package var take: @Sendable (BrokerLayers) -> Void = { _ in }

    let nodes: NodeLogins = NodeLogins()

    package init() {}
}
