import Bytes
package import KafkaProtocol
import Protobuf
import SchemaCore

/// Converts the MetricsData that a client has pushed into a request for the collector (KIP-714).
///
/// The message is validated and written anew, field by field. So the collector can decode a request that has the pushes of many clients, and
/// no part of a push can pass for one of the broker's labels.
package struct ClientPayload {
    /// Why a push is refused.
    package enum Flaw: Error, Equatable {
        case tooLarge
        case tooFrequent
        case malformed(String)
    }

    private let input: [UInt8]
    private let prefixes: [String]
    /// The names of labels that only the broker may set, in the form of ``folded(_:)``.
    private let reserved: [[UInt8]]
    private var metricCount: Int = 0

    /// Attributes may nest, and this keeps a client from overflowing the stack.
    private static let maxDepth: Int = 16

    /// Decompresses a push to at most `limit` bytes.
    package static func expanded(_ payload: [UInt8], _ codec: KafkaProtocol.Codec, limit: Int)
        throws(Flaw) -> [UInt8]
    {
        var buffer = ByteBuffer()
        do throws(RecordBatchError) {
            unsafe try Decompression.expand(
                payload.span.bytes, codec: codec, limit: limit, into: &buffer)
        } catch {
            if case .expandsTooFar = error { throw .tooLarge }
            throw .malformed("it is not in the format of \(codec.name)")
        }
        return buffer.copiedBytes
    }

    /// Returns the subscribed metrics with the labels, as an ExportMetricsServiceRequest; empty if there are none.
    ///
    /// `prefixes` are those of the subscribed names, or `*`. The request may have twice `limit` bytes.
    package static func request(
        of metrics: [UInt8], limit: Int, prefixes: [String], labels: [String: String]
    ) throws(Flaw) -> [UInt8] {
        // Prometheus makes job and instance of the service's attributes.
        let reserved = Array(labels.keys) + ["service.namespace", "job", "instance", "__name__"]
        var copier = ClientPayload(
            input: metrics, prefixes: prefixes,
            reserved: reserved.map { folded(Array($0.utf8)[...]) })
        var attributes: [UInt8] = []
        attributes.put(1, attributes: labels)
        do throws(DataError) {
            if let request = try copier.resources(
                adding: attributes, upTo: 2 * limit + attributes.count)
            {
                return request
            }
        } catch {
            throw .malformed(error.reason)
        }
        throw .tooLarge
    }

    private init(input: [UInt8], prefixes: [String], reserved: [[UInt8]]) {
        self.input = input
        self.prefixes = prefixes
        self.reserved = reserved
    }

    /// Copies all resources and adds the labels to each; nil if the result has too many bytes.
    private mutating func resources(adding labels: [UInt8], upTo maxBytes: Int) throws(DataError)
        -> [UInt8]?
    {
        var output: [UInt8] = []
        var open: (resource: [UInt8], start: Int)?
        var reader = WireReader(input, input.indices)
        while let field = try reader.next() {
            guard field.number == 1, let (resource, scopes) = try resourceMetrics(field) else {
                continue
            }
            // Java's client repeats its resource for each metric.
            if open?.resource != resource {
                if let open { output.end(1, .bytes, from: open.start) }
                open = (resource, output.begin(1, .bytes))
                output.put(1, bytes: resource + labels)
            }
            output += scopes
            guard output.count <= maxBytes else { return nil }
        }
        if let open { output.end(1, .bytes, from: open.start) }
        return output
    }

    /// The content of the resource, and the fields with its metrics; nil if none of them is subscribed.
    private mutating func resourceMetrics(_ whole: WireField) throws(DataError) -> (
        [UInt8], [UInt8]
    )? {
        var resource: [UInt8] = []
        var scopes: [UInt8] = []
        var reader = try content(of: whole)
        metricCount = 0
        while let field = try reader.next() {
            if field.number == 1 {
                _ = try copyFields(of: field, .resource, depth: 0, to: &resource)
            }
            if field.number == 2 { try copy(field, .message(.scopeMetrics), depth: 0, to: &scopes) }
        }
        return metricCount > 0 ? (resource, scopes) : nil
    }

    /// Returns false if the message is to be left out because of its name.
    private mutating func copyFields(
        of whole: WireField, _ message: OtlpMessage, depth: Int, to output: inout [UInt8]
    ) throws(DataError) -> Bool {
        guard depth < Self.maxDepth else { throw DataError("an attribute nests too deeply") }
        var reader = try content(of: whole)
        var lacksName = message == .metric || message == .attribute
        while let field = try reader.next() {
            guard let type = message.field(field.number) else { continue }
            try copy(field, type, depth: depth + 1, to: &output)
            guard field.number == 1 else { continue }
            let name = input[field.content]
            if message == .attribute, reserved.contains(Self.folded(name)) { return false }
            if message == .metric,
                !prefixes.contains(where: { $0 == "*" || name.starts(with: $0.utf8) })
            {
                return false
            }
            lacksName = false
        }
        if message == .metric, !lacksName { metricCount += 1 }
        return !lacksName
    }

    private mutating func copy(
        _ field: WireField, _ type: OtlpMessage.Field, depth: Int, to output: inout [UInt8]
    ) throws(DataError) {
        switch type {
        case .numbers(let wire) where field.type == .bytes:
            var reader = try content(of: field)
            let start = output.begin(field.number, .bytes)
            while !reader.isAtEnd { output.put(bits: try reader.bits(wire), as: wire) }
            output.end(field.number, .bytes, from: start)
        case .number(let wire), .numbers(let wire):
            try Self.expect(wire, field)
            output.put(field.number, bits: field.bits, as: wire)
        case .text:
            try Self.expect(.bytes, field)
            output.put(field.number, text: String(decoding: input[field.content], as: UTF8.self))
        case .bytes:
            try Self.expect(.bytes, field)
            output.put(field.number, bytes: Array(input[field.content]))
        case .message(let message):
            let before = output.count
            let start = output.begin(field.number, .bytes)
            if try copyFields(of: field, message, depth: depth, to: &output) {
                output.end(field.number, .bytes, from: start)
            } else {
                output.removeLast(output.count - before)
            }
        }
    }

    private func content(of field: WireField) throws(DataError) -> WireReader {
        try Self.expect(.bytes, field)
        return WireReader(input, field.content)
    }

    private static func expect(_ type: WireType, _ field: WireField) throws(DataError) {
        guard field.type == type else {
            throw DataError("field \(field.number) has the wrong type")
        }
    }

    /// A name as stores of metrics may spell it: `Client.ID` becomes `client_id`.
    private static func folded(_ name: ArraySlice<UInt8>) -> [UInt8] {
        var result: [UInt8] = []
        for byte in name {
            switch Unicode.Scalar(byte) {
            case "a"..."z", "A"..."Z", "0"..."9": result.append(byte | 0x20)
            default: if result.last != UInt8(ascii: "_") { result.append(UInt8(ascii: "_")) }
            }
        }
        return result
    }
}
