import Administration
import Commands
import Configuration
import Encoding
import KafkaClient
import KafkaMessages

/// The settings of the brokers that run, and the commands that change them.
struct BrokerReview {
    typealias Gap = ProductionChecklist.Gap

    /// The settings by the id of their broker.
    let brokers: [Int32: [SettingReport]]
    /// The options with which a command reaches this cluster.
    let options: String

    /// The names of the listeners that other machines can use without TLS or without authentication.
    func openListeners(of broker: Int32) -> [String] {
        let protocols: [String] = listItems(
            value("listener.security.protocol.map", of: broker) ?? "")
        return listItems(value("listeners", of: broker) ?? "").filter {
            !$0.isEmpty && !Self.isLocal($0)
        }.compactMap { listener in
            let name = String(listener.prefix { $0 != ":" })
            let kind =
                protocols.first { $0.hasPrefix(name + ":") }?.dropFirst(name.count + 1) ?? name[...]
            let certificates: String? =
                value("listener.name.\(name).ssl.client.auth", of: broker)
                ?? value("ssl.client.auth", of: broker)
            return kind == "sasl_ssl" || kind == "ssl" && certificates == "required"
                ? nil : name.uppercased()
        }
    }

    /// Whether a listener such as `PLAINTEXT://localhost:9092` is for its own machine only.
    static func isLocal(_ listener: String) -> Bool {
        let place: Substring = listener.drop { $0 != "/" }.dropFirst(2)
        let host: Substring = place[..<(place.lastIndex(of: ":") ?? place.endIndex)]
        return !host.isEmpty && ResourceAddress.isLoopback(host.filter { !"[]".contains($0) })
    }

    /// A broker's value in small letters; nil if it has no such setting.
    private func value(_ key: String, of broker: Int32) -> String? {
        brokers[broker]?.first { $0.name == key }.map { ($0.value ?? "").lowercased() }
    }

    func any(_ key: String, has test: (String) -> Bool) -> Bool {
        brokers.keys.contains { value(key, of: $0).map(test) ?? false }
    }

    /// The finding for the brokers whose setting fails a test; nil if there are none.
    ///
    /// Without `wanted`, only the operator knows the value, and the advice says how to choose it.
    func setting(
        _ key: String, _ verdict: Finding.Verdict, to wanted: String? = nil, _ advice: String,
        isWrong: (String) -> Bool
    ) -> Gap? {
        let wrong: [Int32] = brokers.keys.sorted().filter {
            value(key, of: $0).map(isWrong) ?? false
        }
        guard let first = wrong.first, let report = brokers[first]?.first(where: { $0.name == key })
        else { return nil }
        let present: String = report.value ?? ""
        let change: String = "\(key)=\(wanted ?? "")"
        // A broker's own value overrides that of all brokers.
        let own: [Int32] = wrong.filter { id in
            brokers[id]?.contains { $0.name == key && $0.isSet(for: .broker(id)) } == true
        }
        let steps: [String] =
            own.map { "strom config delete --broker \($0) \(key)\(options)" }
            + ["strom config set --broker all \(change.shellWord)\(options)"]
        return Gap(
            verdict: verdict,
            sentence: (present.isEmpty ? "\(key) is not set" : "\(key) is \(present)")
                + " at \(names(of: wrong))",
            advice: advice,
            remedy: wanted == nil
                ? Self.editing
                : report.readOnly
                    ? inFile(change) : .init(command: steps.joined(separator: " && ")))
    }

    /// The remedy for a setting whose value no command can guess.
    static let editing: Finding.Remedy = .init(
        command: "sudoedit /etc/strom/server.properties && systemctl restart strom",
        needsRestart: true)

    /// Adds a line to the settings of the Debian package, in which the last line for a key counts.
    private func inFile(_ line: String) -> Finding.Remedy {
        .init(
            command:
                "echo \(line.shellWord) >> /etc/strom/server.properties && systemctl restart strom",
            needsRestart: true)
    }

    func names(of ids: [Int32]) -> String {
        (ids.count == 1 ? "node " : "nodes ") + ids.map { String($0) }.joined(separator: ", ")
    }
}
