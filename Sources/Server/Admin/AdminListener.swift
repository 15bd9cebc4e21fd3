import ClusterBroker
import ClusterMetadata
import Configuration
import GatewayNetwork
import HttpApi
import HttpListener
import KafkaGateway
import Scheduling
import Syscalls
import TLS
import Telemetry

/// The addresses of `strom.admin.listener`, with metrics, health and the services of `strom.admin.services`.
struct AdminListener {
    /// An address that is bound, and does not answer yet.
    struct Address {
        let endpoint: ListenerEndpoint
        let listener: BoundListener
    }

    private let settings: AdminConfiguration
    private let capacity: HttpCapacity
    private let api: ApiRouter?
    private let signOn: SingleSignOn?
    private let sampler: HistorySampler
    /// One for each address of the settings.
    private var servers: [AdminServer] = []

    /// Where the first address can be connected to.
    var address: SocketAddress { servers[0].address }

    /// Binds the addresses, and loads the HTTP library and the certificates.
    static func bind(_ startup: Startup, _ log: Log) throws(Failure) -> [Address] {
        let endpoints = startup.configuration.admin.listeners
        guard let first = endpoints.first else { return [] }
        do {
            try HttpServer.load()
        } catch {
            throw Failure(
                "HTTP cannot be served: \(error.reason)",
                advice:
                    "Metrics, the registry, the console and the APIs need it. Without --http and strom.admin.listener the broker starts."
            )
        }
        if let refusal = refusals(startup.configuration, startup.given).first { throw refusal }
        let tls = try startup.certificates(
            of: endpoints.first(where: \.security.usesTLS) ?? first, log)
        return try endpoints.map { endpoint throws(Failure) in
            let listener = try bind(endpoint, startup, tls: endpoint.security.usesTLS ? tls : nil)
            return Address(endpoint: endpoint, listener: listener)
        }
    }

    /// Returns a failure for each setting of TLS that the listener cannot keep to.
    ///
    /// It authenticates clients as the Kafka listeners do, and GnuTLS takes no list of cipher suites.
    static func refusals(_ configuration: BrokerConfiguration, _ given: GivenSettings) -> [Failure]
    {
        guard !configuration.admin.listeners.isEmpty else { return [] }
        var keys = ["ssl.client.auth"]
        if configuration.admin.hasServices, configuration.protocols["HTTPS"] == nil {
            keys += [
                "ssl.truststore.location", "ssl.truststore.certificates",
                "ssl.principal.mapping.rules",
            ]
        }
        let found: [Failure] = keys.map { "listener.name.https.\($0)" }.filter(given.names).map {
            Failure(
                given.explained(
                    .conflict(
                        [$0],
                        "the listener for metrics cannot ask clients for certificates of its own")),
                advice:
                    "Its services take the certificates that the listeners for Kafka's clients take."
            )
        }
        guard let secure = configuration.admin.listeners.first(where: \.security.usesTLS),
            let tls = try? configuration.tls(of: secure),
            case let suites = TLSPriorities(tls).unlistedSuites, !suites.isEmpty
        else { return found }
        let problem: String =
            "the admin listener would also accept cipher suites that \(tls.cipherSetting) does not list: "
            + suites.joined(separator: ", ")
        return found + [
            Failure(
                given.explained(.conflict([tls.cipherSetting], problem)),
                advice:
                    "It combines each listed cipher with each listed key exchange and version. Set "
                    + "listener.name.https.ssl.cipher.suites to a list that has all its combinations."
            )
        ]
    }

    private static func bind(
        _ endpoint: ListenerEndpoint, _ startup: Startup, tls: ListenerTLS?
    ) throws(Failure) -> BoundListener {
        do {
            return try BoundListener(endpoint, SocketOptions(startup.configuration), tls: tls)
        } catch {
            guard startup.mayMoveAdminPort, endpoint.port != 0 else {
                throw Failure(error, startup, setting: "strom.admin.listener")
            }
            let free = ListenerEndpoint(
                name: endpoint.name, security: endpoint.security, host: endpoint.host, port: 0)
            return try bind(free, startup, tls: tls)
        }
    }

