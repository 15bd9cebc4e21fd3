internal import ArgumentParser
import Configuration
import Text

/// Properties for Kafka's clients, as scripts for Kafka's tools give them.
struct ClientProperties {
    private var values: [String: String] = [:]
    /// The properties of the file that hold.
    private var lines: PropertyLines?
    /// Whether the file is the only source.
    private let isOfFile: Bool

    /// Reads the file; a property that is given by itself takes precedence.
    init(file: FilePath?, given: [KeyValue]) throws(Failure) {
        isOfFile = given.isEmpty
        lines = try file.map(PropertyLines.init)
        lines?.entries.removeAll { entry in given.contains { $0.key == entry.key } }
        for entry in lines?.entries ?? [] { values[entry.key] = entry.value }
        for property in given { values[property.key] = property.value }
    }

    /// Reads something from the properties; a failure names the file and the line.
    func read<Value>(_ body: (ClientProperties) throws -> Value) throws -> Value {
        do {
            return try body(self)
        } catch let failure as Failure {
            throw located(failure)
        }
    }

    private func located(_ failure: Failure) -> Failure {
        lines?.locate(failure) ?? (isOfFile ? lines?.name(in: failure) : nil) ?? failure
    }

    /// The value as a command takes it; nil if it is not given.
    ///
    /// Throws if Kafka's clients would refuse it, too.
    func value<Value: ExpressibleByArgument>(of name: String) throws(Failure) -> Value? {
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

    /// The properties whose names have a prefix, without it; nil unless one of them then begins with `group`.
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
    subscript(name: String) -> String? {
        values[name].flatMap { $0.isEmpty ? nil : $0 }
    }
}
