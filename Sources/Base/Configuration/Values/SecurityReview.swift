import Encoding
import Security

/// Finds the settings of security that have no effect on a node.
///
/// An ineffective setting that should restrict access, encrypt traffic or keep records is an error. Any other is only a warning,
/// because nodes with different listeners often share their settings.
package struct SecurityReview {
    /// What a listener must have for a setting to count.
    private enum Need {
        case tls
        case login
        /// TLS or a login.
        case principal

        init?(_ key: String) {
            if key.hasPrefix("ssl.") {
                self = .tls
            } else if key == "principal.builder.class" {
                self = .principal
            } else if key.hasPrefix("sasl.") && key != "sasl.server.max.receive.size"
                || key == "connections.max.reauth.ms"
            {
                self = .login
            } else {
                return nil
            }
        }

        func isMet(by security: SecurityProtocol) -> Bool {
            switch self {
            case .tls: security.usesTLS
            case .login: security.requiresAuthentication
            case .principal: security != .plaintext
            }
        }

        var words: String {
            switch self {
            case .tls: "TLS"
            case .login: "SASL"
            case .principal: "TLS or SASL"
            }
        }
    }

    /// Why a setting has no effect.
    private enum Finding {
        /// Nobody gets in because of it.
        case harmless(String)
        /// A protection is lost, if the setting asks for one.
        case lost(String)
    }

    private let configuration: BrokerConfiguration
    private let values: SettingValues
    /// The listeners that this node has or connects to, and their protocols.
    private var listeners: [String: SecurityProtocol] = [:]

    private static let clientAuthentication = "ssl.client.auth"
    private static let handler = "sasl.server.callback.handler.class"
    private static let authorization = [
        "authorizer.class.name", "super.users", "allow.everyone.if.no.acl.found",
    ]
    /// Kafka's files often have these without using them, so they stop a start only where GSSAPI is offered.
    private static let kerberos = ["sasl.kerberos.service.name", kerberosRules]
    private static let kerberosRules: String = "sasl.kerberos.principal.to.local.rules"
    /// The settings that should protect something.
    private static let protections =
        BrokerSettings.security.filter { row in
            !row.summary.hasPrefix("No effect") && !row.name.hasSuffix(".password")
                && !row.name.hasPrefix("sasl.login.") && !kerberos.contains(row.name)
        }.map(\.name) + authorization + [
            "strom.api.read.only", "strom.api.masked.fields", "strom.sso.groups",
            "strom.lake.reader.keys.outlast.token",
        ]

    /// The settings whose defaults can delete records, or lose them with a disk.
    private static let safeguards: [String] = [
        "log.retention.ms", "log.retention.minutes", "log.retention.hours", "log.cleanup.policy",
        "offsets.retention.minutes", "min.insync.replicas", "delete.topic.enable",
        "strom.require.data", "strom.data.marker",
    ]
    /// Names that people give to a broker's retention, and that are near no setting of a broker.
    private static let retentions: [String] =
        ["log.retention", "retention.ms", "retention.hours"]
        + ["days", "day", "d", "hr", "h", "min", "m", "seconds", "secs", "sec", "s", "msec"]
        .map { "log.retention.\($0)" }

    /// Settings that name a Java class which decides who gets in, and the classes whose work Strom does itself.
    private static let classes = [
        "principal.builder.class": ["DefaultKafkaPrincipalBuilder"],
        "ssl.engine.factory.class": ["DefaultSslEngineFactory"],
        "sasl.oauthbearer.jwt.validator.class": ["DefaultJwtValidator", "BrokerJwtValidator"],
        handler: [
            "PlainServerCallbackHandler", "ScramServerCallbackHandler", "SaslServerCallbackHandler",
            "OAuthBearerValidatorCallbackHandler", "OAuthBearerUnsecuredValidatorCallbackHandler",
        ],
    ]
    /// Java classes that limit what clients may do, or supply the cryptography.
    private static let plugins = [
        "create.topic.policy.class.name", "alter.config.policy.class.name",
        "client.quota.callback.class", "security.providers", "ssl.provider",
    ]
    private static let withoutJava: Finding = .lost(
        "Strom cannot load Java classes. Remove the setting to run without them")

    /// The protections of this node: without its rules for Kerberos, `admin/laptop` would be the user `admin`.
    private var guarded: [String] {
        configuration.logins.values.contains { $0.kerberos != nil }
            ? Self.protections + [Self.kerberosRules] : Self.protections
    }

    package init(_ configuration: BrokerConfiguration) {
        self.configuration = configuration
        values = SettingValues(configuration.layers)
        for name in configuration.controllerListenerNames {
            listeners[name] = configuration.protocols[name] ?? .plaintext
        }
        for endpoint in configuration.listeners { listeners[endpoint.name] = endpoint.security }
        for endpoint in configuration.admin.listeners where endpoint.security == .ssl {
            listeners[endpoint.name] = .ssl
        }
    }

    /// Whether a setting is about TLS, logins or permissions, or is meant for one listener.
    package static func concerns(_ name: String) -> Bool {
        name.lowercased().hasPrefix("listener") || Need(name) != nil
    }

    /// Reviews the settings of the configuration.
    ///
    /// - Returns: a warning for each one that has no effect.
    /// - Throws: the first one whose protection would be lost, in the order of the names.
    package func check(_ settings: [String: String]) throws(SettingError) -> [SettingError] {
        var warnings: [SettingError] = []
        for (name, value) in settings.sorted(by: { $0.key < $1.key }) {
            let value = trimmed(value)
            switch finding(name, value) {
            case nil: continue
            case .lost(let reason) where !["", "none", "0"].contains(value.lowercased()):
                throw .conflict([name], "\(name) would have no effect: \(reason)")
            case .harmless(let reason), .lost(let reason):
                warnings.append(.conflict([name], "\(name) has no effect: \(reason)"))
            }
        }
        return warnings
    }

    /// Reviews the dynamic settings of this node.
    package func check(changed settings: [String: String]) throws(SettingError) {
        try checkForAnyNode(settings)
        let known = settings.filter { BrokerSettings.row($0.key) != nil }
        // Such a change is for one node, and its answer has no room for a warning.
        for warning in try check(known)
        where warning.names == [Self.clientAuthentication] { throw warning }
        for (name, value) in known.sorted(by: { $0.key < $1.key }) {
            guard let reason = obstacle(toChanged: name, trimmed(value)) else { continue }
            throw .conflict([name], "\(name) would have no effect\(reason)")
        }
    }

    /// Reviews only the references and unknown names in dynamic settings, which any node can do for another one.
    package func checkForAnyNode(_ settings: [String: String]) throws(SettingError) {
        let referring = settings.filter { ConfigProviders.hasReference($1, in: $0) }
        if let name = referring.keys.min() { throw ConfigProviders.unreplaced(in: name) }
        // The search for misspellings is slow, and other clients wait meanwhile.
        for name in settings.keys.filter({ BrokerSettings.row($0) == nil }).sorted().prefix(1000) {
            _ = try check([name: settings[name] ?? ""])
        }
    }

    /// Why a change does not reach the listeners for which it is meant: the end of a sentence.
    private func obstacle(toChanged key: String, _ value: String) -> String? {
        func own(_ listener: String) -> String? {
            values.own(SettingValues.prefix(of: listener) + key)
        }
        let admin = configuration.protocols["HTTPS"] == nil ? "HTTPS" : nil
        if let admin, key.hasPrefix(SettingValues.prefix(of: admin)) {
            return ": the admin listener changes only with a restart"
        }
        guard guarded.contains(key), let need = Need(key) else { return nil }
        if let admin, listeners[admin] != nil, own(admin) == nil,
            ["ssl.enabled.protocols", "ssl.cipher.suites"].contains(key)
        {
            return " on the admin listener, which has only the settings of the start. "
                + "Change listener.name.LISTENER.\(key) instead"
        }
        let affected = listeners.filter { name, security in
            name != admin && need.isMet(by: security)
                && (key != Self.clientAuthentication || security == .ssl)
        }.keys
        guard let first = affected.min(), affected.allSatisfy({ own($0) ?? value != value }) else {
            return nil
        }
        return ": \(SettingValues.prefix(of: first))\(key) is stronger"
    }

    private func finding(_ name: String, _ value: String) -> Finding? {
        let names = Set(listeners.keys).union(configuration.protocols.keys).sorted()
        if ListenerSettingName.isCandidate(name),
            let parts = ListenerSettingName(name, among: names)
        {
            guard guarded.contains(parts.key) else {
                return switch finding(name, parts, value) {
                case .lost(let reason), .harmless(let reason): .harmless(reason)
                case nil: nil
                }
            }
            return finding(name, parts, value)
        }
        guard let row = BrokerSettings.row(name), row.name == name else {
            return misspelling(name, value)
        }
        return value.isEmpty || value == row.fallback ? nil : finding(ofGeneral: name, value)
    }

    /// Reviews a setting for all listeners.
    private func finding(ofGeneral key: String, _ value: String) -> Finding? {
        if Self.plugins.contains(key) { return Self.withoutJava }
        if Self.authorization.contains(key), configuration.authorization == nil {
            let reason = "authorizer.class.name is not set, so every client may do everything"
            return key == "super.users"
                ? .lost("\(reason). Set that too, or remove \(key)") : .harmless(reason)
        }
        let isOfLogins: Bool = [
            SaslConfiguration.fileKey, BearerConfiguration.groupsClaim,
            BearerConfiguration.groupsSeparator,
        ]
        .contains(key)
        guard let need = isOfLogins ? .login : Need(key) else { return nil }
        if key == Self.clientAuthentication, value.lowercased() != "none",
            !listeners.contains(where: { $0.value == .ssl && $0.key != "HTTPS" })
        {
            let reason = "it counts only for listeners with the protocol SSL, and there is none"
            let isOpen = configuration.listeners.allSatisfy { $0.security == .plaintext }
            return isOpen && configuration.roles.isBroker ? .lost(reason) : .harmless(reason)
        }
        guard listeners.values.contains(where: need.isMet) else {
            return .harmless("no listener of this node uses \(need.words)")
        }
        return finding(ofUsed: key, value, at: Array(listeners.keys), mechanism: nil)
    }

    /// Reviews a setting for one listener.
    private func finding(_ name: String, _ parts: ListenerSettingName, _ value: String) -> Finding?
    {
        guard let need = Need(parts.key) else {
            return .lost("\(parts.key) cannot be set for one listener")
        }
        guard let security = listeners[parts.listener] else { return absence(parts, need) }
        guard need.isMet(by: security) else {
            return .lost(
                "the listener \(parts.listener) has the protocol \(security.rawValue), without "
                    + need.words)
        }
        guard parts.text == name else { return .lost("it is spelled \(parts.text)") }
        if let word = parts.mechanism {
            guard let mechanism = SaslMechanism(rawValue: word.uppercased()) else {
                return .lost("Strom has no mechanism \(word.uppercased())")
            }
            // GSSAPI is Kafka's default, so files have settings for it that nobody uses.
            if mechanism == .gssapi,
                configuration.logins[parts.listener]?.mechanisms.contains(.gssapi) != true
            {
                return .harmless("sasl.enabled.mechanisms does not have GSSAPI")
            }
            guard Self.isRead(parts.key, for: mechanism) else {
                return .lost("\(parts.key) cannot be set for the mechanism \(mechanism.rawValue)")
            }
            if parts.key == "sasl.jaas.config", let module = try? JaasEntry(value).module,
                module != mechanism.loginModule
            {
                return .harmless("\(mechanism.rawValue) needs \(mechanism.loginModule)")
            }
            if parts.key == "sasl.jaas.config", mechanism == .oauthBearer,
                let reason = Self.misspeltOption(in: value)
            {
                return .lost(reason)
            }
            if parts.key == Self.handler, mechanism != .oauthBearer, value.contains("OAuthBearer") {
                return .lost("its class checks tokens, and \(mechanism.rawValue) has passwords")
            }
            guard offers(mechanism, at: parts.listener) else {
                // The module of a JAAS file is for both kinds of SCRAM.
                let isShared = SaslMechanism.allCases.contains {
                    $0.loginModule == mechanism.loginModule && offers($0, at: parts.listener)
                }
                return isShared && parts.key == "sasl.jaas.config"
                    ? nil : .harmless("sasl.enabled.mechanisms does not have \(mechanism.rawValue)")
            }
        }
        return finding(ofUsed: parts.key, value, at: [parts.listener], mechanism: parts.mechanism)
    }

    /// Reviews a setting whose listeners have the protocol that it needs.
    private func finding(
        ofUsed key: String, _ value: String, at names: [String], mechanism: String?
    ) -> Finding? {
        if Self.plugins.contains(key) { return Self.withoutJava }
        if key == "sasl.jaas.config", mechanism == nil {
            return .harmless("it needs the prefix listener.name.LISTENER.MECHANISM.")
        }
        if key.hasPrefix("sasl.oauthbearer."),
            !names.contains(where: { offers(.oauthBearer, at: $0) })
        {
            return .harmless("sasl.enabled.mechanisms does not have OAUTHBEARER")
        }
        if Self.kerberos.contains(key), !names.contains(where: { offers(.gssapi, at: $0) }) {
            return .harmless("sasl.enabled.mechanisms does not have GSSAPI")
        }
        guard let known = Self.classes[key], let last = value.split(separator: ".").last,
            !known.contains(String(last))
        else { return nil }
        return .lost("Strom cannot load the Java class \(value)")
    }

    /// A listener of `listener.security.protocol.map` may be one of other nodes, unless one here lacks the setting.
    ///
    /// A node that is only a controller often has the settings of the brokers' listeners without their map.
    private func absence(_ parts: ListenerSettingName, _ need: Need) -> Finding {
        let reason =
            "this node has no listener \(parts.listener), only "
            + listeners.keys.sorted().joined(separator: ", ")
        let isMapped = configuration.protocols[parts.listener] != nil
        let isMisspelt = nearest(to: parts.listener, among: Array(listeners.keys)) != nil
        guard isMapped || !configuration.roles.isBroker && !isMisspelt else { return .lost(reason) }
        let tail = parts.text.dropFirst(SettingValues.prefix(of: parts.listener).count)
        let own = isMapped ? configuration.listeners : configuration.controllerListeners
        let mayBeMeant = own.contains { listener in
            (need.isMet(by: listener.security)
                || isMapped && parts.key == Self.clientAuthentication)
                && values.own(SettingValues.prefix(of: listener.name) + tail) == nil
        }
        return mayBeMeant ? .lost(reason) : .harmless(reason)
    }

    /// Reviews an unknown name.
    private func misspelling(_ name: String, _ value: String) -> Finding? {
        let text = name.lowercased()
        guard text.utf8.count <= 512, BrokerSettings.leftover(name) == nil else { return nil }
        // A variable of Strom that names no setting gets this prefix.
        let own = "strom."
        let bare = text.hasPrefix(own) ? String(text.dropFirst(own.count)) : text
        if bare != text, ["mask", "read.only", "readonly"].contains(where: { bare.contains($0) }) {
            return .lost(
                "it is not a setting; the API has strom.api.read.only and strom.api.masked.fields")
        }
        if Self.retentions.contains(bare) {
            return .lost("it is not a setting; a broker has log.retention.ms, .minutes and .hours")
        }
        let candidates = guarded + Self.safeguards + Self.plugins + choices(madeBy: value)
        let key =
            Self.closest(to: text, among: candidates)
            ?? (bare == text
                ? candidates.first { $0 == own + text } : Self.closest(to: bare, among: candidates))
            ?? (bare.hasPrefix("authoriz") && value.hasSuffix("Authorizer")
                ? Self.authorization[0] : nil)
        if let key {
            // Nothing is lost if no listener would read the right name either. A controller judges for brokers too.
            let isRead =
                key == Self.clientAuthentication || !configuration.roles.isBroker
                || Need(key).map { listeners.values.contains(where: $0.isMet) } ?? true
            return values.own(key) == value || !isRead
                ? nil : .lost("it is not a setting; did you mean \(key)?")
        }
        // Behind a listener's prefix the key can begin at any dot. Plugins have prefixes of their own.
        for dot in bare.indices where bare.hasPrefix("listener") && bare[dot] == "." {
            let tail = String(bare[dot...].dropFirst())
            guard let key = Self.closest(to: tail, among: guarded) else { continue }
            return .lost("it is not a setting; did you mean listener.name.LISTENER.\(key)?")
        }
        return nil
    }

    /// The candidate that a name nearly is, unless it is nearer to another setting.
    private static func closest(to name: String, among candidates: [String]) -> String? {
        if name.hasPrefix(clientAuthentication) { return clientAuthentication }
        guard nearest(to: name, among: candidates) != nil else { return nil }
        return nearest(to: name, among: BrokerSettings.all.map(\.name)).flatMap {
            candidates.contains($0) ? $0 : nil
        }
    }

    /// The settings about listeners that would protect something if they had this value.
    private func choices(madeBy value: String) -> [String] {
        let value = value.uppercased()
        let secured = configuration.protocols.filter { $0.value != .plaintext }.keys
        let hasSecured = listeners.contains { $0.key != "HTTPS" && $0.value != .plaintext }
        let controllers = hasSecured ? ["controller.listener.names"] : []
        guard (secured + ["SSL", "SASL"]).contains(where: { value.contains($0) }) else {
            return controllers
        }
        // A variable with the advertised listeners can stand for the listeners.
        return (hasSecured ? controllers : ["advertised.listeners"]) + [
            "listeners", "listener.security.protocol.map", "inter.broker.listener.name",
            "security.inter.broker.protocol",
        ]
    }

    /// The options of OAUTHBEARER's login module say which provider and which tokens are trusted.
    private static func misspeltOption(in module: String) -> String? {
        let known = protections + ["unsecuredValidatorRequiredScope"]
        for option in ((try? JaasEntry(module).options) ?? [:]).keys.sorted().prefix(100)
        where BrokerSettings.row(option) == nil && !known.contains(option) {
            guard let key = nearest(to: option, among: known) else { continue }
            return "it has the unknown option \(option); did you mean \(key)?"
        }
        return nil
    }

    /// A node does not know the mechanisms of a listener that only others have.
    private func offers(_ mechanism: SaslMechanism, at listener: String) -> Bool {
        configuration.logins[listener]?.mechanisms.contains(mechanism)
            ?? listeners[listener]?.requiresAuthentication ?? false
    }

    private static func isRead(_ key: String, for mechanism: SaslMechanism) -> Bool {
        key == "sasl.jaas.config" || key == "connections.max.reauth.ms"
            || key.hasSuffix(".callback.handler.class")
            || mechanism == .gssapi && key.hasPrefix("sasl.kerberos.")
            || mechanism == .oauthBearer
                && (key.hasPrefix("sasl.oauthbearer.") || key.hasPrefix("sasl.login."))
    }
}
