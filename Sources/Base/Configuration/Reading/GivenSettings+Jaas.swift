import Encoding
import Security

/// Files with logins in JAAS format, as Java's option `java.security.auth.login.config` names them.
extension GivenSettings {
    /// The file with the logins of the listeners; nil if there is none, or no listener requires authentication.
    package var jaasFile: String? {
        let texts = ["listeners", "listener.security.protocol.map"].compactMap { values[$0] }
        guard texts.contains(where: { $0.uppercased().contains("SASL_") }) else { return nil }
        return values[SaslConfiguration.fileKey].flatMap { $0.isEmpty ? nil : $0 }
    }

    /// The setting that is given by Java's options in `KAFKA_OPTS`; nil if they name no file.
    static func jaasFile(inJavaOptions options: String) -> (key: String, value: String)? {
        javaProperty("java.security.auth.login.config", in: options).map {
            (SaslConfiguration.fileKey, $0)
        }
    }

    /// The path that Java's options give to a system property.
    package static func javaProperty(_ name: String, in options: String) -> String? {
        let javaOption = "-D\(name)="
        let words = options.split(whereSeparator: \.isWhitespace)
        guard let option = words.last(where: { $0.hasPrefix(javaOption) }) else { return nil }
        let path = option.dropFirst(javaOption.count).drop { $0 == "=" }
        return String(path.filter { $0 != "\"" && $0 != "'" })
    }

    /// Takes the logins of a file for the listeners that have none of their own.
    ///
    /// As in Kafka, the section `KafkaServer` is for all listeners that have no section `<listener>.KafkaServer`.
    package mutating func adopt(jaasFile text: String, named name: String) throws(SettingError) {
        let file: JaasFile
        do throws(JaasError) {
            file = try JaasFile(text)
        } catch {
            throw .conflict(
                [SaslConfiguration.fileKey], "\(name) is not in JAAS format: \(error.reason)")
        }
        let general = "KafkaServer"
        let protocols = protocols
        var sections: [String: [JaasEntry]] = [:]
        for (section, entries) in file.sections.sorted(by: { $0.key < $1.key }) {
            let last = String(section.split(separator: ".").last ?? "")
            // A misspelled section is an error, because its listener would get the users of another section.
            if last != general, nearest(to: last.lowercased(), among: [general.lowercased()]) != nil
            {
                throw .conflict(
                    [SaslConfiguration.fileKey],
                    "the section \(section) of \(name) would have no effect: its name must end with "
                        + general)
            }
            guard section.hasSuffix("." + general) else { continue }
            sections[section.dropLast(general.count + 1).uppercased()] = entries
        }
        // A node that is only a broker logs in at a listener that it does not have.
        let used =
            (ListenerAddress.list(values["listeners"] ?? "") ?? []).map(\.name)
            + listItems(values["controller.listener.names"] ?? "").map { $0.uppercased() }
        for listener in used where protocols[listener]?.requiresAuthentication ?? false {
            sections[listener] = sections[listener] ?? file.sections[general]
        }
        // A section for a listener that this node lacks becomes a setting too, and is validated like any other.
        for (listener, entries) in sections {
            let isUsed =
                used.contains(listener) && protocols[listener]?.requiresAuthentication == true
            // Kerberos entries of an unused listener are skipped, because ignoring a keytab lifts no restriction.
            for entry in entries where isUsed || entry.module != SaslMechanism.gssapi.loginModule {
                for mechanism in SaslMechanism.allCases where mechanism.loginModule == entry.module
                {
                    let key = SaslConfiguration.loginKey(mechanism, of: listener)
                    guard values[key] == nil else { continue }
                    values[key] = entry.text
                    origins[key] = .file(name, line: entry.line)
                    guard ConfigProviders.hasReference(entry.text, in: key) else { continue }
                    throw ConfigProviders.unreplaced(in: key)
                }
            }
        }
    }
}
