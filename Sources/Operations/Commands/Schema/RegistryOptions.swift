internal import ArgumentParser
package import SchemaClient

/// The option that names a schema registry.
package struct RegistryOption: ParsableArguments {
    @Option(
        name: .customLong("registry"),
        help: ArgumentHelp(
            "The schema registry: URLs, separated by commas. (default: STROM_REGISTRY, the profile's, the broker's, or http://localhost:8081)",
            valueName: "urls"))
    var urls: String?

    package init() {}

    /// A client for the registry that is named, or else for that of the brokers.
    package func client(_ options: ClientOptions) throws -> RegistryClient {
        let search = try RegistrySearch(options, needsBrokers: true)
        return RegistryClient(try search.connection(named: urls))
    }
}

/// The options of every command that needs only a registry.
struct RegistryOptions: ParsableArguments {
    @OptionGroup var registry: RegistryOption
    @OptionGroup var cluster: ClientOptions

    var json: Bool { cluster.json }

    /// A client for the registry; a command that deletes something says which one it is.
    func client(announcing: Bool = false) throws -> RegistryClient {
        let connection: RegistryConnection = try connection()
        if announcing {
            Notice.print(
                "the registry is \(connection.addresses.map(\.url).joined(separator: ","))")
        }
        return RegistryClient(connection)
    }

    /// A client that copies the whole registry.
    func copier() throws -> RegistryCopier { RegistryCopier(connection: try connection()) }

    private func connection() throws -> RegistryConnection {
        try RegistrySearch(cluster, needsBrokers: false).connection(named: registry.urls)
    }
}
