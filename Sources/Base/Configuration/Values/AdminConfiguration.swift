package import Security

/// What the admin listener can serve, by its name in `strom.admin.services`.
package enum AdminService: String, Sendable, CaseIterable {
    /// Metrics and health, which every admin listener has.
    case metrics
    case registry
    case catalog
    case api
    /// The pages for browsers; they need ``api``, and turn it on.
    case console
}

/// The settings of the admin listener (`strom.admin.*`).
package struct AdminConfiguration: Sendable, Equatable {
    /// Where it listens; empty for nowhere.
    package var listeners: [ListenerEndpoint] = []
    /// What it serves; empty if it listens nowhere.
    package var services: [AdminService] = []
    /// Who may read the metrics; empty if they have no users of their own.
    package var users: [BasicCredentials] = []
    /// Whether everybody may read the metrics, even if Kafka's clients must authenticate.
    package var hasOpenMetrics: Bool = false
    /// More names by which unauthenticated clients may call the services, in small letters.
    package var hosts: [String] = []
    /// Whether other machines may send passwords without TLS.
    package var takesClearPasswords = false
    /// Whether the API and the console refuse changes, and the registry all but new schemas.
    package var isReadOnly: Bool = false
    /// Where clients reach this broker's API, without a slash at the end; empty if that is not known.
    package var advertisedURL: String = ""
    /// The fields of records that the API and the console hide.
    package var masks: [FieldMask] = []

    package init() {}

    init(_ values: SettingValues) throws(SettingError) {
        listeners = try ListenerEndpoint.parseAdmin(values.text("strom.admin.listener") ?? "")
        let named = try Self.services(values.text("strom.admin.services") ?? "")
        services = listeners.isEmpty ? [] : named
        hosts = try Self.hosts(values.text("strom.admin.hosts") ?? "")
        isReadOnly = values.flag("strom.api.read.only")
        masks = try Self.masks(values.text("strom.api.masked.fields") ?? "")
        advertisedURL = try Self.url(values.text("strom.admin.advertised.url") ?? "")
        try readUsers(values)
    }

    private static func url(_ text: String) throws(SettingError) -> String {
        let parts = text.split(separator: "/")
        guard !text.isEmpty else { return "" }
        guard parts.count > 1, ["http:", "https:"].contains(parts[0].lowercased()),
            !text.contains(where: { $0.isWhitespace || ",@?#".contains($0) })
        else {
            throw .badValue(
                "strom.admin.advertised.url",
                value: text.contains { $0 == "@" } ? "[hidden]" : text,
                allowed: "one URL without credentials, such as https://broker-1.example.com:9644")
        }
        return parts[0].lowercased() + "//" + parts.dropFirst().joined(separator: "/")
    }

    /// Whether it serves more than metrics and health.
    package var hasServices: Bool { services.contains { $0 != .metrics } }

    /// Whether the metrics are protected as the services are, by the logins of Kafka's clients.
    package var metricsFollowClients: Bool { users.isEmpty && !hasOpenMetrics }

    private static func services(_ text: String) throws(SettingError) -> [AdminService] {
        let names = listItems(text.lowercased())
        let known = AdminService.allCases.map(\.rawValue)
        guard names.allSatisfy({ $0 == "all" || known.contains($0) }) else {
            throw .badValue(
                "strom.admin.services", value: text,
                allowed: "all, or a list of " + known.joined(separator: ", "))
        }
        return AdminService.allCases.filter {
            $0 == .metrics || names.contains("all") || names.contains($0.rawValue)
                || $0 == .api && names.contains("console")
        }
    }

    private static func masks(_ text: String) throws(SettingError) -> [FieldMask] {
        try listItems(text).map { item throws(SettingError) in
            guard let mask = FieldMask(item) else {
                throw .badValue(
                    "strom.api.masked.fields", value: item,
                    allowed: "a list such as key,orders:value.card.number,headers.authorization")
            }
            return mask
        }
    }

    private static func hosts(_ text: String) throws(SettingError) -> [String] {
        let names = listItems(text.lowercased())
        guard !text.contains(where: { ":/*".contains($0) }) else {
            throw .badValue(
                "strom.admin.hosts", value: text,
                allowed: "a list of host names, without ports and wildcards")
        }
        return names
    }

    private mutating func readUsers(_ values: SettingValues) throws(SettingError) {
        let key = "strom.admin.users"
        let option = "strom.sasl.plain.without.tls"
        let open = "strom.admin.metrics.open"
        takesClearPasswords = values.flag(option)
        hasOpenMetrics = values.flag(open)
        // An empty value, such as that of a missing secret, must not open the listener.
        guard let text = values.layers.given[key] else { return }
        let items = listItems(text)
        users = items.compactMap { BasicCredentials($0) }
        guard !items.isEmpty, users.count == items.count else {
            throw .conflict([key], "\(key) is not a list like NAME:PASSWORD,NAME:PASSWORD")
        }
        guard !hasOpenMetrics else {
            throw .conflict([key, open], "\(key) would have no effect with \(open)=true")
        }
        guard !listeners.allSatisfy(takesPasswords) else { return }
        throw .conflict(
            ["strom.admin.listener", option],
            "strom.admin.listener would receive the passwords of \(key) without encryption. "
                + "Use HTTPS, or set \(option)=true")
    }

    /// Whether passwords and tokens may be sent to one of the ``listeners``.
    package func takesPasswords(at listener: ListenerEndpoint) -> Bool {
        listener.security.usesTLS || listener.passesForLoopback || takesClearPasswords
    }
}
