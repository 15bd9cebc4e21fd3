internal import ArgumentParser
import Configuration
import Server

/// Properties for Kafka's clients, as scripts for Kafka's tools give them.
struct ClientProperties {
    private var values: [String: String] = [:]

    /// Reads the file; a property that is given by itself takes precedence.
    init(file: FilePath?, given: [KeyValue]) throws(Failure) {
        if let file {
            for entry in PropertiesFile.parse(try TextFile.text(of: file)) {
                values[entry.key] = entry.value
            }
        }
        for property in given { values[property.key] = property.value }
    }

    /// The value as a command takes it; nil if it is not given.
    ///
    /// Throws if Kafka's clients would refuse it, too.
    func value<Value: ExpressibleByArgument>(of name: String) throws(Failure) -> Value? {
        guard let text = self[name] else { return nil }
        guard let value = Value(argument: text) else {
            let known = Value.allValueStrings.joined(separator: ", ")
            throw Failure(
                "\(name)=\(text) is not valid", advice: known.isEmpty ? nil : "It takes \(known).",
                exitCode: ExitStatus.usage)
        }
        return value
    }

    /// Whether the property is given, also without a value.
    func isGiven(_ name: String) -> Bool { values[name] != nil }

    /// The value, or nil if it is not given or empty.
    subscript(name: String) -> String? {
        values[name].flatMap { $0.isEmpty ? nil : $0 }
    }
}
