import Avro
import JSONSchemas
package import SchemaCore
package import SchemaFormats

/// How the payloads with one frame, or with one inline schema of Connect, are decoded.
package final class Route {
    package let schema: any Schema
    package let id: Int32?
    /// Nil for Connect's JSON.
    package let frame: SchemaFrame?
    /// The full name of the message or the record, or the schema's title.
    package let name: String?
    package var plan: Plan?
    /// Why there is no plan.
    package var error: DataError?
    /// Whether its payloads are JSON text.
    package let isJSON: Bool
    /// The frame or the inline schema, as records have it.
    let bytes: [UInt8]
    let isInline: Bool
    var isCompiled: Bool = false
    /// Nil until the supplier has been asked.
    var belongsToTopic: Bool?
    var mayBelongToTopic: Bool?
    /// Nil until ``TopicKeys`` has tried to compile it.
    var identity: KeyIdentity??
    var converter: KeyConverter?
    /// The numbers of the paths that begin like a member of Connect's envelope, but lead to a column.
    var columnPaths: Set<Int> = []
    private var codec: (any SchemaCore.Codec)?

    /// The route of payloads that name no schema; the caller gives it its plan.
    package convenience init(_ schema: any Schema, id: Int32?) {
        self.init(schema, id: id, bytes: [])
    }

    init(_ schema: any Schema, id: Int32? = nil, frame: SchemaFrame? = nil, bytes: [UInt8]) {
        self.schema = schema
        self.id = id
        self.frame = frame
        self.bytes = bytes
        isJSON = schema is JSONSchema
        isInline = frame == nil && !bytes.isEmpty
        name = try? schema.recordName(message: frame?.message ?? [])
    }

    /// The member `schema` of Connect's JSON.
    package var inlineSchema: String? { isInline ? String(decoding: bytes, as: UTF8.self) : nil }

    /// About its memory; an inline schema takes many times its text, and the router counts others.
    var byteCount: Int { 1_024 + 16 * bytes.count + (plan?.byteCount ?? 0) }

    /// Appends a payload as JSON.
    package func print(_ payload: RawSpan, into writer: inout JSONWriter) throws(DataError) {
        if bytes.isEmpty, let error { throw error }
        if codec == nil {
            do throws(SchemaError) {
                let plain = try schema.codec(message: frame?.message ?? [])
                let isBare = (schema as? AvroSchema).map { $0.types[$0.root].kind } == .bytes
                codec = isBare ? BareBytesCodec(plain) : plain
            } catch {
                throw DataError(error.description)
            }
        }
        try codec?.decode(payload, into: &writer)
    }

    /// Whether the text begins with its bytes.
    @inline(__always) func begins(_ text: RawSpan) -> Bool { Self.begins(text, with: bytes) }

    @inline(__always) private static func begins(_ text: RawSpan, with bytes: [UInt8]) -> Bool {
        guard !bytes.isEmpty else { return false }
        return unsafe text.begins(with: bytes.span.bytes)
    }
}
