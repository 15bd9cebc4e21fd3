import Encoding
import JSONSchemas
package import SchemaCore

/// The JSON of Connect's `JsonConverter`: an object with exactly the members `schema` and `payload`.
///
/// Its schema is translated to the JSON Schema that Confluent's converter would register, so both
/// give the same columns.
package enum ConnectSchema {
    private static let primitives: [String: (json: String, connect: String)] = [
        "int8": ("integer", "int8"), "int16": ("integer", "int16"), "int32": ("integer", "int32"),
        "int64": ("integer", "int64"), "float": ("number", "float32"),
        "double": ("number", "float64"), "boolean": ("boolean", "boolean"),
        "string": ("string", "string"), "bytes": ("string", "bytes"),
    ]

    /// Parses the text of the member `schema`.
    package static func parse(_ text: String) throws(SchemaError) -> any Schema {
        try SchemaLimits.checkSize(of: text)
        return try JSONSchema(parsing: translated(JSON(schema: text)).text, references: [])
    }

    /// Returns the name of the struct that a whole key in Connect's JSON is; nil for any other key.
    ///
    /// Keys with two different names are two keys, although their identities are equal.
    package static func structName(of key: [UInt8]) -> String? {
        let text: RawSpan = unsafe key.span.bytes
        guard mayBegin(text), let place = split(text, expecting: nil)?.schema,
            let schema = JSON(reading: Array(key[place])), schema["type"] == "struct"
        else { return nil }
        return schema["name"]?.string
    }

    /// Whether the text is an object whose first member may be one of the two.
    @inline(__always) static func mayBegin(_ text: RawSpan) -> Bool {
        var scanner = JSONScanner(text)
        guard scanner.enter("{"), scanner.peek() == "\"" else { return false }
        let name = text.extracting(droppingFirst: scanner.position + 1).extracting(first: 7)
        return name.spells("schema\"") || name.spells("payload")
    }

    /// Finds the two members; a schema that is the expected route's is only compared, and not scanned.
    static func split(_ text: RawSpan, expecting route: Route?)
        -> (schema: Range<Int>, payload: Range<Int>, isExpected: Bool)?
    {
        var scanner = JSONScanner(text)
        var schema: Range<Int>?
        var payload: Range<Int>?
        var isExpected = false
        guard scanner.enter("{") else { return nil }
        repeat {
            let name = text.extracting(scanner.name())
            if payload == nil, name.spells("payload") {
                payload = scanner.value()
                continue
            }
            guard schema == nil, name.spells("schema"), scanner.peek() == "{" else { return nil }
            let start = scanner.position
            if let route, route.begins(text.extracting(droppingFirst: start)) {
                isExpected = true
                scanner.position += route.bytes.count
            } else {
                scanner.value()
            }
            schema = start..<scanner.position
        } while scanner.hasMore(before: "}")
        guard scanner.finish(), let schema, let payload else { return nil }
        return (schema, payload, isExpected)
    }

    private static func translated(_ schema: JSON?) throws(SchemaError) -> JSON {
        guard let schema, let type = schema["type"]?.string else { throw foreign }
        var members: [(String, JSON)]
        switch type {
        case "struct":
            guard let fields = schema["fields"]?.items else { throw foreign }
            var properties: [(String, JSON)] = []
            for field in fields {
                guard let name = field["field"]?.string else { throw foreign }
                properties.append((name, try translated(field)))
            }
            members = [
                ("type", "object"), ("properties", .object(properties)),
                ("additionalProperties", .bool(false)),
            ]
        case "array": members = [("type", "array"), ("items", try translated(schema["items"]))]
        case "map" where schema["keys"]?["type"] == "string":
            members = [
                ("type", "object"), ("additionalProperties", try translated(schema["values"])),
            ]
        // A map with other keys is an array of pairs, which stays JSON text.
        case "map": members = []
        default:
            guard let (json, connect) = primitives[type] else { throw foreign }
            members = [("type", .string(json)), ("connect.type", .string(connect))]
        }
        if let name = schema["name"]?.string { members.append(("title", .string(name))) }
        if let parameters = schema["parameters"] {
            members.append(("connect.parameters", parameters))
        }
        return .object(members)
    }

    private static var foreign: SchemaError { SchemaError("it is no schema of Kafka Connect") }
}
