import Configuration
import Security

/// Judges the settings of a node of Apache Kafka by Strom's table, and by the checks of Strom's start.
struct NodeSettingsReview {
    /// Such as `node 1`.
    let node: String
    /// The node's settings; a value is nil if Kafka hides it, as it does for secrets and for names it does not know.
    let settings: [String: String?]

    /// The settings of a node with TLS and logins, on which every security plug-in would take effect.
    private static let securedNode: [String: String] = [
        "listeners": "SASL_SSL://localhost:9092", "ssl.keystore.location": "hidden",
        "sasl.enabled.mechanisms": "OAUTHBEARER",
        "sasl.oauthbearer.jwks.endpoint.url": "file:///hidden",
        "sasl.oauthbearer.expected.audience": "hidden",
        "sasl.oauthbearer.expected.issuer": "hidden",
    ]

    /// The items of a list.
    static func items(of value: String) -> [String] {
        value.split { $0 == "," || $0 == " " }.map(String.init)
    }

    func check(_ found: inout MigrationFindings) {
        var accepted: [String: String] = [:]
        for name in settings.keys.sorted() {
            guard let row = BrokerSettings.row(name) else {
                found.add(
                    .note, "settings", "Strom does not know some settings", of: name,
                    advice: "It ignores them.")
                continue
            }
            guard case let value?? = settings[name] else { continue }
            do {
                let value = try row.check(value, of: name)
                guard !namesPlugIn(name, row, value, &found) else { continue }
                accepted[name] = value
                if let advice = Self.change(of: row, value) {
                    found.add(
                        .warning, "settings", "Strom cannot use \(name)=\(value)", of: node,
                        advice: advice)
                } else if name == ConfigProviders.setting, !value.isEmpty {
                    // Kafka hides the classes of the providers.
                    found.add(
                        .note, "settings", "Strom cannot load every class of \(name)=\(value)",
                        of: node,
                        advice:
                            "It has Kafka's providers for files, directories and environment variables."
                    )
                } else {
                    found.noteIfIgnored(row, value)
                }
            } catch {
                add(error, to: &found)
            }
        }
        for conflict in conflicts(in: accepted) { add(conflict, to: &found) }
    }

    /// All conflicts between settings that are each valid.
    ///
    /// A listener shows one conflict at a time, so each is repaired on trial, and the settings are read again.
    private func conflicts(in accepted: [String: String]) -> [SettingError] {
        var given: [String: String] = accepted.merging(virtualBrokers(beside: accepted)) {
            explicit, _ in
            explicit
        }
        var all: [SettingError] = []
        var repaired: Set<String> = []
        while true {
            let (conflicts, configuration) = BrokerConfiguration.review(BrokerLayers(given: given))
            let count: Int = repaired.count
            // A conflict about a repaired setting follows from the trial, and not from the node's settings.
            for conflict in conflicts.filter({ repaired.isDisjoint(with: $0.names) })
            where !all.contains(conflict) {
                all.append(conflict)
                if let name = Self.repair(conflict, in: &given) { repaired.insert(name) }
            }
            guard repaired.count == count else { continue }
            guard let review = configuration.map(SecurityReview.init) else { return all }
            for (name, value) in accepted.sorted(by: { $0.key < $1.key })
            where !repaired.contains(name) {
                do { _ = try review.check([name: value]) } catch { all.append(error) }
            }
            return all
        }
    }

    /// Adds the setting of TLS or SASL that a conflict lacks, or removes the one that it refuses; returns its name.
    private static func repair(_ conflict: SettingError, in given: inout [String: String])
        -> String?
    {
        let plain: String = "strom.sasl.plain.without.tls"
        if conflict.names.contains(plain) {
            given[plain] = "true"
            return plain
        }
        guard let name = conflict.names.first, name != "listeners", SecurityReview.concerns(name),
            !name.hasSuffix("sasl.enabled.mechanisms"), name != "listener.security.protocol.map"
        else { return nil }
        given[name] = given[name] == nil ? securedNode[name] : nil
        return name
    }

    private func add(_ refusal: SettingError, to found: inout MigrationFindings) {
        found.add(
            .warning, "settings", refusal.message, of: node,
            advice: "Change this in the settings for Strom, which does not start otherwise.")
    }

    /// Adds a finding if the value names Java code whose work Strom does not do.
    private func namesPlugIn(
        _ name: String, _ row: Setting, _ value: String, _ found: inout MigrationFindings
    ) -> Bool {
        let endings = [".class", ".class.name", ".reporters", ".assignors", "security.providers"]
        guard endings.contains(where: { row.name.hasSuffix($0) }),
            Self.items(of: value).contains(where: {
                $0.utf8.contains(UInt8(ascii: ".")) && !$0.hasPrefix("org.apache.kafka.")
            })
        else { return false }
        let sentence = "Strom cannot load \(name)=\(value)"
        do {
            var given = Self.securedNode
            given[row.name] = value
            _ = try SecurityReview(BrokerConfiguration(BrokerLayers(given: given))).check([
                row.name: value
            ])
            found.add(.warning, "plug-ins", sentence, of: node, advice: "Strom runs without it.")
        } catch {
            found.add(
                .blocker, "plug-ins", sentence, of: node,
                advice:
                    "It protects the cluster, so Strom does not start. Remove it, or change to Kafka's own class first."
            )
        }
        return true
    }

    /// What to do about a value that the table accepts, and that does not work after a migration.
    private static func change(of row: Setting, _ value: String) -> String? {
        guard !value.isEmpty else { return nil }
        switch row.name {
        case "metadata.log.dir": return "Give Strom an empty directory for it too."
        case "group.consumer.assignors":
            let known = items(of: row.fallback ?? "")
            return items(of: value).allSatisfy(known.contains)
                ? nil : "Use the short names: \(known.joined(separator: ", "))."
        case "ssl.keystore.type", "ssl.truststore.type":
            return ["PEM", "PKCS12", "JKS"].contains(value.uppercased())
                ? nil : "Convert the store to PEM, PKCS12 or JKS."
        default: return nil
        }
    }

    /// Placeholders for secrets and login modules, so that the checks of a start can run without them.
    ///
    /// Kafka hides secrets, and login modules can be in a JAAS file that no setting names.
    private func virtualBrokers(beside explicit: [String: String]) -> [String: String] {
        var values: [String: String] = [:]
        for (name, value) in settings
        where value == nil && BrokerSettings.row(name)?.kind == .password
            && !name.hasSuffix("sasl.jaas.config")
        {
            values[name] = "hidden"
        }
        let options =
            #"username="a" password="a" user_a="a" clientId="a" clientSecret="a" useKeyTab=true keyTab="a" "#
            + #"principal="\#(explicit["sasl.kerberos.service.name"] ?? "kafka")/a@A""#
        let listeners = ["listeners", "controller.listener.names"].flatMap {
            Self.items(of: explicit[$0] ?? "")
        }
        for listener in listeners {
            for mechanism in SaslMechanism.allCases {
                let key = SaslConfiguration.loginKey(
                    mechanism, of: String(listener.prefix { $0 != ":" }))
                values[key] = "\(mechanism.loginModule) required \(options);"
            }
        }
        return values
    }
}

extension MigrationFindings {
    /// Notes a setting that differs from its default, if nothing reads it.
    mutating func noteIfIgnored(_ row: Setting, _ value: String) {
        guard row.summary.hasPrefix("No effect"), value != row.fallback else { return }
        add(
            .note, "settings", "some settings have no effect in Strom", of: row.name,
            advice: "They can stay. docs/reference/configuration.md describes each.")
    }
}
