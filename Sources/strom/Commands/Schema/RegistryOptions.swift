import Administration
internal import ArgumentParser
import SchemaClient

/// The option that names a schema registry.
struct RegistryOption: ParsableArguments {
    @Option(
        name: .customLong("registry"),
        help: ArgumentHelp(
            "The schema registry: URLs, separated by commas. (default: STROM_REGISTRY, or http://localhost:8081)",
            valueName: "urls"))
    var urls: String?

    /// A client for that registry; nothing is connected yet.
    func client(_ properties: ClientProperties, timeout: LengthOfTime) throws -> RegistryClient {
        RegistryClient(try properties.registry(at: urls, timeoutMs: Int(timeout.milliseconds)))
    }
}

/// The options of every command that sends requests only to a registry.
struct RegistryOptions: ParsableArguments {
    @OptionGroup var registry: RegistryOption

    @Flag(help: "Print JSON.")
    var json = false

    @Option(
        help: ArgumentHelp(
            "How long to wait for an answer, in seconds or as 2m. (default: 30)",
            valueName: "duration"),
        transform: LengthOfTime.inSeconds)
    var timeout: LengthOfTime?

    @Option(
        help: ArgumentHelp(
            "A properties file with the settings of a Kafka client, such as schema.registry.url and basic.auth.user.info.",
            valueName: "file"))
    var commandConfig: FilePath?

    @Option(help: ArgumentHelp(valueName: "key=value", visibility: .hidden))
    var commandProperty: [KeyValue] = []

    func validate() throws { try timeout?.checkAsTimeout() }

    /// A client for the registry; nothing is connected yet.
    func client() throws -> RegistryClient {
        try registry.client(
            ClientProperties(file: commandConfig, given: commandProperty),
            timeout: timeout ?? .defaultTimeout)
    }
}
