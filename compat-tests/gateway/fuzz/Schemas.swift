// One language of schemas behind one function for libFuzzer. `compat-tests/gateway/fuzz/parsers` compiles this file with it.
// An input is a schema, a zero byte, a payload, a zero byte, and a JSON text.

#if AVRO
private typealias Fuzzed = AvroSchema
#elseif PROTOBUF
private typealias Fuzzed = ProtobufSchema
#else
private typealias Fuzzed = JSONSchema
#endif

/// Is called by libFuzzer for each input.
@_cdecl("LLVMFuzzerTestOneInput")
public func fuzz(_ start: UnsafePointer<UInt8>, _ count: Int) -> CInt {
    let input = Array(UnsafeBufferPointer(start: start, count: count))
    let text = input.prefix { $0 != 0 }
    guard let schema = try? Fuzzed(parsing: String(decoding: text, as: UTF8.self), references: [])
    else { return 0 }
    checkTexts(of: schema)
    guard let codec = try? schema.codec(message: [0]) else { return 0 }
    let rest = input.dropFirst(text.count + 1)
    let end = rest.lastIndex(of: 0) ?? rest.endIndex
    if let json = decoded(Array(rest[..<end]), codec) { checkRoundTrip(of: json, codec) }
    if let payload = encoded(Array(rest[end...].dropFirst()), codec) {
        precondition(decoded(payload, codec) != nil, "what was encoded cannot be decoded")
    }
    return 0
}

/// The texts that a registry would store are the same schema.
private func checkTexts(of schema: Fuzzed) {
    guard let again = try? Fuzzed(parsing: schema.canonicalText, references: []),
        let normalized = try? Fuzzed(parsing: schema.normalizedText, references: [])
    else { preconditionFailure("a printed schema cannot be parsed") }
    precondition(again.canonicalText == schema.canonicalText, "the canonical text changes")
    precondition(normalized.normalizedText == schema.normalizedText, "the normalized text changes")
    let reasons = (try? again.incompatibilities(reading: schema)) ?? []
    precondition(reasons.isEmpty, "a schema cannot read its own data")
}

private func checkRoundTrip(of json: String, _ codec: any Codec) {
    let again = encoded(Array(json.utf8), codec).flatMap { decoded($0, codec) }
    precondition(again == json, "what was printed is not produced again")
}

private func decoded(_ payload: [UInt8], _ codec: any Codec) -> String? {
    var writer = JSONWriter()
    guard (try? codec.decode(payload.span.bytes, into: &writer)) != nil else { return nil }
    return writer.text
}

private func encoded(_ json: [UInt8], _ codec: any Codec) -> [UInt8]? {
    var payload: [UInt8] = []
    guard let value = try? JSON.read(json, numbers: .exact),
        (try? codec.encode(value, into: &payload)) != nil
    else { return nil }
    return payload
}
