import Administration
import ClusterBroker
import Encoding
import KafkaClient
import KafkaProtocol
import RecordText
import SchemaClient
import Text

/// `POST /api/v1/topics/T/records`.
///
/// All records are read before the first one is sent.
enum Producing {
    static func answer(_ call: ApiCall) throws -> HttpAnswer {
        let (topic, body) = (call.parameters[0], try call.body())
        if body["records"] != nil {
            try body.refuseFields(but: [
                "records", "cursor", "start", "stopped", "progress", "unavailable",
            ])
        }
        guard let records = body.items ?? (body["records"] ?? .array([body])).items,
            records.count <= Delivery.mostRecords
        else {
            throw ApiError(400, "records must be a list of at most \(Delivery.mostRecords)")
        }
        let delivery = Delivery(to: try TopicLeaders(of: topic, by: call.client), call)
        let reader = RecordReader(topic: topic, OwnRegistry(call).catalog)
        for (index, json) in records.enumerated() {
            do { try delivery.add(try reader.record(json)) } catch {
                throw refusal(error, of: index)
            }
        }
        delivery.send()
        let results = delivery.entries.map(json)
        if let error = delivery.entries.first?.fate.error,
            results.allSatisfy({ $0["written"]?.boolean == false })
        {
            throw refusal(error, of: 0)
        }
        let written = delivery.entries.count { $0.fate.offset != nil }
        return .json(
            .object([("written", JSON(written)), ("records", .array(results))]),
            status: written == results.count ? 200 : 207)
    }

    private static func refusal(_ error: any Error, of index: Int) -> ApiError {
        var refusal =
            ApiError(encoding: error)
        refusal.message = "records[\(index)]: \(refusal.message)"
        return refusal
    }

    private static func json(_ entry: Delivery.Entry) -> JSON {
        let offset = entry.fate.offset
        let written: JSON = if case .unknown = entry.fate { .null } else { .bool(offset != nil) }
        return .object([
            ("partition", JSON(entry.partition)),
            ("offset", offset.map { JSON($0.rawValue) } ?? .null),
            ("written", written), ("error", JSON(entry.fate.error?.message)),
        ])
    }
}
