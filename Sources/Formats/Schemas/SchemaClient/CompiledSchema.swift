package import Encoding
import Protobuf
package import SchemaCore
package import SchemaFormats

/// A schema of a registry that has been parsed.
///
/// It compiles the steps for each of its messages once.
package final class CompiledSchema {
    package let registered: RegisteredSchema
    package let type: SchemaType
    /// The bytes of its text, and of those that it refers to.
    let size: Int
    package let schema: any Schema
    /// The cache that has parsed it, and the entry by which that counts it.
    package let cache: SchemaCache
    let entry: SchemaCache.Entry
    /// The codecs by message position; the limit bounds the memory for a file with many messages.
    private var codecs = BoundedCache<[Int], any Codec>(limit: 256)

    init(_ registered: RegisteredSchema, sources: [SchemaSource], _ cache: SchemaCache)
        throws(SchemaError)
    {
        guard let type = SchemaType(rawValue: registered.type) else {
            throw SchemaError("its type \(registered.type) is not known")
        }
        self.registered = registered
        self.type = type
        size = sources.reduce(registered.text.utf8.count) { $0 + $1.text.utf8.count }
        self.cache = cache
        (schema, entry) = try cache.parse(registered.text, as: type, references: sources)
    }

    /// About the memory that it keeps alive, most of which it shares with others.
    package var byteCount: Int { entry.byteCount + size }

    /// The name of its records, or of its first message; nil if they have none.
    package var recordName: String? { try? schema.recordName(message: [0]) }

    /// The position of a Protobuf message; nil if the schema has none of that name.
    package func position(ofMessage name: String) -> [Int]? {
        (schema as? ProtobufSchema)?.position(ofMessage: name)
    }

    /// Appends a payload as JSON.
    package func decode(
        _ payload: RawSpan, message: [Int], into writer: inout JSONWriter
    ) throws(DataError) {
        try codec(message).decode(payload, into: &writer)
    }

    /// Appends the payload of a value; see ``Codec/encode(standard:into:)``.
    package func encode(
        _ value: JSON, isStandard: Bool = false, message: [Int], into payload: inout [UInt8]
    )
        throws(DataError)
    {
        guard !isStandard else { return try codec(message).encode(standard: value, into: &payload) }
        try codec(message).encode(value, into: &payload)
    }

    private func codec(_ message: [Int]) throws(DataError) -> any Codec {
        if let known = codecs[message] { return known }
        do throws(SchemaError) {
            var codec = try schema.codec(message: message)
            if type == .avro, BareBytesCodec.isNeeded(by: registered.text) {
                codec = BareBytesCodec(codec)
            }
            codecs.keep(codec, for: message, cost: 1)
            return codec
        } catch {
            throw DataError(error.description)
        }
    }
}
