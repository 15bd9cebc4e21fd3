import Encoding
import SchemaCore

/// Checks payloads of JSON text against their schema.
struct JSONCodec: Codec {
    let table: NodeTable

    func decode(_ payload: RawSpan, into writer: inout JSONWriter) throws(DataError) {
        try Self.checkSize(payload.byteCount)
        let bytes: [UInt8] = unsafe payload.withUnsafeBytes { unsafe Array($0) }
        let value: JSON
        do {
            value = try JSON.read(bytes, numbers: .exact)
        } catch {
            throw DataError(
                "the payload is not JSON, or nests too deeply, "
                    + "at line \(error.line), column \(error.column)")
        }
        try check(value, size: bytes.count)
        let start = writer.count
        writer.write(value: value)
        try Self.checkSize(writer.count - start)
    }

    func encode(_ value: JSON, into payload: inout [UInt8]) throws(DataError) {
        let text = value.text(escaping: .minimal).utf8
        try Self.checkSize(text.count)
        try check(value, size: text.count)
        payload += text
    }

    private func check(_ value: JSON, size: Int) throws(DataError) {
        guard value.nests(within: JSONScanner.maxRecordDepth) else {
            throw DataError("the value nests deeper than \(JSONScanner.maxRecordDepth) levels")
        }
        try Validator.check(value, size: size, against: table)
    }

    private static func checkSize(_ count: Int) throws(DataError) {
        guard count <= SchemaLimits.decodedSize else {
            throw DataError("the value has more than \(SchemaLimits.decodedSize) bytes of JSON")
        }
    }
}
