import Administration
import Encoding

/// The description of the API: the files of `Sources/CAssets/openapi`, and what all their operations share.
enum OpenApi {
    private static let head: String = """
        {"openapi": "3.1.0", "servers": [{"url": "/"}], "security": [{}, {"basic": []}, {"bearer": []}]}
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
            ("paths", adding(read(failure), to: .object(paths))),
            ("components", .object(components)),
        ])
    }

    private static func read(_ text: String) throws -> JSON { try JSON.read(Array(text.utf8)) }

    /// Gives the usual errors to each operation that has none of its own.
    private static func adding(_ failure: JSON, to json: JSON) -> JSON {
        guard let members = json.members else { return json }
        return .object(
            members.map { name, value in
                guard name == "responses" else { return (name, adding(failure, to: value)) }
                return (
                    name,
                    value.with(["4XX", "5XX"].filter { value[$0] == nil }.map { ($0, failure) })
                )
            })
    }
}
