import Encoding
import Security
import Syscalls

/// Replaces references such as `${file:/run/secrets/kafka.properties:password}` in settings (KIP-297, KIP-421).
///
/// It reads any file and variable of this process, so it is only for the settings that the process is started with.
/// A value that came over the network must never reach it.
package struct ConfigProviders {
    /// Why a reference cannot be replaced; the sentence never has what the reference stands for.
    private struct Problem: Error {
        let sentence: String

        init(_ sentence: String) { self.sentence = sentence }
    }

    /// The setting with the names of the providers, with which the settings of each provider begin too.
    package static let setting: String = "config.providers"
    private static let classPrefix: String = "org.apache.kafka.common.config.provider."
    private static let pathLimit: String = "param.allowed.paths"
    private static let patternLimit: String = "param.allowlist.pattern"

    private let settings: [String: String]
    private let environment: [String: String]
    private let names: [String]

    /// Takes the providers that the settings declare; a provider is checked only when a value refers to it.
    package init(_ settings: [String: String], environment: [String: String]) {
        self.settings = settings
        self.environment = environment
        names = listItems(settings[Self.setting] ?? "")
    }

    /// Whether a name is that of a setting of one provider.
    package static func isOfProvider(_ name: String) -> Bool { name.hasPrefix(setting + ".") }

    /// The names of the settings that the declared providers read.
    var settingNames: [String] {
        names.flatMap { provider in
            let prefix: String = "\(Self.setting).\(provider)."
            let isOfVariables: Bool =
                kind(of: provider) == Self.classPrefix + "EnvVarConfigProvider"
            return [
                prefix + "class", prefix + (isOfVariables ? Self.patternLimit : Self.pathLimit),
            ]
        }
    }

    private func kind(of provider: String) -> String {
        trimmed(settings["\(Self.setting).\(provider).class"] ?? "")
    }

    /// Whether a value may have a reference in it.
    package static func mayRefer(_ value: String) -> Bool { value.contains("${") }

    /// Returns the value of a setting with its references replaced.
    ///
    /// What a provider returns is plain text. Kafka also takes a reference to a provider that is not declared for plain text,
    /// so that a misspelt one becomes the password; here that is an error.
    package func resolved(_ value: String, of name: String) throws(SettingError) -> String {
        var result: String = ""
        var rest: Substring = value[...]
        while let start = rest.firstRange(of: "${") {
            result += rest[..<start.lowerBound]
            rest = rest[start.upperBound...]
            let inside: Substring = rest.prefix { $0 != "}" }
            let parts: [String] =
                inside.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
                .map(String.init)
            guard inside.endIndex < rest.endIndex, parts.count > 1, names.contains(parts[0]) else {
                guard !Self.beginsReference(rest, in: name) else { throw undeclared(in: name) }
                result += "${"
                continue
            }
            do {
                let path: String = parts.count == 3 ? parts[1] : ""
                result += try text(of: parts[parts.count - 1], at: path, from: parts[0])
            } catch {
                throw .conflict([name], "\(name) refers to ${\(inside)}, but \(error.sentence)")
            }
            rest = rest[inside.endIndex...].dropFirst()
        }
        return result + rest
    }

    /// Whether a value that no provider reads has the form of a reference.
    static func hasReference(_ value: String, in name: String) -> Bool {
        value.ranges(of: "${").contains { beginsReference(value[$0.upperBound...], in: name) }
    }

    /// Whether the text behind `${` is meant as a reference; in a secret, so is a variable that no shell has expanded.
    ///
    /// A setting that Strom does not know belongs to another program, which may have another syntax.
    private static func beginsReference(_ text: Substring, in name: String) -> Bool {
        guard let row = BrokerSettings.row(name) else { return false }
        let word: Substring = text.prefix { $0.isLetter || $0.isNumber || "_-. ".contains($0) }
        let next: Character? = text[word.endIndex...].first
        return !word.isEmpty && (next == ":" || next == "}" && row.isSensitive)
    }

    /// The error for a value with a reference, in a place that no provider reads.
    static func unreplaced(in name: String) -> SettingError {
        .conflict(
            [name],
            "\(name) would have its reference ${...} as its text, because providers replace references "
                + "only in a node's properties, variables and flags")
    }

    /// The sentence does not quote the value, which may be a password after all.
    private func undeclared(in name: String) -> SettingError {
        .conflict(
            [name],
            "\(name) has a reference that is not ${PROVIDER:...} with a provider of \(Self.setting), which lists "
                + (names.isEmpty ? "none" : names.joined(separator: ", "))
                + ". Correct it. If this text is meant, let a provider read it from a file")
    }

    private func text(of key: String, at path: String, from provider: String) throws(Problem)
        -> String
    {
        let prefix: String = "\(Self.setting).\(provider)."
        switch kind(of: provider) {
        case Self.classPrefix + "FileConfigProvider":
            try check(path, against: prefix + Self.pathLimit)
            let entries: [PropertiesFile.Entry] = PropertiesFile.parse(try contents(of: path))
            guard let entry = entries.last(where: { $0.key == key }) else {
                throw Problem("that file has no property \(key)")
            }
            return entry.value
        case Self.classPrefix + "DirectoryConfigProvider":
            try check(path, against: prefix + Self.pathLimit)
            guard !key.contains("/") else { throw Problem("\(key) is not the name of a file") }
            // Editors and `echo` end a file with a line break, which is no part of a password.
            var text: String = try contents(of: "\(path)/\(key)")
            if text.last?.isNewline == true { text.removeLast() }
            return text
        case Self.classPrefix + "EnvVarConfigProvider":
            guard path.isEmpty else { throw Problem("a variable has no path") }
            return try variable(key, matching: prefix + Self.patternLimit)
        default:
            throw Problem(
                "\(prefix)class is none of Kafka's own providers, which are FileConfigProvider, "
                    + "DirectoryConfigProvider and EnvVarConfigProvider after \(Self.classPrefix)")
        }
    }

    private func variable(_ name: String, matching limit: String) throws(Problem) -> String {
        if let text = settings[limit] {
            guard let pattern = CompiledPattern(trimmed(text)) else {
                throw Problem("\(limit) is no regular expression in the syntax of RE2")
            }
            guard pattern.matches(name) else { throw Problem("\(limit) does not allow \(name)") }
        }
        guard let value = environment[name] else { throw Problem("that variable is not set") }
        return value
    }

    /// Refuses a path that is not below one of those in a setting, if that is set; symbolic links are followed.
    private func check(_ path: String, against limit: String) throws(Problem) {
        guard !path.isEmpty else { throw Problem("it must have the form ${PROVIDER:PATH:KEY}") }
        let allowed: [String] = listItems(settings[limit] ?? "")
        guard !allowed.isEmpty else { return }
        let wanted: [Substring]
        do {
            wanted = try FileSystem.realPath(path).split(separator: "/")
        } catch {
            throw Problem("\(path) cannot be read: \(error)")
        }
        let roots: [String] = allowed.compactMap { try? FileSystem.realPath($0) }
        guard roots.contains(where: { wanted.starts(with: $0.split(separator: "/")) }) else {
            throw Problem("\(limit) does not allow that path")
        }
    }

    private func contents(of path: String) throws(Problem) -> String {
        do {
            return try FileText.decode(InputLimit.settings.contents(of: path))
        } catch {
            throw Problem("\(path) cannot be read: \(error)")
        }
    }
}
