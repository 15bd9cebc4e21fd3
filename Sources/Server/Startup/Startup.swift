package import Configuration
import KafkaClient
import Kerberos
package import Syscalls
package import Telemetry

/// The settings that a broker starts with, from flags, environment and file.
package struct Startup {
    package private(set) var configuration: BrokerConfiguration
    package let logs: Logs
    /// Sentences about values that have no effect, or not the one that was perhaps wanted.
    let warnings: [String]
    /// Messages about values that a source with higher precedence has overridden.
    let notes: [String]
    /// Whether the broker refuses to start with an empty data directory.
    let requiresData: Bool
    /// Whether `--join` or `strom.join` is given.
    let isJoining: Bool
    /// Whether `--testing` is given.
    let isTesting: Bool
    /// Whether the cluster that the node joins has chosen the node's id.
    let hasChosenNode: Bool
    /// The id of a cluster that this node forms; nil for a random one.
    let newClusterID: String?
    /// Whether this node forms the quorum if there is none yet.
    let formsQuorum: Bool
    /// `strom.published.port`.
    let publishedPort: Int
    /// Ports on which the first listener takes connections too, if they are free.
    let sparePorts: [UInt16]
    /// Whether the admin listener takes a free port if its own is in use.
    let mayMoveAdminPort: Bool
    let given: GivenSettings
    let host: any NodeHost
    let metadataLocation: MetadataLocation
    private let place: QuorumDiscovery
    /// Whether the data directory has no identity yet.
    private let isNew: Bool
    /// How many times ``findCluster()`` has received no answer.
    private var unansweredRounds = 0
    /// ``findCluster()`` logs that it gets no answer once in this many rounds.
    private static let roundsPerNotice = 50

    package init(_ sources: SettingSources, on host: any NodeHost = PosixHost()) throws(Failure) {
        self.host = host
        var given = try sources.given()
        try Self.adoptCredentials(&given)
        if let path = GivenSettings.javaProperty(
            "java.security.krb5.conf", in: sources.environment["KAFKA_OPTS"] ?? "")
        {
            KerberosLibrary.configure(from: path)
        }
        let join = sources.join.isEmpty ? try Self.joinAddresses(in: given) : sources.join
        isJoining = !join.isEmpty
        isTesting = sources.isTesting
        let namesNode: Bool = given.namesNode
        hasChosenNode = !namesNode && !join.isEmpty
        let directory = Self.dataDirectory(of: given)
        metadataLocation = Self.metadataLocation(of: given, on: host)
        isNew = metadataLocation.first.properties == nil
        if isNew { FirstStart.adopt(&given, from: directory, on: host) }
        let wait = JoinWait(
            limitMs: Int64(Self.value(JoinWait.setting, given)) ?? 0,
            log: { [given] in Self.logs(given, on: host).log("broker") })
        try NodeIdentity.complete(&given, from: metadataLocation, joining: join, wait)
        var configuration: BrokerConfiguration
        let unused: [SettingError]
        do {
            configuration = try BrokerConfiguration(
                BrokerLayers(given: given.values), clusterID: given.clusterID)
            try Self.checkDirectories(configuration)
            configuration.diskless.storeProblem = Self.problem(with: configuration.tier)
            try configuration.checkDiskless(namesNode: namesNode)
            unused = try SecurityReview(configuration).check(given.values)
        } catch {
            throw Failure(error, in: given)
        }
        if isTesting {
            configuration.logs.quickCheckIntervalMs = TestingMode.quickCheckIntervalMs(
                beside: given)
        }
        logs = Self.logs(given, on: host)
        requiresData = Self.value("strom.require.data", given).lowercased() == "true"
        publishedPort = Int(Self.value("strom.published.port", given)) ?? 0
        // A client in the container is told the same port as one on the host.
        sparePorts = given.sparePorts + (publishedPort > 0 ? [UInt16(publishedPort)] : [])
        mayMoveAdminPort = sources.http == .auto && given.hasHttpFlag
        notes = given.notes
        warnings =
            given.warnings + unused.map(given.explained)
            + Self.surprises(sources, given, configuration)
        self.given = given

        newClusterID = NodeIdentity.clusterID(of: configuration.quorum)
        place = QuorumDiscovery(configuration)
        configuration.quorum.bootstrapServers = place.others
        formsQuorum = place.isFirst
        if isNew { try Self.checkControllers(of: configuration) }
        self.configuration = configuration
    }

    /// Makes a new node ask once for the id of its cluster.
    ///
    /// A node that may form a cluster continues without an answer, because the other nodes may be new too. Any other node
    /// needs a controller anyway, so it waits.
    ///
    /// - Returns: whether the data directories may be opened; if not, the caller tries again in a moment.
    package mutating func findCluster() -> Bool {
        guard isNew, configuration.clusterID == nil else { return true }
        let addresses = place.informants(configuration)
        for address in addresses {
            let id = QuorumDiscovery.clusterID(at: address, configuration.quorumAccess, host)
            configuration.clusterID = id ?? configuration.clusterID
            // A node that answers with the default id for a new cluster may be new too and have guessed it, so the others are asked.
            if id != nil, id != newClusterID { return true }
        }
        let mayFound = place.isServer || configuration.quorum.voters[configuration.nodeID] != nil
        if configuration.clusterID != nil || addresses.isEmpty || mayFound { return true }
        if unansweredRounds.isMultiple(of: Self.roundsPerNotice) {
            let reasons = addresses.map { host.obstacle(at: $0, configuration.quorumAccess) }
            logs.log("broker").info(
                "waiting for a controller, to learn the cluster's id",
                [
                    "controllers": addresses.map(\.description).joined(separator: ","),
                    "reason": reasons.joined(separator: "; "),
                ])
        }
        unansweredRounds += 1
        return false
    }

    /// Prefixes a message with the source (flag, environment or file) in which the setting was given.
    func explained(_ sentence: String, about setting: String) -> String {
        given.explained(.conflict([setting], sentence))
    }

    /// The level of the logs that flags, environment and file say now.
    package static func logLevel(_ sources: SettingSources) throws(Failure) -> String {
        let given = try sources.given()
        let level = value("strom.log.level", given)
        do {
            try BrokerSettings.row("strom.log.level")?.check(level)
        } catch {
            throw Failure(given.explained(error))
        }
        return level
    }

    /// The data directory that the settings name.
    package static func dataDirectory(_ sources: SettingSources) throws(Failure) -> String {
        dataDirectory(of: try sources.given())
    }

    /// All data directories that the settings name; that with the metadata log may be there twice.
    package static func dataDirectories(_ sources: SettingSources) throws(Failure) -> [String] {
        let given = try sources.given()
        return [dataDirectory(of: given)] + logDirectories(of: given)
    }

    static func metadataLocation(of given: GivenSettings, on host: any NodeHost) -> MetadataLocation
    {
        MetadataLocation([dataDirectory(of: given)] + logDirectories(of: given), on: host)
    }

    private static func logs(_ given: GivenSettings, on host: any NodeHost) -> Logs {
        host.logs(
            level: value("strom.log.level", given),
            format: LogFormat(rawValue: value("strom.log.format", given).lowercased()) ?? .text)
    }

    private static func logDirectories(of given: GivenSettings) -> [String] {
        listItems(value(given.values["log.dirs"] == nil ? "log.dir" : "log.dirs", given))
    }

    /// The directory with the metadata log.
    private static func dataDirectory(of given: GivenSettings) -> String {
        let metadata = value("metadata.log.dir", given)
        guard metadata.isEmpty else { return metadata }
        return logDirectories(of: given).first ?? ""
    }

    private static func value(_ key: String, _ given: GivenSettings) -> String {
        given.values[key] ?? BrokerSettings.row(key)?.fallback ?? ""
    }

    private static func joinAddresses(in given: GivenSettings) throws(Failure) -> [BootstrapAddress]
    {
        let name = "strom.join"
        return try listItems(value(name, given)).map { item throws(Failure) in
            guard let address = BootstrapAddress(item), !address.host.contains("/") else {
                throw Failure(
                    given.explained(.badValue(name, value: item, allowed: "a list of HOST:PORT")))
            }
            return address
        }
    }

    /// Takes the logins of the JAAS file that the settings name.
    static func adoptCredentials(_ given: inout GivenSettings) throws(Failure) {
        guard let file = given.jaasFile else { return }
        let text: String
        do {
            text = try SettingSources.contents(of: file)
        } catch {
            throw Failure(given.explained(.conflict(["strom.sasl.jaas.file"], error.sentence)))
        }
        do throws(SettingError) {
            try given.adopt(jaasFile: text, named: file)
        } catch {
            throw Failure(given.explained(error))
        }
    }
}

