import Configuration

// What a property of a Kafka client means to the commands.
extension KeyValue {
    private static let readNames: [String] = [
        "acks", "batch.size", "bootstrap.servers", "client.id", "compression.type",
        "enable.sasl.oauthbearer.unsecure.jwt", "enable.ssl.certificate.verification", "group.id",
        "isolation.level", "sasl.jaas.config", "sasl.mechanism", "sasl.mechanisms", "sasl.password",
        "sasl.username", "schema.registry.url", "security.protocol", "ssl.ca.location",
        "ssl.certificate.location", "ssl.crl.location", "ssl.key.location", "ssl.key.password",
        "ssl.keystore.key", "ssl.keystore.location", "ssl.keystore.password", "ssl.keystore.type",
        "ssl.truststore.location", "ssl.truststore.password", "ssl.truststore.type",
    ]
    /// The families of properties that logins and TLS read, for brokers and for a registry.
    private static let readPrefixes: [String] = [
        "basic.auth.", "bearer.auth.", "https.ca.", "sasl.kerberos.", "sasl.login.",
        "sasl.oauthbearer.", "schema.registry.basic.", "schema.registry.bearer.",
        "schema.registry.ssl.", "ssl.",
    ]

    /// Whether some command reads it.
    var isRead: Bool {
        Self.readNames.contains(key)
            || Self.readPrefixes.contains(where: key.hasPrefix) && intendedName == nil
    }

    /// The property of which its name may be a misspelling.
    var intendedName: String? { nearest(to: key, among: Self.readNames) }

    /// Whether it has one of the names that other clients and frameworks have for Kafka's brokers.
    var isNamedForBrokers: Bool {
        guard !isRead, !value.isEmpty, Int(value) == nil else { return false }
        let letters: String = key.lowercased().filter(\.isLetter)
        let endings: [String] = [
            "address", "bootstrap", "bootstrapcontrollers", "bootstrapserver", "bootstrapurl",
            "broker", "brokerlist",
            "brokers", "host", "hosts", "server", "servers", "url",
        ]
        return intendedName == "bootstrap.servers" || letters.hasSuffix("bootstrapservers")
            || endings.contains {
                letters == $0 || letters == "metadata" + $0 || letters.hasSuffix("kafka" + $0)
            }
    }
}
