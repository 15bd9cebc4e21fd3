import Administration
package import ArgumentParser
package import KafkaClient
package import Syscalls
package import UserInput

/// The options of every command that sends requests to a broker.
///
/// It is a class to keep the program small: with a struct, each command would get its own code to copy all fields.
package final class ClientOptions: ParsableArguments {
    @Option(
        name: [.customShort("b"), .customLong("bootstrap"), .customLong("bootstrap-server")],
        help: ArgumentHelp(
            "Brokers to connect to first: HOST:PORT, separated by commas. (default: STROM_BOOTSTRAP, the profile's, or localhost:9092)",
            valueName: "brokers"))
    package var addresses: [String] = []

    /// The brokers of the last such option, which overrides the one that a wrapper has put before it.
    package var bootstrap: String? { addresses.last }

    /// The first of the earlier options that names other brokers.
    private var overridden: String? { addresses.first { $0 != bootstrap } }

    @Option(
        help: ArgumentHelp(
            "The profile with the brokers, the credentials and the registry; see `strom profile`.",
            valueName: "name"))
    var profile: String?

    @Flag(help: "Print JSON.")
    package var json = false

    @Option(
        name: .customLong("timeout"),
        help: ArgumentHelp(
            "How long to wait, in seconds or as 2m. (default: 30 for an answer, and no limit for moves, groups and records)",
            valueName: "duration"),
        transform: LengthOfTime.inSeconds)
    package var givenTimeout: LengthOfTime?

    /// How long a request is tried.
    package var timeout: LengthOfTime { givenTimeout ?? .defaultTimeout }

    @Option(
        name: .customLong("command-config"),
        help: ArgumentHelp(
            "A properties file with the settings of a Kafka client, such as security.protocol.",
            valueName: "file"))
    package var propertiesFile: FilePath?

    @Option(
        name: .customLong("command-property"),
        help: ArgumentHelp(
            "A property of Kafka's clients; can be repeated.", valueName: "key=value",
            visibility: .hidden))
    var givenProperties: [KeyValue] = []

    /// The cached choice; it is made only once, because the properties file can be a pipe.
    private lazy var chosen: ClusterChoice? = nil

    package init() {}

    /// The cluster that the options, the environment and the profiles select.
    ///
    /// The first call also gives ``SuggestedCommands`` the options that reach this cluster.
    package func choice() throws(Failure) -> ClusterChoice {
        if let chosen { return chosen }
        let choice = try ClusterChoice(
            ClusterChoice.Flags(
                bootstrap: bootstrap, profile: profile, file: propertiesFile,
                properties: givenProperties),
            variables: Environment.all())
        for warning in choice.warnings { Notice.print(warning) }
        if let overridden {
            Notice.print(
                "warning: the brokers \(overridden) are not used, because a later option names others"
            )
        }
        SuggestedCommands.change { suggested in
            suggested.clusterOptions = choice.options
            suggested.profile = propertiesFile == nil ? choice.profile?.name : nil
        }
        chosen = choice
        return choice
    }

    /// The options with which a suggested command reaches the same brokers with the same login, after a blank.
    package var repeated: String { (try? choice().options) ?? "" }

    /// A client for the chosen brokers, which is not connected yet.
    ///
    /// Its requests time out after `maxTimeoutMs`, even if `--timeout` allows more.
    package func client(
        maxTimeoutMs: Int64 = .max, with other: ClientProperties? = nil, movesRecords: Bool = false
    ) throws
        -> KafkaClient
    {
        let properties = try other ?? properties()
        let client = KafkaClient(
            bootstrap: try BootstrapAddress.parse(brokers(properties)),
            identity: try identity(properties, movesRecords: movesRecords),
            security: try properties.read { try $0.security() },
            timeoutMs: Int32(min(timeout.milliseconds, maxTimeoutMs)))
        client.whileWaiting = { Notice.print($0) }
        client.maxWaitMs = givenTimeout?.milliseconds
        if let givenTimeout { client.maxQuotaWaitMs = givenTimeout.milliseconds }
        client.onThrottle = { milliseconds in
            let seconds = PartitionLag.seconds(milliseconds)
            Notice.print(
                "a quota slows this client down: the next request waits \(seconds) seconds")
        }
        return client
    }

    /// Says which cluster the command is about to destroy something in, and what has chosen it.
    package func announceCluster() throws(Failure) {
        let choice: ClusterChoice = try choice()
        guard overridden == nil else {
            throw Failure(
                "the command line names two clusters, and nothing is deleted in doubt",
                advice: "Leave one of them out.", exitCode: ExitStatus.usage)
        }
        Notice.print("the cluster is \(choice.brokers) (\(choice.source))")
    }

    /// Announces the cluster if one of these settings can delete records.
    package func announceCluster(ifChanging settings: [String]) throws(Failure) {
        if settings.contains(where: RecordLoss.depends) { try announceCluster() }
    }

    /// A client that writes records.
    ///
    /// It waits out a quota's delay of up to 30 seconds whatever `--timeout` says, because giving up would leave the
    /// input half written.
    func producingClient() throws -> KafkaClient {
        let client = try client(movesRecords: true)
        client.maxQuotaWaitMs = max(client.maxQuotaWaitMs, 30_000)
        return client
    }

    /// The brokers to connect to first, as a list.
    package func brokers(_ properties: ClientProperties) -> String {
        bootstrap ?? properties["bootstrap.servers"] ?? Environment.value(of: "STROM_BOOTSTRAP")
            ?? "localhost:9092"
    }

    /// The client id, the software name and the login that the command sends to brokers.
    package func identity(_ properties: ClientProperties, movesRecords: Bool = false) throws
        -> ClientIdentity
    {
        try properties.clientIdentity(
            defaultID: "strom-cli", at: brokers(properties), movesRecords: movesRecords)
    }

    /// The properties of Kafka's clients that were given, also by a profile.
    package func properties() throws(Failure) -> ClientProperties { try choice().properties }

    /// Refuses a timeout that the protocol cannot carry.
    package func validate() throws { try timeout.checkAsTimeout() }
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
