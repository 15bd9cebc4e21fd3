import Encoding
import Protobuf
import SchemaCore
import SchemaFormats
import Syscalls

/// Lets programs in other languages ask the schema targets: `compat-tests/formats/schemas` and the benchmarks.
///
/// Each line of its input is a question in JSON, and each line of its output the answer.
///
/// | a question has | the answer has |
/// |---|---|
/// | `type`, `schema`, perhaps `references` (`name`, `schema`) and `message` | `canonical`, `normalized`; or only `error` |
/// | `writer`: another `schema`, perhaps with `references` | `incompatibilities` |
/// | `describe`, for Protobuf | `descriptor`: its `FileDescriptorProto` in Base64 |
/// | `decode`: payloads in Base64 | `decoded`: for each a `json` text or an `error` |
/// | `encode`: JSON texts | `encoded`: for each a `payload` or an `error` |
/// | `decode` and `milliseconds` | `bytesPerSecond` of decoding them for that long |
@main enum SchemaProbe {
    static func main() throws {
        while let line = readLine() {
            let question = try JSON.read(Array(line.utf8))
            let answer: [(String, JSON)]
            do {
                answer = try Self.answer(question)
            } catch {
                answer = [("error", "\(error)")]
            }
            try StandardStream.output.write(JSON.object(answer).text + "\n")
        }
    }

    private static func answer(_ question: JSON) throws -> [(String, JSON)] {
        guard let type = question["type"]?.string.flatMap(SchemaType.init) else {
            throw SchemaError("the question has no type")
        }
        let schema = try parse(question, as: type)
        if let flaw = schema.flaw { throw flaw }
        var answer: [(String, JSON)] = [
            ("canonical", .string(schema.canonicalText)),
            ("normalized", .string(schema.normalizedText)),
        ]
        if question["describe"] != nil, let schema = schema as? ProtobufSchema {
            answer.append(("descriptor", .string(Base64.text(schema.serializedDescriptor))))
        }
        if let writer = question["writer"] {
            let reasons = try schema.incompatibilities(readingAny: parse(writer, as: type))
            answer.append(("incompatibilities", .array(reasons.map(JSON.string))))
        }
        let message = question["message"]?.items?.compactMap(\.integer).map(Int.init) ?? [0]
        if let texts = question["encode"]?.items?.compactMap(\.string) {
            let codec = try schema.codec(message: message)
            answer.append(("encoded", .array(texts.map { encode($0, with: codec) })))
        }
        if let texts = question["decode"]?.items?.compactMap(\.string) {
            let codec = try schema.codec(message: message)
            let payloads = texts.compactMap { Base64.bytes($0) }
            if let milliseconds = question["milliseconds"]?.integer {
                return [("bytesPerSecond", .double(try rate(of: codec, payloads, milliseconds)))]
            }
            answer.append(("decoded", .array(payloads.map { decode($0, with: codec) })))
        }
        return answer
    }

    private static func parse(_ question: JSON, as type: SchemaType) throws -> any Schema {
        let references = (question["references"]?.items ?? []).map {
            SchemaSource(name: $0["name"]?.string ?? "", text: $0["schema"]?.string ?? "")
        }
        return try type.parse(question["schema"]?.string ?? "", references: references)
    }

    private static func encode(_ text: String, with codec: any Codec) -> JSON {
        var payload: [UInt8] = []
        do {
            try codec.encode(JSON.read(Array(text.utf8), numbers: .exact), into: &payload)
            return .object([("payload", .string(Base64.text(payload)))])
        } catch {
            return .object([("error", "\(error)")])
        }
    }

    private static func decode(_ payload: [UInt8], with codec: any Codec) -> JSON {
        var writer = JSONWriter()
        do {
            try unsafe codec.decode(payload.span.bytes, into: &writer)
            return .object([("json", .string(writer.text))])
        } catch {
            return .object([("error", "\(error)")])
        }
    }

    private static func rate(of codec: any Codec, _ payloads: [[UInt8]], _ milliseconds: Int64)
        throws -> Double
    {
        let start = Instant.now()
        let size = payloads.reduce(0) { $0 + $1.count }
        var writer = JSONWriter()
        var rounds = 0
        repeat {
            for payload in payloads {
                writer.removeAll()
                try unsafe codec.decode(payload.span.bytes, into: &writer)
            }
            rounds += 1
        } while Instant.now().milliseconds(since: start) < milliseconds
        return Double(rounds * size) * 1e9 / Double(Instant.now().nanoseconds - start.nanoseconds)
    }
}
