import Administration
import Encoding

/// The API in OpenAPI: the files of `Sources/Http/Console/openapi`, and what all their operations share.
enum ApiDescription {
    private static let head: String = """
        {"openapi": "3.1.0", "servers": [{"url": "../.."}], "security": [{}, {"basic": []}, {"bearer": []}]}
        """
    private static let schemes: String = """
        {"basic": {"type": "http", "scheme": "basic"}, "bearer": {"type": "http", "scheme": "bearer"}}
        """
    private static let failure: String = """
        {"description": "An error.",
         "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Error"}}}}
        """

    static func document(version: String) throws -> JSON {
        var paths: [(String, JSON)] = []
        var components = [("securitySchemes", try read(schemes))]
        for asset in Asset.all where asset.path.hasPrefix("openapi/") {
            let part = try JSON.read(asset.bytes, numbers: .exact)
            paths += part["paths"]?.members ?? []
            for (kind, more) in part["components"]?.members ?? [] {
                let known = components.firstIndex { $0.0 == kind }.map {
                    components.remove(at: $0).1
                }
                components.append((kind, known?.with(more.members ?? []) ?? more))
            }
        }
        return try read(head).with([
            ("info", .object([("title", "Strom"), ("version", .string(version))])),
            ("paths", completed(.object(paths), read(failure))),
            ("components", completed(.object(components), read(failure))),
        ])
    }

    private static func read(_ text: String) throws -> JSON { try JSON.read(Array(text.utf8)) }

    /// Gives each operation the usual errors, and each integer 64 bits, unless it says otherwise.
    private static func completed(_ json: JSON, _ failure: JSON) -> JSON {
        if let items = json.items { return .array(items.map { completed($0, failure) }) }
        guard let members = json.members else { return json }
        let isInteger = json["type"].map { ($0.items ?? [$0]).contains("integer") } ?? false
        let inner: [(String, JSON)] = members.map { name, value in
            let errors = name == "responses" ? ["4XX", "5XX"].filter { value[$0] == nil } : []
            return (
                name,
                completed(
                    errors.isEmpty ? value : value.with(errors.map { ($0, failure) }), failure)
            )
        }
        return .object(inner + (isInteger && json["format"] == nil ? [("format", "int64")] : []))
    }
}