extension Failure {
    /// Why a setting is refused, beginning with the place where it was given.
    init(_ error: SettingError, in given: GivenSettings) {
        self.init(
            given.explained(error),
            advice: error.advice ?? "docs/reference/configuration.md describes every setting.")
    }
}

// MARK: - Checks

extension Startup {
    /// Refuses a data directory that is named twice.
    private static func checkDirectories(
        _ configuration: BrokerConfiguration
    ) throws(SettingError) {
        var paths: Set<String> = []
        for name in configuration.dataDirectories
        where !paths.insert(FileSystem.absolutePath(name)).inserted {
            throw .conflict(["log.dirs", "log.dir"], "log.dirs has the directory \(name) twice")
        }
    }

    /// Refuses a new broker that cannot find a controller.
    private static func checkControllers(of configuration: BrokerConfiguration) throws(Failure) {
        let isAlone = !configuration.quorum.hasOthers(than: configuration.nodeID)
        guard isAlone, !configuration.roles.isController else { return }
        throw Failure(
            "process.roles is broker, and no setting names the controllers",
            advice: "Set controller.quorum.bootstrap.servers, or use --join HOST:PORT.")
    }

    private static func surprises(
        _ sources: SettingSources, _ given: GivenSettings, _ configuration: BrokerConfiguration
    ) -> [String] {
        var surprises: [String] = []
        let batch = "message.max.bytes"
        let request = "socket.request.max.bytes"
        let maxBytes = Int(value(batch, given)) ?? 0
        if maxBytes > configuration.requests.maxBytes {
            surprises.append(
                "\(batch)=\(maxBytes) is larger than \(request)=\(configuration.requests.maxBytes): "
                    + "clients that send a larger request are disconnected")
        }
        if let file = sources.configFile, !given.namesListeners {
            surprises.append(
                "\(file) does not set listeners: only this machine can connect. "
                    + "listeners=PLAINTEXT://:9092 lets other machines connect")
        }
        let remote = "remote.log.storage.system.enable"
        if configuration.tier == nil, value(remote, given).lowercased() == "true" {
            surprises.append("\(remote) has no effect, because strom.tier names no object store")
        }
        for name in NodeMode.settings where !value(name, given).isEmpty {
            surprises.append("\(name) has no effect here: `strom cluster` sets it for all brokers")
        }
        if !configuration.transactions.allowsTwoPhaseCommit {
            surprises.append(
                "transaction.two.phase.commit.enable=false: this broker prepares no transactions, so Flink's "
                    + "exactly-once sink fails. Transactions that are prepared can still commit")
        }
        if let warning = configuration.kerberosWarning { surprises.append(warning) }
        return surprises
            + ReadablePasswords.warnings(settingsFile: sources.configFile, jaasFile: given.jaasFile)
    }
}
