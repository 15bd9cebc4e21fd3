import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaMessages
import KafkaProtocol
import KeyIndex
import KeyLookups
import RecordText
import SchemaFormats
import ServiceMessages

/// The endpoints that look up keys in the index of a topic: one key, a list of keys, or a page.
///
/// An instance serves one HTTP call. `KeyReader` looks the keys up at the partition leaders, and the JSON of each
/// record is appended to `text`, the response body, as soon as the record is found.
final class KeyCalls {
    private let call: ApiCall
    private let query: RecordQuery
    private let reader: KeyReader
    private let serializer: KeySerializer
    private var text: [UInt8] = []

    static var endpoints: [Endpoint] {
        let shown =
            RecordQuery.encodings + ["fields", "keyFormat", "waitFor", "timeoutMs", "partial"]
        let keyed = shown + ["keySchemaId"]
        let paged = shown + ["prefix", "field", "value", "from", "to", "cursor", "limit"]
        return [
            Endpoint(
                "GET", "/topics/{topic}/keys/{key}", query: keyed, pool: .lookups, isQuick: true
            ) {
                try KeyCalls($0).one()
            },
            Endpoint("POST", "/topics/{topic}/keys", query: keyed, pool: .lookups, changes: false) {
                try KeyCalls($0).many()
            },
            Endpoint("GET", "/topics/{topic}/keys", query: paged, pool: .scans) {
                try KeyCalls($0).page()
            },
        ]
    }

    private init(_ call: ApiCall) throws {
        self.call = call
        query = try RecordQuery(call, cuts: false, scans: false)
        let formats = call.formats(of: query.topic)
        let notation =
            try call.query.choice("keyFormat", of: KeyNotation.allCases, { $0.name })
            ?? .plain(formats.keyFormat ?? .text)
        let isPartial: Bool = try call.query.flag("partial")
        reader = KeyReader(of: query.topic, seesAllWrites: true) {
            try Self.ask($0, for: call, isPartial: isPartial)
        }
        // A lookup would reveal whether a masked key exists.
        guard !query.masks.contains(where: { $0.first == "key" }) else {
            throw ApiError(403, "strom.api.masked.fields applies to the keys of this topic")
        }
        let id = try call.query.integer("keySchemaId", in: 0...Int64(Int32.max)).map { Int32($0) }
        guard notation == .schema || id == nil else {
            throw ApiError(400, "keySchemaId needs keyFormat=schema")
        }
        serializer = KeySerializer(notation, schemaID: id) {
            formats.schemas(of: .key, OwnRegistry(call).catalog)
        }
        guard let places = call.query.text("waitFor") else { return }
        guard call.beginWaiting() else { throw ApiError.mustWait }
        try reader.wait(for: places, timeoutMs: query.timeoutMs)
    }

    /// Sends a lookup to the partition leaders; the local index answers for this broker's partitions.
    ///
    /// The local shortcut bypasses the Kafka request path, which enforces quotas, so it is used only if there are none.
    static func ask(
        _ request: LookUpKeysRequest, for call: ApiCall, isPartial: Bool = false,
        partitioner: KeyPartitioner? = nil
    ) throws -> [LookUpKeysResponse] {
        let broker: BrokerCore = call.broker
        let image: MetadataImage = broker.image
        let index: IndexService? = image.quotas.isEmpty ? broker.service(IndexService.self) : nil
        func answerHere(_ request: LookUpKeysRequest) -> LookUpKeysResponse? {
            index?.answerAtOnce(request, on: broker, mayBlock: call.mayWait).flatMap {
                $0.errorCode == 0 ? $0 : nil
            }
        }
        let topic: TopicImage? = image.topics[request.topic]
        let leadsAll: Bool = topic?.partitions.allSatisfy { $0.leader == broker.nodeID } ?? false
        if let topic, leadsAll {
            var own: LookUpKeysRequest = request
            own.partitions = Array(0..<Int32(topic.partitions.count))
            if let answer = answerHere(own) { return [answer] }
        }
        guard call.beginWaiting() else { throw ApiError.mustWait }
        let answers = try call.client.askLeaders(
            request, isPartial: isPartial, partitioner: partitioner,
            own: index == nil || leadsAll ? nil : (broker.nodeID, answerHere),
            currentLeader: { broker.image.topics[request.topic]?.allPartitions.leader(of: $0) })
        for answer in answers where answer.errorCode == ErrorCode.invalidConfig.rawValue {
            throw ApiError(
                409, "topic \(request.topic): \(answer.errorMessage ?? "")",
                advice: "The topic's setting strom.index makes one: key, or key,value.FIELD.")
        }
        return answers
    }

