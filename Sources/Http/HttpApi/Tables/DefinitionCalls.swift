import Encoding
import TableWriting

/// ALTER TABLE, which turns columns into a topic's schemas and settings with the caller's permissions.
enum DefinitionCalls {
    static var endpoints: [Endpoint] {
        [
            Endpoint("PATCH", "/topics/{topic}/table", query: ["topicId"]) {
                var change: TableChange = try TableChange($0)
                return .json(try change.run())
            }
        ]
    }

    static func columns(_ name: String, in body: JSON) throws -> [DeclaredColumn] {
        if body[name]?.items?.isEmpty != true { _ = try BodyValue(body)[name].given?.items() }
        return try (body[name]?.items ?? []).map(DeclaredColumn.init)
    }

    /// Reads a list of names, which may be empty.
    static func names(_ name: String, in body: JSON) throws -> [String]? {
        body[name]?.items?.isEmpty == true
            ? [] : try BodyValue(body)[name].given?.items().map { try $0.name() }
    }

    /// The command after which the registry takes any version of a subject.
    static func command(freeing subject: String) -> String {
        "strom schema config \(subject) --compatibility none"
    }
}
