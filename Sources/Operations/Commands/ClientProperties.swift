package import ArgumentParser
import Configuration
package import Syscalls

/// The properties of a Kafka client, merged from the command line, a file and a profile.
///
/// The extensions turn them into TLS settings, logins and registry connections, and accept the names of both the Java
/// client and librdkafka. Each property remembers its file and line, so that a failure can point at it.
package struct ClientProperties {
    private(set) var values: [String: String] = [:]
    /// The values before the providers of `config.providers` have replaced their references; a profile keeps these.
    let written: [String: String]
    /// The properties in effect from each file, in order of precedence.
    private var files: [PropertyLines]
    /// Whether all properties come from files.
    private let isOfFile: Bool

    /// The endings of properties whose values are keywords, so that a blank at the end of their line means nothing.
    private static let keywordEndings: [String] = [
        "acks", ".algorithm", ".level", ".mechanism", ".mechanisms", ".protocol", ".source",
        ".type",
    ]

    /// Reads the file; a property that is given by itself takes precedence.
    package init(file: FilePath?, given: [KeyValue]) throws(Failure) {
        isOfFile = given.isEmpty
        var lines = try file.map(PropertyLines.init)
        lines?.entries.removeAll { entry in given.contains { $0.key == entry.key } }
        files = lines.map { [$0] } ?? []
        for entry in lines?.entries ?? [] {
            let isKeyword = Self.keywordEndings.contains { entry.key.hasSuffix($0) }
            values[entry.key] = isKeyword ? trimmed(entry.value) : entry.value
        }
        for property in given { values[property.key] = property.value }
        written = values
        resolveReferences()
    }

    /// A reference that cannot be replaced only gets a notice, because a file may have properties for other programs.
    private mutating func resolveReferences() {
        let providers: ConfigProviders = ConfigProviders(written, environment: Environment.all())
        for (name, value) in written.sorted(by: <) {
            do {
                values[name] = try providers.resolved(value, of: name)
            } catch {
                Notice.print(located(Failure(error.message)).sentence)
            }
        }
    }

    /// These properties, and those of `weaker` that they do not replace.
    func over(_ weaker: ClientProperties) -> ClientProperties {
        var replaced = Set(values.keys)
        // Otherwise the user name and password of `weaker` would take precedence over this login module.
        if isGiven("sasl.jaas.config") { replaced.formUnion(["sasl.username", "sasl.password"]) }
        var merged = self
        for (name, value) in weaker.values where !replaced.contains(name) {
            merged.values[name] = value
        }
        for var lines in weaker.files {
            lines.entries.removeAll { replaced.contains($0.key) }
            merged.files.append(lines)
        }
        return merged
    }

    /// Reads something from the properties; a failure names the file and the line.
    package func read<Value>(_ body: (ClientProperties) throws -> Value) throws -> Value {
        do {
            return try body(self)
        } catch let failure as Failure {
            throw located(failure)
        }
    }

    private func located(_ failure: Failure) -> Failure {
        if let found = files.compactMap({ $0.locate(failure) }).first { return found }
        return isOfFile && files.count == 1 ? files[0].name(in: failure) : failure
    }

    /// The value as a command takes it; nil if it is not given.
    ///
    /// Throws if Kafka's clients would refuse it, too.
    package func value<Value: ExpressibleByArgument>(of name: String) throws(Failure) -> Value? {
        guard let text = self[name] else { return nil }
        guard let value = Value(argument: text) else {
            let known = Value.allValueStrings.joined(separator: ", ")
            throw located(
                Failure(
                    "\(name)=\(text) is not valid",
                    advice: known.isEmpty ? nil : "It takes \(known).", exitCode: ExitStatus.usage))
        }
        return value
    }

    /// The properties that have a prefix, with the prefix removed; nil unless one of them then begins with `group`.
    func behind(_ prefix: String, ifAnyBeginsWith group: String) -> ClientProperties? {
        guard values.keys.contains(where: { $0.hasPrefix(prefix + group) }) else { return nil }
        var inner = self
        inner.values = [:]
        for (name, value) in values where name.hasPrefix(prefix) {
            inner.values[String(name.dropFirst(prefix.count))] = value
        }
        return inner
    }

    /// Whether the property is given, also without a value.
    func isGiven(_ name: String) -> Bool { values[name] != nil }

    /// The value, or nil if it is not given or empty.
    package subscript(name: String) -> String? {
        values[name].flatMap { $0.isEmpty ? nil : $0 }
    }
}