    /// Looks up the key in the URL; the status is 404 if the key is unknown or deleted.
    private func one() throws -> HttpAnswer {
        var known: FoundKey?
        text += "{\"record\":".utf8
        try reader.find([try Self.checked(call.parameters[1])], by: serializer) { found in
            known = found
            try write(found)
        }
        guard let known, known.current == nil else { return answer() }
        let reason = known.hits.first.map {
            "the key was deleted at offset \($0.offset) of partition \($0.partition)"
        }
        let error = ApiError(404, reason ?? "topic \(query.topic) has no record with this key")
        // Drops the error's closing brace, so that more members can follow.
        text = Array(error.json.text.utf8.dropLast())
        writeOthers(of: known)
        return answer(404)
    }

    /// Looks up the keys in the request body; a key without a record gives null.
    private func many() throws -> HttpAnswer {
        let body = try call.body()
        let most = LookUpKeysRequest.maxKeys
        guard let given = body["keys"]?.items, body.members?.count == 1, given.count <= most else {
            throw ApiError(400, "the body must be {\"keys\": [...]}, with at most \(most) keys")
        }
        let keys = try given.map { json in
            let isNumber = json.string == nil && [.int, .long].contains(serializer.notation.format)
            if serializer.notation == .schema || isNumber { return json.text }
            guard let text = json.string else {
                throw ApiError(
                    400, "each key must be a string",
                    advice: "A number needs the key format int or long.")
            }
            return text
        }
        text += "{\"records\":[".utf8
        try reader.find(keys, by: serializer, list)
        text += "]".utf8
        return answer()
    }

    /// Returns one page of the records with a key prefix, a range of keys or an indexed field value, and the cursor of the next page.
    private func page() throws -> HttpAnswer {
        let field = call.query.text("field")
        let value = call.query.text("value")
        let prefix = call.query.text("prefix")
        guard (field == nil) == (value == nil), field == nil || prefix == nil, field != ""
        else {
            throw ApiError(400, "give a prefix, or a field with its value")
        }
        let search = try KeySearch(
            field: field, text: Self.checked(value ?? prefix ?? ""),
            from: call.query.text("from").map(Self.checked),
            to: call.query.text("to").map(Self.checked), serializer.notation)
        let indexed = field.flatMap(IndexedField.init)
        if let indexed { try query.checkOpen(indexed, in: reader) }
        guard let start = Base64.bytes(ofAddress: call.query.text("cursor") ?? "") else {
            throw ApiError(400, "the cursor is not valid", advice: "Send it as a page gave it.")
        }
        text += "{\"records\":[".utf8
        let next = try reader.page(
            search, at: start, limit: query.limit,
            where: { try query.hides(indexed, in: $0) == false }, list)
        text += "],\"cursor\":\(JSON(next.map(Base64.address)).text)".utf8
        if field != nil { text += ",\"undecodable\":\(reader.undecodableCount)".utf8 }
        return answer()
    }

    /// Returns a key from the URL.
    ///
    /// URL decoding replaces invalid UTF-8 with U+FFFD. Such a key is refused, because a different key would be looked
    /// up.
    private static func checked(_ given: String) throws -> String {
        guard !given.unicodeScalars.contains(where: { $0.value == 0xFFFD }) else {
            throw ApiError(
                400, "the address has bytes that are no text",
                advice: "Send them with keyFormat=base64.")
        }
        return given
    }

    /// Appends a record to the open JSON array.
    private func list(_ found: FoundKey) throws {
        if text.last != UInt8(ascii: "[") { text.append(UInt8(ascii: ",")) }
        try write(found)
    }

    private func write(_ found: FoundKey) throws {
        guard found.current != nil else { return text += "null".utf8 }
        try found.show { record, place, partition in
            let json = try query.writer.text(of: record, at: place, in: partition)
            try query.memory.need(2 * (text.count + json.count), for: .page)
            text += json
            // Reopens the record's JSON object for `alsoIn`.
            text.removeLast()
        }
        writeOthers(of: found)
        text.append(UInt8(ascii: "}"))
    }

    private func writeOthers(of found: FoundKey) {
        if let others = found.others { text += ",\"alsoIn\":\(others.text)".utf8 }
    }

    /// Adds `readUpTo` and any `missingPartitions` to the open JSON object, and closes the response body.
    private func answer(_ status: Int = 200) -> HttpAnswer {
        if !reader.missingPartitions.isEmpty {
            text +=
                ",\"missingPartitions\":\(JSON.array(reader.missingPartitions.map { JSON($0) }).text)"
                .utf8
        }
        text += ",\"readUpTo\":\(JSON.array(reader.offsets.map { JSON($0) }).text)}\n".utf8
        return HttpAnswer(status, type: "application/json", text)
    }
}
