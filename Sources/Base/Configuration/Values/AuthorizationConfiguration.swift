package import Security

/// How an authorizer decides where no ACL does.
package struct AuthorizationConfiguration: Sendable, Equatable {
    /// `super.users`: the principals that may do everything, such as `User:admin`.
    package var superUsers: Set<ExactName> = []
    /// `allow.everyone.if.no.acl.found`: whether everybody may use a resource to which no ACL applies.
    package var allowsEveryoneWithoutAcl = false

    package init() {}

    /// Kafka's class, whose settings and decisions Strom has.
    private static let className = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"

    /// Reads the settings; nil where they name no authorizer.
    init?(_ values: SettingValues) throws(SettingError) {
        let key = "authorizer.class.name"
        guard let name = values.text(key), !name.isEmpty else { return nil }
        guard name == Self.className else {
            throw .badValue(key, value: name, allowed: "\(Self.className), or empty")
        }
        let users = "super.users"
        for item in (values.text(users) ?? "").split(separator: ";") {
            let user = trimmed(String(item))
            guard !user.isEmpty else { continue }
            guard let colon = user.firstIndex(of: ":"), colon != user.startIndex else {
                throw .badValue(
                    users, value: user, allowed: "a list like User:alice;User:bob")
            }
            superUsers.insert(ExactName(user))
        }
        allowsEveryoneWithoutAcl = values.flag("allow.everyone.if.no.acl.found")
    }
}

extension BrokerConfiguration {
    /// Whether the broker may have passwords or keys in its memory: a setting of TLS or SASL was given, or it uses a bucket or a catalog.
    package var mayHoldSecrets: Bool {
        for place in [tier?.location, lake.store?.location] {
            switch place {
            case .bucket?, .googleBucket?: return true
            case .folder?, nil: break
            }
        }
        if lake.catalog != nil || otlp?.headers.isEmpty == false || otlp?.tls.key != nil {
            return true
        }
        let names = Set(BrokerSettings.security.map(\.name))
        return layers.given.keys.contains {
            BrokerSettings.row($0).map { names.contains($0.name) } ?? false
        }
    }
}
