import Administration
internal import ArgumentParser
import Configuration
import KafkaClient
import Server
import Syscalls
import Text

/// The options of every command that sends requests to a broker.
///
/// It is a class because each command that holds a struct gets its own code to copy all the fields.
final class ClientOptions: ParsableArguments {
    @Option(
        name: [.short, .long, .customLong("bootstrap-server")],
        help: ArgumentHelp(
            "Brokers to connect to first: HOST:PORT, separated by commas. (default: STROM_BOOTSTRAP, or localhost:9092)",
            valueName: "brokers"))
    var bootstrap: String?

    @Flag(help: "Print JSON.")
    var json = false

    @Option(
        name: .customLong("timeout"),
        help: ArgumentHelp(
            "How long to wait, in seconds or as 2m. (default: 30 for an answer, and no limit for moves, groups and records)",
            valueName: "duration"),
        transform: LengthOfTime.inSeconds)
    var givenTimeout: LengthOfTime?

    /// How long a request is tried.
    var timeout: LengthOfTime { givenTimeout ?? .defaultTimeout }

    @Option(
        name: .customLong("command-config"),
        help: ArgumentHelp(
            "A properties file with the settings of a Kafka client, such as security.protocol.",
            valueName: "file"))
    var propertiesFile: FilePath?

    @Option(
        name: .customLong("command-property"),
        help: ArgumentHelp(
            "A property of Kafka's clients; can be repeated.", valueName: "key=value",
            visibility: .hidden))
    var givenProperties: [KeyValue] = []

    /// The options with which a suggested command reaches the same brokers, after a blank.
    var repeated: String {
        (bootstrap.map { " -b \($0)" } ?? "")
            + (propertiesFile.map { " --command-config \($0.text)" } ?? "")
    }

    /// A client for those brokers; nothing is connected yet.
    ///
    /// It tries for `longestMs` at most, even if --timeout allows more.
    func client(longestMs: Int64 = .max, with other: ClientProperties? = nil) throws -> KafkaClient
    {
        let properties = try other ?? properties()
        let client = KafkaClient(
            bootstrap: try BootstrapAddress.parse(brokers(properties)),
            identity: try identity(properties),
            security: try properties.read { try $0.security() },
            timeoutMs: Int32(min(timeout.milliseconds, longestMs)))
        client.whileWaiting = { Notice.print($0) }
        client.longestWaitMs = givenTimeout?.milliseconds
        if let givenTimeout { client.longestQuotaWaitMs = givenTimeout.milliseconds }
        client.whileSlowedDown = { milliseconds in
            let seconds = PartitionLag.seconds(milliseconds)
            Notice.print(
                "a quota slows this client down: the next request waits \(seconds) seconds")
        }
        return client
    }

    /// A client that writes records.
    ///
    /// It bears a quota's delay of 30 seconds whatever --timeout says: to give up would leave the input half written.
    func producingClient() throws -> KafkaClient {
        let client = try client()
        client.longestQuotaWaitMs = max(client.longestQuotaWaitMs, 30_000)
        return client
    }

    /// The brokers to connect to first, as a list.
    func brokers(_ properties: ClientProperties) -> String {
        bootstrap ?? properties["bootstrap.servers"] ?? Environment.value(of: "STROM_BOOTSTRAP")
            ?? "localhost:9092"
    }

    /// How the command introduces itself.
    func identity(_ properties: ClientProperties) throws -> ClientIdentity {
        let (login, tokens) = try properties.read { try $0.identity() }
        return ClientIdentity(
            id: properties["client.id"] ?? "strom-cli", software: Version.software,
            version: Version.number, login: login, token: tokens?.forClient)
    }

    /// The properties of Kafka's clients that were given, by their names.
    func properties() throws(Failure) -> ClientProperties {
        try ClientProperties(file: propertiesFile, given: givenProperties)
    }

    func validate() throws { try timeout.checkAsTimeout() }
}

extension LengthOfTime {
    /// How long a request is tried without --timeout.
    static var defaultTimeout: LengthOfTime { LengthOfTime(seconds: 30) }

    /// Throws if --timeout cannot be this long.
    func checkAsTimeout() throws {
        guard 1...Int64(Int32.max) ~= milliseconds else {
            throw ValidationError(
                "--timeout must be positive, and at most \(Int32.max / 1000) seconds.")
        }
    }
}
