import ClusterBroker
import Encoding
import KafkaProtocol
import RecordText
import SchemaClient
import SchemaFormats

/// `POST /topics/T` of Confluent's REST Proxy.
enum ProxyV2 {
    static func answer(_ call: ApiCall) -> HttpAnswer {
        let answer: (status: Int, json: JSON)
        do { answer = try produce(call) } catch {
            answer = (ProxyError(error).status, ProxyError(error).json)
        }
        return HttpAnswer(
            answer.status, type: "application/vnd.kafka.v2+json", Array(answer.json.text.utf8))
    }

    private static func produce(_ call: ApiCall) throws -> (status: Int, json: JSON) {
        let format = try format(of: call.request)
        let body = try call.body()
        guard let records = body["records"]?.items, 1...Delivery.maxRecords ~= records.count else {
            throw ProxyError(422, "records must be a list of 1 to \(Delivery.maxRecords)")
        }
        try body.refuseFields(but: [
            "records", "key_schema", "key_schema_id", "value_schema", "value_schema_id",
        ])
        let topic = try ProxyTopic(call.parameters[0], call)
        let key = try encoder(of: .key, body, format, topic)
        let value = try encoder(of: .value, body, format, topic)
        let ids = try [key, value].map {
            try $0?.chosenSchema().registered.id.map { JSON($0) } ?? .null
        }
        for (index, json) in records.enumerated() {
            do {
                try json.refuseFields(but: ["key", "value", "partition"])
                var record = ProducedRecord(
                    key: try format.bytes(of: "key", in: json, as: .key, key),
                    value: try format.bytes(of: "value", in: json, as: .value, value), headers: [])
                record.partition = try json.field("partition", "a whole number", \.looseInt32)
                try topic.delivery.add(record)
            } catch {
                throw ProxyError(
                    ProxyError(error).code, "records[\(index)]: \(ProxyError(error).message)")
            }
        }
        topic.delivery.placeKeys()
        topic.delivery.send()
        let offsets = topic.delivery.entries.map(json)
        return (
            offsets.contains { $0["error_code"]?.integer == 40301 } ? 403 : 200,
            .object([
                ("offsets", .array(offsets)), ("key_schema_id", ids[0]),
                ("value_schema_id", ids[1]),
            ])
        )
    }

    private static func format(of request: RouteRequest) throws -> ProxyFormat {
        let type = (request.header("content-type") ?? "").prefix { $0 != ";" && $0 != " " }
            .lowercased()
        guard type != "application/vnd.kafka.v2+json" else { return .binary }
        for format: ProxyFormat in [.binary, .json, .avro, .jsonschema, .protobuf]
        where type == "application/vnd.kafka.\(format.rawValue).v2+json" {
            return format
        }
        throw ProxyError(
            415,
            "the content type must be application/vnd.kafka.FORMAT.v2+json, with binary, json, avro, jsonschema or protobuf"
        )
    }

    private static func encoder(
        of part: RecordPart, _ body: JSON, _ format: ProxyFormat, _ topic: ProxyTopic
    ) throws -> PartEncoder? {
        guard let type = format.schemaType else { return nil }
        if let id = try body.field(part.rawValue + "_schema_id", "a whole number", \.looseInt32) {
            return topic.encoder(of: part, SchemaChoice(id: id))
        }
        guard let text = try body.field(part.rawValue + "_schema", "text", \.string) else {
            return nil
        }
        return topic.encoder(
            of: part,
            try topic.register(topic.parse(text, as: type), under: part.subject(of: topic.name)))
    }

    private static func json(_ entry: Delivery.Entry) -> JSON {
        let error = entry.outcome.error.map { ProxyError($0) }
        return .object([
            ("partition", error == nil ? JSON(entry.partition) : .null),
            ("offset", entry.outcome.offset.map { JSON($0.rawValue) } ?? .null),
            ("error_code", error.map { JSON($0.code) } ?? .null), ("error", JSON(error?.message)),
        ])
    }
}
