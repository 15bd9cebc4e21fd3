import Foundation

/// The settings that production code reads, found in its text.
struct ReadSettings {
    /// Words of the targets that use the configuration.
    private var words: Set<Substring> = []
    /// Texts in quotes outside the tables of settings.
    private var texts: Set<Substring> = []
    /// The property that holds the value of a setting.
    private var properties: [String: Substring] = [:]

    /// The constant of a table that has the name of a setting.
    private var constants: [String: Substring] = [:]

    init() throws {
        for target in [
            "Base/Configuration", "LogEngine", "Cluster", "Services", "Security/Authorization",
            "Security/OAuth", "KafkaGateway", "Http/HttpListener", "Http/HttpApi", "Tables",
            "Server", "Operations/MirrorCommands", "strom",
        ] {
            let folder = URL(filePath: "Sources/\(target)")
            let files = FileManager.default.enumerator(atPath: folder.path)
            for case let path as String in files ?? .init() where path.hasSuffix(".swift") {
                let text = try String(contentsOf: folder.appending(path: path), encoding: .utf8)
                add(text, path: "\(folder.lastPathComponent)/\(path)")
            }
        }
    }

    /// Whether the value of a setting has an effect.
    func contains(_ name: String) -> Bool {
        guard texts.contains(name[...]) else { return constants[name].map(words.contains) ?? false }
        return properties[name].map(words.contains) ?? true
    }

    private mutating func add(_ text: String, path: String) {
        let isTable = path.firstMatch(of: /Settings\/(Broker|Topic)Settings[^\/]*$/) != nil
        for match in isTable ? text.matches(of: /let (\w+): String = "([a-z.]+)"/) : [] {
            constants[String(match.output.2)] = match.output.1
        }
        // The other files that read settings only pass their values on.
        let isReading = path.hasPrefix("Configuration/Reading/")
        guard !isTable, !isReading || path.hasSuffix("/ConfigProviders.swift") else { return }
        // A rule that compares two settings does not use them.
        let text = text.replacing(/checkOrder\([^)]*\)/, with: "")
        texts.formUnion(text.split(separator: "\"", omittingEmptySubsequences: false))
        let isUse =
            path.firstMatch(of: /\+(Compaction|Tiering)\.swift$|^Configuration\/Topics\//) != nil
        if !path.hasPrefix("Configuration/") || isUse {
            words.formUnion(text.split { !$0.isLetter && !$0.isNumber })
        } else if path.hasPrefix("Configuration/Values/") {
            let assigned = /(?m)^ +(\w+) =[^=\n]*\s[^=\n]*?values\s*\.\w+\(\s*"([a-z.]+)"/
            let parsed = /case "([a-z.]+)":\s+(\w+) =/
            for match in text.matches(of: assigned) {
                properties[String(match.output.2)] = match.output.1
            }
            for match in text.matches(of: parsed) {
                properties[String(match.output.1)] = match.output.2
            }
        }
    }
}
