import ClusterBroker
import Encoding
import Filtering
import KafkaProtocol
import RecordText
import SchemaClient
import SchemaFormats
import Syscalls
import Telemetry
import UserInput

/// Serves `POST /v3/clusters/C/topics/T/records` of Confluent's REST Proxy.
///
/// The body is a sequence of JSON objects, one for each record. The answer has a line for each, with its own error
/// code. The listener brings a chunked body in parts, each as a call of its own.
final class ProxyV3 {
    /// How a key or a value is encoded, and the members that describe its schema in the answer.
    private struct PartFormat {
        let format: ProxyFormat
        var encoder: PartEncoder?
        var schema: [(String, JSON)] = []
    }

    private let topic: ProxyTopic
    private var forms: [String: PartFormat] = [:]

    private init(_ topic: ProxyTopic) { self.topic = topic }

    static func answer(_ call: ApiCall) -> HttpAnswer {
        do {
            return try lines(for: call)
        } catch {
            return .json(ProxyError(error).json, status: ProxyError(error).status)
        }
    }

    private static func lines(for call: ApiCall) throws -> HttpAnswer {
        let body = try call.bodyText()
        // Bad UTF-8 fails only its own request, so such a body is split as if it were ASCII.
        let text = unsafe body.span.bytes.isUTF8 ? body : body.map { min($0, 0x7f) }
        let places = JSONText.values(in: unsafe text.span.bytes, limit: Delivery.maxRecords + 1)
        guard 1...Delivery.maxRecords ~= places.count else {
            throw ProxyError(42206, "the body must have 1 to \(Delivery.maxRecords) requests")
        }
        let lines = results(of: places, in: body, call).map { $0.text + "\r\n" }
        var answer = HttpAnswer(200, type: "application/json", Array(lines.joined().utf8))
        // After a syntax error nobody knows where the next request begins.
        if call.streamNumber != nil,
            unsafe JSONText(text.span.bytes.extracting(places[places.count - 1])) == nil
        {
            answer.headers.append(("Connection", "close"))
        }
        return answer
    }

    private static func results(of places: [Range<Int>], in body: [UInt8], _ call: ApiCall)
        -> [JSON]
    {
        let proxy: ProxyV3
        do { proxy = ProxyV3(try ProxyTopic(call.parameters[1], call)) } catch {
            return Array(repeating: refusal(error), count: places.count)
        }
        let added = places.map { place in Result { try proxy.add(Array(body[place])) } }
        proxy.topic.delivery.placeKeys()
        proxy.topic.delivery.send()
        return added.map { result in
            do {
                let (index, parts) = try result.get()
                return .object(try members(of: proxy.topic.delivery.entries[index], call) + parts)
            } catch {
                return refusal(error)
            }
        }
    }

    /// Formats an error; version 3 has its own codes for a missing topic and for a record that the broker refuses.
    private static func refusal(_ error: any Error) -> JSON {
        let error = ProxyError(error)
        return ProxyError(
            error.code == 40401 ? 40403 : error.code == 50002 ? 40002 : error.code, error.message
        ).json
    }

    private static func members(of entry: Delivery.Entry, _ call: ApiCall) throws -> [(
        String, JSON
    )] {
        if let error = entry.outcome.error { throw error }
        return [
            ("error_code", .int(200)), ("cluster_id", .string(call.parameters[0])),
            ("topic_name", .string(call.parameters[1])), ("partition_id", JSON(entry.partition)),
            ("offset", JSON(entry.outcome.offset?.rawValue ?? -1)),
            ("timestamp", .string(Timestamp(rawValue: entry.timestamp).iso8601)),
        ]
    }

