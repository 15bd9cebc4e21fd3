import ClusterBroker
import ClusterMetadata
import Configuration
import HttpListener
import KafkaGateway
import KafkaProtocol
import OAuth
import Security
import Syscalls
import Telemetry

/// Authenticates the requests to the services and the metrics at one address of the admin listener.
///
/// It runs on the socket's thread, which must not block. So it answers from an ``AuthenticationCache``, and passes slow checks to
/// the thread for logins. A change of the settings replaces the rules and empties the cache.
final class HttpAuthenticator: Sendable {
    /// The rules for one state of the settings, and the logins that succeeded under them.
    private struct Policy {
        /// The offset of the newest metadata image that is known to have these settings.
        var offset: Offset?
        let layers: BrokerLayers
        let rules: AuthenticationRules
        let cache = AuthenticationCache()
    }

    /// Whether TLS asks clients for a certificate; that is decided at the start.
    let asksForCertificate: Bool
    private let address: ListenerEndpoint
    private let logins: KafkaAuthenticator
    private let permissions: HttpAuthorizer
    private let browsers: BrowserRules
    private let warnings: ClientWarnings
    private let current: Lock<Policy?> = Lock(nil)

    private var broker: LocalBroker { logins.broker }
    /// The rules of the moment.
    var rules: AuthenticationRules { policy(in: broker.image).rules }

    init(at address: ListenerEndpoint, _ logins: KafkaAuthenticator, _ permissions: HttpAuthorizer)
    {
        let broker = logins.broker
        let settings = broker.core.settings.configuration(in: broker.image)
        asksForCertificate = AuthenticationRules(
            settings, at: address, hasCertificates: address.security.usesTLS
        ).methods.contains { $0.needsCertificate }
        self.address = address
        self.logins = logins
        self.permissions = permissions
        browsers = BrowserRules(broker.configuration)
        warnings = ClientWarnings(logins.log)
    }

    /// Logs at the start which logins the address cannot accept, or that it is open to all.
    func warn(as bound: SocketAddress, _ log: Log) {
        warn(of: rules, at: "\(bound)", log)
    }

    private func warn(of rules: AuthenticationRules, at bound: String, _ log: Log) {
        for sentence in rules.warnings(broker.configuration.admin, at: address) {
            log.warning(sentence, ["address": bound])
        }
    }

    /// Decides on a request by its headers, before the body is read.
    func admit(_ request: RouteRequest, from client: HttpPeer, to route: HttpRoute)
        -> Admission
    {
        let isMetrics: Bool = route.service == .metrics
        if isMetrics, !rules.isRequired {
            // Scrapers call a broker by any name, but only a browser on this machine needs one for loopback.
            return (address.isLoopback ? browsers.refusal(ofHostIn: request) : nil)
                ?? .granted(.anonymous, .all)
        }
        // Until the broker serves, its metadata may lack users, ACLs and settings.
        guard broker.isServing else {
            return .refused(status: 503, reason: "the broker is joining or leaving its cluster")
        }
        guard route.login != .checkedByRoute else { return .granted(.anonymous, .none) }
        let image = broker.image
        let policy = policy(in: image)
        let rules = policy.rules
        let isTrade = route.login == .tradedForToken
        if let refusal = browsers.refusal(
            of: request, requiresAuthentication: rules.isRequired, takesForm: isTrade)
            ?? browsers.refusal(ofChange: request, in: route.service)
        {
            return refusal
        }
        guard !rules.isShut else {
            let reasons = ["nobody can log in at this address"] + rules.obstacles.prefix(1)
            return .refused(status: 403, reason: reasons.joined(separator: ": "))
        }
        if isTrade { return .afterBody { [self] in trade($0, from: client, by: rules, route) } }
        let name = "\(route.service.rawValue) \(request.method.prefix(16))"
        let grant: @Sendable (AuthenticationCache.Login) -> Admission = { [self] login in
            guard !logins.hasEnded(login) else { return Self.unknown }
            let principal = login.principal
            let user = UserPasswords(of: principal, by: rules, in: image)
            var granted = permissions.permissions(of: principal, at: client.address, request: name)
            {
                [self] in
                let image = broker.image
                return user.hold(by: self.policy(in: image).rules, in: image)
                    && !logins.hasEnded(login)
            }
            guard !isMetrics || granted.allowsOnCluster(.describeConfigs) else {
                return .refused(
                    status: 403, reason: "the metrics need DESCRIBE_CONFIGS on the cluster")
            }
            granted.end = login.providerEnd
            return .granted(principal, granted)
        }
        let header = rules.isRequired ? authorization(of: request, route) : ""
        guard !header.isEmpty || !client.certificates.isEmpty && !rules.methods.isEmpty else {
            return rules.isRequired
                ? Self.unknown : grant(AuthenticationCache.Login(principal: .anonymous))
        }
        let key = policy.cache.key(header, client.certificates, at: client.address)
        let isRenewal = policy.cache.beginRenewal(of: key, now: .now())
        if !isRenewal, let login = known(key, to: policy) { return grant(login) }
        return .pending { [self] in
            // An earlier request with the same credentials may have been checked while this one waited.
            let earlier = isRenewal ? nil : known(key, to: policy)
            let login = earlier ?? check(header, client, as: key, for: policy)
            return login.map(grant) ?? Self.unknown
        }
    }

