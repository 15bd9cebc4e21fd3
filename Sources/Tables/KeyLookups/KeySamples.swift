import Encoding
import Fields
import SchemaCore
import ServiceMessages
import Syscalls

/// Learns how a topic's keys in JSON store their dates and decimals, from one key of each schema.
final class KeySamples {
    /// Returns the first stored key that has the prefix and is not less than `start`.
    typealias FirstKey = (_ prefix: [UInt8], _ start: [UInt8]) throws -> [UInt8]?

    /// The limit on inline schemas, each of which costs one request.
    private static let maxSchemas: Int = 1000

    private var inline: Result<[KeyConverter], any Error>?
    /// The converters by the schema id prefix of their keys; nil for a prefix that no key has.
    private var framed: [[UInt8]: KeyConverter?] = [:]

    /// The converter for the keys of a JSON Schema; nil if there are none.
    func converter(of schema: any Schema, behind frame: [UInt8], _ first: FirstKey) throws
        -> KeyConverter?
    {
        if let known = framed[frame] { return known }
        let found = try first(frame, []).map {
            KeyConverter(
                schema, like: try? JSON.read(Array($0.dropFirst(frame.count)), numbers: .exact))
        }
        framed[frame] = .some(found)
        return found
    }

    /// A converter for each schema that keys in Connect's JSON have.
    func inlineConverters(_ first: FirstKey) throws -> [KeyConverter] {
        let all = inline ?? Result { try Self.listInline(first) }
        inline = all
        return try all.get()
    }

    /// Lists the inline schemas; keys with the same schema are adjacent in the index, so each request skips to the next schema.
    private static func listInline(_ first: FirstKey) throws -> [KeyConverter] {
        var all: [KeyConverter] = []
        var count = 0
        for prefix in [#"{"schema":{"type""#, #"{"schema": {"type""#] {
            var start: [UInt8] = []
            while let key = try first(Array(prefix.utf8), start) {
                count += 1
                guard count <= maxSchemas else {
                    throw Failure(
                        "the key is not stored as it is given, and the topic's keys have more than \(maxSchemas) schemas by which it could be read"
                    )
                }
                let text = unsafe key.span.bytes
                var scanner = JSONScanner(text)
                _ = scanner.enter("{")
                _ = scanner.name()
                let place = scanner.value()
                let end = scanner.hasMore(before: "}") ? place.upperBound : WantedKey.maxWholeBytes
                start = key.prefix(end) + [0xff]
                guard let schema = try? ConnectSchema.parse(text.extracting(place).string) else {
                    continue
                }
                all.append(
                    KeyConverter(schema, like: (try? JSON.read(key, numbers: .exact))?["payload"]))
            }
        }
        return all
    }
}