    /// Adds a request's record to the delivery.
    private func add(_ text: [UInt8]) throws -> (index: Int, parts: [(String, JSON)]) {
        guard let json = try? JSON.read(text, numbers: .exact) else {
            throw InputError("the request is not JSON; those without an answer were not read")
        }
        try json.refuseFields(but: ["partition_id", "headers", "key", "value", "timestamp"])
        var record = ProducedRecord(key: nil, value: nil, headers: [])
        record.partition = try json.field("partition_id", "a whole number", \.looseInt32)
        record.timestamp = try json.field("timestamp", "a time") {
            try? PointInTime($0.string ?? $0.text).milliseconds
        }
        for header in try json.field("headers", "a list", \.items) ?? [] {
            try header.refuseFields(but: ["name", "value"])
            guard let name = header["name"]?.string else {
                throw InputError("a header has no field name")
            }
            record.headers.append((name, try header.field("value", "base64", \.looseBase64)))
        }
        var parts: [(String, JSON)] = []
        for part in RecordPart.allCases {
            guard let members = try json.field(part.rawValue, "an object", \.members) else {
                continue
            }
            let choice = JSON.object(members.filter { $0.0 != "data" })
            let form = try forms[part.rawValue + choice.text] ?? form(of: part, choice)
            forms[part.rawValue + choice.text] = form
            record[part] = try form.format.bytes(
                of: "data", in: .object(members), as: part, form.encoder)
            let told: [(String, JSON)] = [
                ("type", .string(form.format.rawValue.uppercased())),
                ("size", JSON(record[part]?.count ?? 0)),
            ]
            parts.append((part.rawValue, .object(told + form.schema)))
        }
        try topic.delivery.add(record)
        return (topic.delivery.entries.count - 1, parts)
    }

    private func form(of part: RecordPart, _ json: JSON) throws -> PartFormat {
        try json.refuseFields(but: [
            "type", "subject", "subject_name_strategy", "schema_id", "schema_version", "schema",
        ])
        let given = Set((json.members ?? []).filter { $0.1 != .null }.map(\.0))
        let format = try json.field("type", "BINARY, JSON, STRING, AVRO, JSONSCHEMA or PROTOBUF") {
            $0.string.flatMap { ProxyFormat(rawValue: $0.lowercased()) }
        }
        if let format, format.schemaType == nil {
            guard given.count == 1 else { throw InputError("this type takes no schema") }
            return PartFormat(format: format)
        }
        guard given.contains("type") == given.contains("schema"),
            ["schema", "schema_id", "schema_version"].count(where: given.contains) <= 1
        else {
            throw InputError(
                "name the schema by schema_id, by schema_version, or by type and schema")
        }
        let choice = try choice(of: part, json, format?.schemaType)
        let encoder = topic.encoder(of: part, choice)
        let schema = try encoder.chosenSchema()
        let subject = choice.subject ?? ""
        let version =
            choice.id == nil ? schema.registered.version : topic.version(of: schema, under: subject)
        return PartFormat(
            format: ProxyFormat(schema.type), encoder: encoder,
            schema: [
                ("subject", .string(subject)), ("schema_id", JSON(schema.registered.id ?? -1)),
                ("schema_version", version.map { JSON($0) } ?? .null),
            ])
    }

    private func choice(of part: RecordPart, _ json: JSON, _ type: SchemaType?) throws
        -> SchemaChoice
    {
        let id = try json.field("schema_id", "a whole number", \.looseInt32)
        var subject = try json.field("subject", "text", \.string) ?? part.subject(of: topic.name)
        var schema = try id.map { try topic.catalog.schema(.id($0), near: subject) }
        if let type, let text = try json.field("schema", "text", \.string) {
            schema = try topic.parse(text, as: type)
        }
        switch (try json.field("subject_name_strategy", "text", \.string), schema?.recordName) {
        case (nil, _), ("TOPIC_NAME", _): break
        case ("RECORD_NAME", let name?): subject = name
        case ("TOPIC_RECORD_NAME", let name?): subject = "\(topic.name)-\(name)"
        default:
            throw InputError(
                "the subject_name_strategy is not known, or needs a schema with a name")
        }
        if let schema, id == nil { return try topic.register(schema, under: subject) }
        let version = try json.field("schema_version", "a whole number", \.looseInt32)
        return SchemaChoice(subject: subject, version: version.map { .number(Int($0)) }, id: id)
    }
}
