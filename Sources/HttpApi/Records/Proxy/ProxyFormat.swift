import Administration
import Encoding
import KafkaClient
import RecordText
import SchemaClient
import SchemaFormats
import Syscalls

/// How the REST Proxy's clients say that JSON becomes bytes.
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

/// The topic of a call to the REST Proxy, and the schemas for it.
struct ProxyTopic {
    let name: String
    let delivery: Delivery
    let catalog: SchemaCatalog
    private let registry: RegistryClient

    /// Has the topic created where a producer would.
    init(_ name: String, _ call: ApiCall) throws {
        var leaders: TopicLeaders?
        for _ in 0..<20 where leaders == nil {
            do { leaders = try TopicLeaders(of: name, by: call.client) } catch ClientError
                .noSuchTopic
            {
                _ = try call.client.metadata(of: [name], creating: true)
                Thread.sleep(milliseconds: 50)
            }
        }
        self.name = name
        delivery = Delivery(to: try leaders ?? TopicLeaders(of: name, by: call.client), call)
        registry = RegistryClient(OwnRegistry(call))
        catalog = SchemaCatalog(registry)
    }

    /// A schema that a request has in it.
    func parse(_ text: String, as type: SchemaType) throws -> CompiledSchema {
        do {
            return try catalog.compile(
                RegisteredSchema(type, text: text, references: []), named: "the request")
        } catch {
            throw ProxyError(42205, error.description)
        }
    }

    /// The version that a subject has of the schema; nil if it has none.
    func version(of schema: CompiledSchema, under subject: String) -> Int? {
        (try? registry.version(of: schema.registered, under: subject, normalize: false)).map {
            Int($0)
        }
    }

    /// Registers the schema unless the subject has it, which needs fewer rights.
    func register(_ schema: CompiledSchema, under subject: String) throws -> SchemaChoice {
        if let version = version(of: schema, under: subject) {
            return SchemaChoice(subject: subject, version: .number(version))
        }
        let id = try registry.register(schema.registered, under: subject, normalize: false)
        return SchemaChoice(subject: subject, id: Int32(clamping: id))
    }

    func encoder(of part: RecordPart, _ choice: SchemaChoice) -> PartEncoder {
        PartEncoder(part, of: name, choice, usesHeader: false, catalog)
    }
}
