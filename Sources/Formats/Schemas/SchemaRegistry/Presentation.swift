import Encoding
import Protobuf
import SchemaClient
import SchemaCore

/// Makes an answer of a version, in the `format` and `referenceFormat` that a request asks for.
struct Presentation {
    private let state: RegistryState
    private let call: Call
    private var version: Version

    init(
        of version: Version, _ call: Call, _ state: RegistryState, _ parsed: inout ParsedSchemas
    ) throws(RegistryResponse) {
        self.state = state
        self.call = call
        self.version = version
        let format = call["format"]
        let qualifies = call["referenceFormat"] == "qualified"
        guard format != nil || qualifies else { return }
        var definition = version.schema.definition
        switch (format, definition.type) {
        case ("serialized", "PROTOBUF"):
            let schema = try parsed.schema(of: version, in: state.table) as? ProtobufSchema
            if let schema { definition.text = Base64.text(schema.serializedDescriptor) }
        case ("resolved", "AVRO"):
            let schema = try parsed.schema(of: version, in: state.table)
            guard let text = schema.inlinedText else {
                throw RegistryResponse(
                    error: 42209, "With its references written out, the schema nests too deep")
            }
            definition.text = text
        default: guard qualifies else { return }
        }
        if qualifies {
            definition.references = definition.references.map {
                $0.seen(from: version.subject.description)
            }
        }
        self.version.schema = StoredSchema(definition, digest: version.schema.guid)
    }

    /// All that is known of a version.
    static func body(of version: Version) -> [UInt8] {
        version.schema.body(
            after: RecordKey.schema(version.key).members + [("id", JSON(version.id))],
            before: version.isDeleted ? [("deleted", .bool(true))] : [])
    }

    var whole: [UInt8] { Self.body(of: version) }

    /// Nothing but the text, which for Protobuf is no JSON.
    var text: [UInt8] { Array(version.schema.definition.text.utf8) }

    /// The answer to a registration.
    func registered(withUnchecked pattern: String?) -> [UInt8] {
        let warning: String? = pattern.map {
            "Strom cannot check the pattern \($0), so it refuses no value"
        }
        return version.schema.body(
            after: [("id", JSON(version.id)), ("version", JSON(version.number))],
            before: warning.map { [("warning", .string($0))] } ?? [])
    }

    /// The answer to a lookup by id or GUID, which names the version only if the request names a subject.
    var schema: [UInt8] {
        var tail: [(String, JSON)] = []
        if call.has("includeSubjects") {
            let subjects: [JSON] = Listing(call, state).holders(like: version, withNumbers: false)
            tail.append(("subjects", .array(subjects)))
        }
        if call.has("fetchMaxId") {
            tail.append(("maxId", JSON(state.highestID(in: version.subject.context))))
        }
        return version.schema.body(
            after: call["subject"] == nil ? [] : RecordKey.schema(version.key).members, before: tail
        )
    }
}
