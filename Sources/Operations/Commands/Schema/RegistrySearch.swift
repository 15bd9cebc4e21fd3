import Configuration
import Encoding
import KafkaClient
import SchemaClient
import Syscalls
import UserInput

/// Finds the schema registry that a command uses.
///
/// It takes the registry that a flag, the properties or the environment name, or else the one that the brokers serve,
/// or else `localhost:8081`. A profile's login for a registry is sent only to that profile's registry.
struct RegistrySearch {
    private let options: ClientOptions
    private let choice: ClusterChoice
    /// Whether the command fails without brokers anyway.
    private let needsBrokers: Bool

    /// Whether the command wants the HTTP API, which only a broker serves beside its registry.
    private let needsApi: Bool

    /// Where Confluent's registry listens unless it is told otherwise.
    private static let usual = BootstrapAddress(host: "localhost", port: 8081)
    /// The timeout for a server that the command can do without, so that the search soon tries the next one.
    private static let probeTimeoutMs: Int64 = 5000

    init(_ options: ClientOptions, needsBrokers: Bool, needsApi: Bool = false) throws(Failure) {
        self.needsApi = needsApi
        self.options = options
        self.needsBrokers = needsBrokers
        choice = try options.choice()
    }

    private var timeoutMs: Int { Int(options.timeout.milliseconds) }

    /// Finds the registry and returns a connection to it; `flag` is the value of --registry.
    func connection(named flag: String?) throws -> RegistryConnection {
        if let addresses = try addresses(named: flag) {
            // A profile's registry properties, such as its login, are not used for any other registry.
            let profiles = try choice.profile?.properties.registryAddresses() ?? []
            let isOfProfile = addresses.allSatisfy { address in
                profiles.contains { $0.url == address.url }
            }
            // Advice must then not send the user to the profile.
            if !isOfProfile { SuggestedCommands.change { $0.profile = nil } }
            let properties = isOfProfile ? choice.properties : choice.own
            return try properties.registry(at: addresses, timeoutMs: timeoutMs)
        }
        // Scripts rely on the default address. A profile or `schema --bootstrap` means a particular cluster instead.
        let mayTakeUsual =
            !needsApi && choice.profile == nil && (needsBrokers || options.bootstrap == nil)
        var served: ServedRegistry?
        if needsBrokers || !mayTakeUsual {
            served = try options.client().servedRegistry()
        } else {
            served = try? options.client(maxTimeoutMs: Self.probeTimeoutMs).servedRegistry()
        }
        if let urls = served?.urls, !needsApi, !choice.namesBrokers,
            !urls.contains("http://\(Self.usual)"), KafkaClient.isListening(at: Self.usual)
        {
            Notice.print(
                "no cluster is named, so the registry at \(Self.usual) is used; "
                    + "with --bootstrap it is that of the broker")
            served = nil
        }
        if let served, let found = try connection(to: served) { return found }
        guard !needsApi || served != nil else {
            throw Failure(
                "the brokers serve no HTTP API with a schema registry",
                advice:
                    "Start them with --http auto, or name the API's address with --registry URL.")
        }
        guard mayTakeUsual else { throw Self.missing(served) }
        return try choice.own.registry(
            at: try RegistryAddress.list("\(Self.usual)", of: "the default"), timeoutMs: timeoutMs)
    }

    private func addresses(named flag: String?) throws -> [RegistryAddress]? {
        if let flag { return try suggested(flag, of: "--registry") }
        if let own = try choice.own.registryAddresses() { return own }
        if choice.flags.profile == nil, let text = choice.variables["STROM_REGISTRY"], !text.isEmpty
        {
            return try suggested(text, of: "STROM_REGISTRY")
        }
        return try choice.properties.registryAddresses()
    }

    /// Parses registry URLs from the flag or the environment, and adds them as --registry to suggested commands.
    private func suggested(_ text: String, of source: String) throws -> [RegistryAddress] {
        let addresses = try RegistryAddress.list(text, of: source)
        let word =
            addresses.contains(where: \.hasLogin)
            ? SuggestedCommands.variable("STROM_REGISTRY") : text.shellWord
        SuggestedCommands.change { $0.registryOption = " --registry \(word)" }
        return addresses
    }

    /// The first of the broker's addresses at which the registry of that cluster answers.
    ///
    /// Behind a forwarded port or a container's, the same address can be that of another cluster.
    private func connection(to served: ServedRegistry) throws -> RegistryConnection? {
        let properties = choice.properties
        let hasTLS = try properties.read { try $0.security() }.tls != nil
        for url in served.urls {
            guard let place = ResourceAddress(url), let address = RegistryAddress.list(url)?.first
            else { continue }
            let isLocal = ResourceAddress.isLoopback(place.host)
            guard !isLocal || ResourceAddress.isLoopback(served.brokerHost) else { continue }
            // HTTP sends the password itself, and without TLS anybody could have named this address.
            let connection = {
                try properties.registry(
                    at: [address], inheritsCredentials: isLocal || hasTLS && address.usesTLS,
                    timeoutMs: timeoutMs)
            }
            let anonymous = try properties.anonymousRegistry(
                at: address, timeoutMs: min(timeoutMs, Int(Self.probeTimeoutMs)))
            do throws(RegistryError) {
                guard try RegistryClient(anonymous).clusterID() == served.clusterID else {
                    continue
                }
            } catch {
                switch error {
                case .unreachable, .malformed, .refused(_, 404, _, _): continue
                default: break
                }
                // This registry reveals its cluster only after a login. Other errors will recur with the first real
                // request.
                let loggedIn = try connection()
                let id = try? RegistryClient(loggedIn).clusterID()
                guard id == nil || id == served.clusterID else { continue }
                return loggedIn
            }
            return try connection()
        }
        return nil
    }

    private static func missing(_ served: ServedRegistry?) -> Failure {
        let advice = "Name a registry with --registry URL, or in the profile."
        guard let served else {
            return Failure(
                "the brokers serve no schema registry",
                advice: "\(advice) Strom serves one with --http auto, or with strom.admin.services."
            )
        }
        return Failure(
            "the cluster's registry at \(served.urls.joined(separator: ", ")) cannot be reached from here",
            advice: advice)
    }
}
