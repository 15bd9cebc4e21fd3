import Encoding
import RecordText
import SchemaFormats

/// The REST Proxy's formats, which say how the JSON of a key or a value becomes bytes.
enum ProxyFormat: String {
    case binary, json, string, avro, jsonschema, protobuf

    init(_ type: SchemaType) {
        self = type == .avro ? .avro : type == .json ? .jsonschema : .protobuf
    }

    var schemaType: SchemaType? {
        switch self {
        case .binary, .json, .string: nil
        case .avro: .avro
        case .jsonschema: .json
        case .protobuf: .protobuf
        }
    }

    /// The bytes of a member of an object; nil for null.
    func bytes(of name: String, in object: JSON, as part: RecordPart, _ encoder: PartEncoder?)
        throws -> [UInt8]?
    {
        guard let data = try object.field(name, "JSON", { $0 }) else { return nil }
        switch self {
        case .binary: return try object.field(name, "base64", \.looseBase64)
        case .string: return try object.field(name, "text", \.string).map { Array($0.utf8) }
        case .json: return Array(data.text(escaping: .minimal).utf8)
        case .avro, .jsonschema, .protobuf:
            guard let encoder else {
                throw ProxyError(
                    part == .key ? 42201 : 42202,
                    "the request has a \(part.rawValue), but no schema for it")
            }
            var headers: [(name: String, value: [UInt8]?)] = []
            return try encoder.encode(data, isStandard: true, printed: nil, headers: &headers)
        }
    }
}

// The REST Proxy also takes numbers in quotes, and base64 without its padding.
extension JSON {
    var looseInt32: Int32? { int32 ?? string.flatMap { Int32($0) } }

    var looseBase64: [UInt8]? {
        string.flatMap { JSON.string($0 + "===".prefix(-$0.utf8.count & 3)).base64 }
    }
}
