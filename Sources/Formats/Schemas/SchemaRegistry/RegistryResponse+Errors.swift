import Encoding

/// The answers that several requests share. Clients compare their messages with Confluent's.
extension RegistryResponse {
    init(_ json: JSON) { self.init(status: 200, body: Array(json.text.utf8)) }

    /// The message of an error.
    package var message: String { JSON(reading: body)?["message"]?.string ?? "" }

    /// The same response, marked as one that newer records may change.
    var asMiss: Self { Self(status: status, body: body, isMiss: true) }

    static let noRoute = Self(status: 404, body: Self(error: 404, "HTTP 404 Not Found").body)

    static func malformed(_ member: String) -> Self {
        Self(error: 400, "The JSON has a wrong value or none for \(member)")
    }

    static func noSubject(_ subject: Subject) -> Self {
        Self(error: 40401, "Subject '\(subject)' not found.")
    }

    static func noVersion(_ number: Int) -> Self {
        Self(error: 40402, "Version \(number) not found.")
    }

    static func noSchema(_ name: String? = nil) -> Self {
        Self(error: 40403, name.map { "Schema \($0) not found" } ?? "Schema not found")
    }

    static let emptySchema = Self(error: 42201, "Empty schema")

    static func invalidSchema(_ reason: String) -> Self {
        Self(error: 42201, "Invalid schema: \(reason)")
    }

    static func unparsable(type: String, _ reason: String) -> Self {
        Self(error: 42201, "Invalid schema of type \(type), details: \(reason)")
    }

    static func invalidSubject(_ subject: Subject) -> Self {
        Self(error: 42208, "The specified subject '\(subject)' is not a valid subject.")
    }

    static func notPermitted(_ subject: Subject, _ reason: String) -> Self {
        let scope = subject.isContext ? "Context \(subject.contextName)" : "Subject \(subject)"
        return Self(error: 42205, "\(scope) \(reason)")
    }

    static func referenced(_ key: Version.Key) -> Self {
        Self(
            error: 42206,
            "One or more references exist to the schema {magic=1,keytype=SCHEMA,subject=\(key.subject),version=\(key.number)}."
        )
    }
}
