import AdminCommands
import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
import KafkaProtocol
import LogEngine
import ObjectStorage
import Security
import Server
import Syscalls
import Telemetry

/// Changes the metadata in the data directory of a broker that is not running, for example to add the first user.
///
/// The broker is started inside the command without listeners, commits one change, and stops. This works only if the
/// node is the quorum's sole voter.
struct StoppedBroker {
    let startup: Startup
    /// The failure for a node that cannot change the metadata without the other voters.
    private let notAlone: Failure

    /// Reads the settings with which the broker is started.
    ///
    /// `advice` is shown if the settings or the data directory turn out to belong to a cluster with other voters.
    init(_ options: ServeOptions, advice: String) throws(Failure) {
        startup = try Startup(options.sources)
        let configuration = startup.configuration
        notAlone = Failure(
            "one broker cannot change the metadata of a cluster alone", advice: advice)
        guard !configuration.quorum.hasOthers(than: configuration.nodeID) else {
            throw notAlone
        }
        guard !configuration.diskless.isMetadataInTier else {
            throw Failure(
                "this command changes the metadata on the disk, which every start replaces because strom.metadata.in.tier is true",
                advice:
                    "A node with this setting needs no restore. For its first user, set strom.add.scram."
            )
        }
    }

    /// Adds a user.
    func add(_ name: String, _ password: String, _ options: PasswordOptions) throws {
        let alterations = options.mechanisms.compactMap { mechanism in
            mechanism.scram.map { scram in
                let salt = RandomBytes.bytes(24)
                let salted = scram.function.key(
                    of: Array(password.utf8), salt: salt, iterations: options.iterations)
                return CredentialAlteration(
                    name, mechanism: scram.number,
                    .set(saltedPassword: salted, salt: salt, iterations: options.iterations))
            }
        }
        try run(failure: "was not changed") { broker throws(ClusterError) in
            guard !broker.image.users.contains(where: { ExactName($0) == ExactName(name) }) else {
                throw .invalidRequest("user \(name) already exists")
            }
            let decision = try broker.controller.alterCredentials(alterations, now: .now())
            if let error = decision.value.compactMap(\.error).first { throw error }
            return decision.offset
        }
    }

    /// Starts the broker, runs `change`, and stops once the metadata offset that `change` returns is durable.
    ///
    /// `failure` says in which state an error leaves the data directory. With `isDiskless`, new topics are diskless if the
    /// store allows that, and `change` must upload what it appends to them.
    func run(
        with store: (any ObjectStore)? = nil, isDiskless: Bool = false, failure: String,
        _ change: (LocalBroker) throws(ClusterError) -> Offset
    ) throws {
        let directories = try DataDirectories(startup, startup.logs.log("broker"))
        try directories.requireAll()
        let directory = directories.first
        try MetadataTakeover.checkHasNoArchive(startup, directories, nil)
        try directories.begin()
        var environment = directories.environment(endpoints: endpoints)
        environment.services = Services.all(store: store)
        var configuration: BrokerConfiguration = startup.configuration
        configuration.diskless.isDefault = isDiskless && configuration.diskless.storeProblem == nil
        do throws(ClusterError) {
            let broker = try LocalBroker.start(
                environment, configuration: configuration,
                random: SystemRandomNumberGenerator(),
                now: .now(), threads: false)
            let result = Result { () throws(ClusterError) in try change(broker) }
            while broker.syncs.runRound() {}
            let isClean = broker.stop()
            let offset = try result.get()
            guard broker.image.offset >= offset else {
                throw broker.failure ?? .storage("the metadata log cannot be made durable")
            }
            if isClean { try? directories.markClean(brokerEpoch: broker.epoch) }
        } catch {
            if case .notController = error { throw notAlone }
            throw Failure("the data directory \(directory.path) \(failure): \(error.message)")
        }
    }

    /// The configured listeners, which the broker registers although it does not open them.
    private var endpoints: [Endpoint] {
        startup.configuration.listeners.map { listener in
            Endpoint(
                name: listener.name, host: "", port: listener.port,
                securityProtocol: listener.security.number)
        }
    }
}
