package import Security

/// An external REST catalog for tables (`strom.lake.catalog.*`).
package struct CatalogConfiguration: Sendable, Equatable {
    /// What a Signature Version 4 is made for.
    package struct Signing: Sendable, Equatable {
        package let service: String
        package let region: String
    }

    /// What stands before `/v1/`.
    package let url: String
    package let warehouse: String?
    /// At least one level.
    package let namespace: [String]
    /// At most one of the credential, the token and the signing is set.
    package let credential: BasicCredentials?
    package let scope: String?
    package let token: String?
    package let signing: Signing?
    /// Who takes the credential in the place of the catalog, or a file with a token in the place of all three.
    package let tokenEndpoint: ResourceAddress?
    package let audience: String?
    /// By their names in lower case; they may be secret.
    package let headers: [String: String]
    /// The path of a PEM file.
    package let authorities: String?

    /// Nil if the settings name none.
    init?(_ values: SettingValues) throws(SettingError) {
        let name = "strom.lake.catalog"
        func text(_ key: String) -> String? { values.text(key).flatMap { $0.isEmpty ? nil : $0 } }
        guard let given = text(name) else {
            let rest = values.layers.given.filter {
                $0.key.hasPrefix(name + ".") && !$0.value.isEmpty
            }
            // A file with all settings at their defaults is no mistake.
            guard
                let key = rest.keys.sorted().first(where: {
                    rest[$0] != BrokerSettings.row($0)?.fallback
                })
            else { return nil }
            throw .conflict([key], "\(key) has no effect without \(name)=URL")
        }
        let parts = given.split(separator: "/")
        guard parts.count >= 2, !given.contains(where: { "?# ".contains($0) }),
            let server = TierConfiguration.serverAddress("\(parts[0])//\(parts[1])")
        else {
            throw .conflict([name], "\(name) must be a URL of http or https, without credentials")
        }
        url = ([server[...]] + parts.dropFirst(2)).joined(separator: "/")
        warehouse = text(name + ".warehouse")
        scope = text(name + ".scope")
        token = text(name + ".token")
        let levels = (text(name + ".namespace") ?? "").split(separator: ".").map(String.init)
        namespace = levels.isEmpty ? ["strom"] : levels
        signing = try Self.signing(text)
        tokenEndpoint = try Self.tokenEndpoint(text)
        audience = text(name + ".audience")
        headers = try OtlpConfiguration.pairs(text(name + ".headers") ?? "", of: name + ".headers")
        authorities = text(name + ".ca.location")
        let key = name + ".credential"
        credential = text(key).flatMap { BasicCredentials($0) }
        guard text(key) == nil || credential != nil && token == nil else {
            throw .conflict([key], "\(key) must be ID:SECRET, and excludes \(name).token")
        }
        guard text("strom.lake.store") != nil else {
            throw .conflict(
                [name], "\(name) needs strom.lake.store: the place in which the catalog puts tables"
            )
        }
    }

    private static func tokenEndpoint(_ text: (String) -> String?) throws(SettingError)
        -> ResourceAddress?
    {
        let key = "strom.lake.catalog.token.url"
        guard let given = text(key) else { return nil }
        guard let address = ResourceAddress(given) else {
            throw .conflict(
                [key], "\(key) must be a URL of http, https or file, without credentials")
        }
        let logins = ["credential", "token", "sigv4"].map { "strom.lake.catalog.\($0)" }
        if address.scheme == .file, let other = logins.first(where: { text($0) != nil }) {
            throw .conflict([key], "a file in \(key) excludes \(other)")
        }
        guard address.scheme == .file || text(logins[0]) != nil else {
            throw .conflict([key], "\(key) needs \(logins[0])")
        }
        return address
    }

    private static func signing(_ text: (String) -> String?) throws(SettingError) -> Signing? {
        let key = "strom.lake.catalog.sigv4"
        guard let given = text(key) else { return nil }
        let parts = given.split(separator: ":").map { String($0) }
        guard parts.count == 2,
            given.allSatisfy({ "abcdefghijklmnopqrstuvwxyz0123456789-:".contains($0) })
        else {
            throw .badValue(key, value: given, allowed: "SERVICE:REGION, such as glue:eu-central-1")
        }
        guard text("strom.lake.store")?.hasPrefix("s3://") == true else {
            throw .conflict([key], "\(key) signs with the keys of strom.lake.store=s3://BUCKET")
        }
        for other in ["strom.lake.catalog.credential", "strom.lake.catalog.token"]
        where text(other) != nil {
            throw .conflict([key], "\(key) excludes \(other)")
        }
        return Signing(service: parts[0], region: parts[1])
    }
}
