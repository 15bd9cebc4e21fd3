import Configuration
import KafkaClient

// What a property of a Kafka client means to the commands.
extension KeyValue {
    private static let readNames: [String] = [
        "acks", "batch.size", "bootstrap.servers", "client.id", "compression.type",
        "enable.sasl.oauthbearer.unsecure.jwt", "enable.ssl.certificate.verification", "group.id",
        "isolation.level", "sasl.jaas.config", "sasl.mechanism", "sasl.mechanisms", "sasl.password",
        "sasl.username", "schema.registry.url", "security.protocol",
    ]
    /// The families of properties that logins and TLS read, for brokers and for a registry.
    private static let readPrefixes: [String] = [
        "basic.auth.", "bearer.auth.", "https.ca.", "sasl.kerberos.", "sasl.login.",
        "sasl.oauthbearer.", "schema.registry.basic.", "schema.registry.bearer.",
        "schema.registry.ssl.", "ssl.",
    ]

    /// Whether some command reads it.
    var isRead: Bool {
        Self.readNames.contains(key) || Self.readPrefixes.contains(where: key.hasPrefix)
    }

    /// The property of which its name may be a misspelling.
    var intendedName: String? { nearest(to: key, among: Self.readNames) }

    /// Whether it has one of the names that other clients and frameworks have for the brokers.
    var isNamedForBrokers: Bool {
        guard !isRead, !value.isEmpty else { return false }
        let words: [Substring] = key.lowercased().split { !$0.isLetter }
        let endings: [[Substring]] = [
            ["bootstrap"], ["bootstrapservers"], ["broker"], ["brokers"], ["broker", "list"],
            ["bootstrap", "server"], ["bootstrap", "servers"],
        ]
        return intendedName == "bootstrap.servers"
            || endings.contains { words.suffix($0.count).elementsEqual($0) } && Int(value) == nil
    }

    /// Whether its value begins with HOST:PORT.
    var hasAddress: Bool {
        let first: Substring = value.prefix { $0 != "," }
        guard let colon = first.lastIndex(of: ":"), UInt16(first[colon...].dropFirst()) != nil
        else { return false }
        return (try? BootstrapAddress.parse(value)) != nil
    }
}
