package import Encoding
package import SchemaCore

/// The codec of an Avro schema that is just `bytes`, for which Confluent's serializers omit the length.
package struct BareBytesCodec: Codec {
    private let avro: any Codec

    /// Wraps the codec of such a schema.
    package init(_ avro: any Codec) { self.avro = avro }

    /// Whether an Avro schema needs it.
    package static func isNeeded(by text: String) -> Bool {
        let schema = try? JSON(schema: text)
        return (schema?["type"] ?? schema)?.string == "bytes"
    }

    package func decode(_ payload: RawSpan, into writer: inout JSONWriter) throws(DataError) {
        var bytes = [UInt8](zigzag: payload.byteCount)
        unsafe payload.withUnsafeBytes { unsafe bytes.append(contentsOf: $0) }
        try unsafe avro.decode(bytes.span.bytes, into: &writer)
    }

    package func encode(_ value: JSON, into payload: inout [UInt8]) throws(DataError) {
        var bytes: [UInt8] = []
        try avro.encode(value, into: &bytes)
        payload += Self.withoutLength(bytes)
    }

    package func encode(standard value: JSON, into payload: inout [UInt8]) throws(DataError) {
        var bytes: [UInt8] = []
        try avro.encode(standard: value, into: &bytes)
        payload += Self.withoutLength(bytes)
    }

    private static func withoutLength(_ bytes: [UInt8]) -> ArraySlice<UInt8> {
        bytes.drop { $0 >= 0x80 }.dropFirst()
    }
}
