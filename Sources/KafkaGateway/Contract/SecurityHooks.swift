package import Configuration

/// How a changed setting reaches what only a process has: certificates, and the logins at other nodes.
package struct SecurityHooks: Sendable {
    /// Returns why the node could not use these settings, or could then no longer reach its peers; it reads files.
    package var complaint: @Sendable (BrokerConfiguration, _ hasPeers: Bool) -> String? = { _, _ in
        nil
    }
    /// Takes the settings into force that the metadata has now.
    package var take: @Sendable (BrokerLayers) -> Void = { _ in }

    package init() {}
}