    /// Returns a request's credentials: its `Authorization` header, or else the console's cookie, which the catalog and the metrics do not accept.
    private func authorization(of request: RouteRequest, _ route: HttpRoute) -> String {
        if let header = request.header("authorization") { return header }
        guard route.service != .catalog, route.service != .metrics else { return "" }
        let cookie: SessionCookie = SessionCookie(of: request, in: broker.image.clusterID)
        return cookie.token.map { "Bearer \($0)" } ?? ""
    }

    /// Exchanges OAuth client credentials, sent in the form or by HTTP Basic, for a token.
    ///
    /// A token cannot be exchanged for a new one, so a stolen token expires. The console gets the same token back, for its cookie.
    private func trade(
        _ request: RouteRequest, from client: HttpPeer, by rules: AuthenticationRules,
        _ route: HttpRoute
    )
        -> Admission
    {
        guard rules.methods.contains(where: { $0.sasl != nil }) else {
            return .granted(.anonymous, .none)
        }
        let header = request.header("authorization") ?? ""
        if route.service == .api, header.lowercased().hasPrefix("bearer ") {
            return .pending { [self] in
                guard let login = check(header, client, by: rules), !logins.hasEnded(login) else {
                    return Self.unknown
                }
                let groups = ConsoleGroups(SettingValues(broker.configuration.layers))
                guard login.providerEnd == nil || groups.admit(login.principal) else {
                    return .refused(status: 403, reason: ConsoleGroups.refusal)
                }
                return .traded(
                    token: String(header.split(separator: " ").last ?? ""),
                    seconds: min(login.remainingMs / 1000, SessionToken.seconds))
            }
        }
        var given = BasicCredentials(header: header)
        if let user = request.formField("client_id"),
            let secret = request.formField("client_secret")
        {
            given = BasicCredentials(user: user, password: secret)
        }
        guard let given else { return Self.unknown }
        return .pending { [self] in
            guard let login = check(given.header, client, by: rules) else { return Self.unknown }
            let token = SessionToken(of: given.user, in: broker.image.clusterID, at: .now())
            let key =
                login.scram.map { token.key($0.credential) } ?? token.key(password: given.password)
            return .traded(token: token.text(signedWith: key), seconds: SessionToken.seconds)
        }
    }

    private static let unknown = Admission.refused(
        status: 401, reason: "the credentials are missing or wrong")

    private func known(_ key: [UInt8], to policy: Policy) -> AuthenticationCache.Login? {
        policy.cache.login(key, now: .now()) { broker.image.credential(of: $0, $1) }
    }

    private func check(
        _ header: String, _ client: HttpPeer, as key: [UInt8], for policy: Policy
    ) -> AuthenticationCache.Login? {
        guard let login = check(header, client, by: policy.rules) else { return nil }
        policy.cache.keep(login, as: key, now: .now())
        return login
    }

    private func check(_ header: String, _ client: HttpPeer, by rules: AuthenticationRules)
        -> AuthenticationCache
        .Login?
    {
        do {
            return try logins.check(header, client.certificates, by: rules.methods)
        } catch {
            warnings.warn(
                about: "\(client.address)", now: .now(), "a client could not log in",
                ["peer": "\(client.address)", "listener": address.name, "reason": error.reason])
            return nil
        }
    }

    /// Returns the policy for a metadata image; changed settings empty the login cache, since PLAIN passwords are settings.
    private func policy(in image: MetadataImage) -> Policy {
        let known = current.withLock { $0 }
        if let known, known.offset == image.offset { return known }
        let layers = image.layers(ofBroker: broker.nodeID, given: broker.configuration.layers.given)
        var next: Policy
        if let known, known.layers == layers {
            next = known
        } else {
            let settings = broker.core.settings.configuration(in: image)
            let rules = AuthenticationRules(
                settings, at: address, hasCertificates: asksForCertificate)
            next = Policy(layers: layers, rules: rules)
            if let old = known?.rules,
                old.obstacles != rules.obstacles || old.isRequired != rules.isRequired
            {
                warn(of: rules, at: "\(address.host):\(address.port)", logins.log)
            }
        }
        next.offset = image.offset
        current.withLock { [next] in $0 = next }
        return next
    }
}