    /// Begins to answer; nil without addresses.
    init?(
        on addresses: [Address], _ pages: AdminPages, _ access: ApiTransport,
        _ logins: KafkaAuthenticator, _ faults: FaultTable, _ startup: Startup
    ) throws(Failure) {
        guard !addresses.isEmpty else { return nil }
        let settings = startup.configuration.admin
        self.settings = settings
        let warnings = ClientWarnings(logins.log)
        capacity = HttpCapacity(
            logins.broker.memory, openFiles: Machine.raiseOpenFiles(),
            failedLoginDelayMs: startup.configuration.connections.failedLoginDelayMs,
            execution: .threads
        ) { reason in
            warnings.warn(
                about: reason, now: .now(), "the admin listener refuses requests",
                ["reason": reason])
        }
        api = ApiRouter(
            logins.broker.core, access, slots: capacity.apiSlots, version: Version.number,
            log: logins.log, revoke: logins.logOut)
        signOn = api != nil && settings.services.contains(.console) ? SingleSignOn(logins) : nil
        sampler = try starting { () throws(Errno) in try pages.sampleHistory() }
        let routes = (pages.routes + (api?.routes ?? [])).filter {
            settings.services.contains($0.service)
        }.map { startup.isTesting ? faults.applied(to: $0) : $0 }
        let users = AdminAuthenticator(startup)
        var login: RouteTable.Login?
        if !settings.metricsFollowClients { login = { users.principal($0) } }
        let permissions = HttpAuthorizer(logins.broker.configuration.authorization, logins.log) {
            logins.broker.image.acls
        }
        // All addresses with TLS have the same certificate.
        let certificate = addresses.compactMap(\.listener.tls).first.flatMap {
            AdminCertificate($0, at: "HTTPS", logins.broker.alerts, logins.log)
        }
        for address in addresses {
            var table = RouteTable(routes, capacity, login: login)
            var asksForCertificate = false
            if settings.hasServices || settings.metricsFollowClients {
                let authenticator = HttpAuthenticator(at: address.endpoint, logins, permissions)
                authenticator.warn(as: address.listener.address, startup.logs.log("broker"))
                let own = signOn.map { [$0.route(authenticator, at: address.listener.address)] }
                table = RouteTable(
                    routes + (own ?? []), capacity, login: login,
                    authenticator: authenticator.admit)
                asksForCertificate = authenticator.asksForCertificate
            }
            // The settings were checked when the certificates were read.
            let identity = (try? startup.configuration.tls(of: address.endpoint)).flatMap {
                certificate?.identity(TLSPriorities($0), asksForCertificate: asksForCertificate)
            }
            servers.append(try Self.server(on: address, table, as: identity))
        }
        guard settings.services.contains(.registry) else { return }
        logins.broker.core.registryEndpoints = zip(settings.listeners, servers).map {
            ListenerEndpoint(
                name: $0.name, security: $0.security, host: $0.host, port: $1.address.port)
        }
    }

    private static func server(
        on address: Address, _ routes: RouteTable, as identity: HttpIdentity?
    ) throws(Failure) -> AdminServer {
        do throws(HttpServer.Failure) {
            if address.endpoint.security.usesTLS, identity == nil {
                throw HttpServer.Failure(reason: "its key cannot be given to GnuTLS")
            }
            return try AdminServer(on: address.listener, as: identity, routes: routes)
        } catch {
            throw Failure(
                "HTTP cannot be served at \(address.listener.address): \(error.reason)")
        }
    }

    /// Logs the URLs of the services, and any addresses that the `strom ready` line omits.
    func announce(_ log: Log) {
        guard settings.hasServices || servers.count > 1 else { return }
        let services = settings.services.map(\.rawValue).joined(separator: ",")
        for (endpoint, server) in zip(settings.listeners, servers) {
            let url = "\(endpoint.name.lowercased())://\(server.address)"
            log.info("serving HTTP", ["url": url, "services": services])
            guard api != nil, settings.services.contains(.console) else { continue }
            log.info("serving the console", ["url": "\(url)/console/"])
        }
    }

    /// Answers the waiting requests with 503, and then stops serving.
    func stop() {
        api?.stop()
        signOn?.stop()
        for server in servers { server.stop() }
        sampler.stop()
        capacity.stop()
    }
}
