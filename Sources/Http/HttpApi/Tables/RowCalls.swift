import ClusterBroker
import Encoding
import KafkaClient
import KafkaProtocol
import RecordText
import TableReading
import TableWriting

/// Inserts, updates and deletes the rows of a table.
enum RowCalls {
    static var endpoints: [Endpoint] {
        [
            Endpoint("POST", "/topics/{topic}/rows", query: ["topicId"], pool: .writes) {
                try write($0)
            },
            Endpoint(
                "POST", "/topics/{topic}/rows/preview", query: ["topicId"], pool: .writes,
                changes: false
            ) {
                .json(try preview($0))
            },
            Endpoint("POST", "/topics/{topic}/barrier", changes: false) {
                .json(try ReadBarrier($0).json())
            },
        ]
    }

    /// Checks and encodes all changes of a call, before any of them is written.
    private static func encode(_ body: JSON, _ call: ApiCall, in transaction: String? = nil) throws
        -> (
            records: [ProducedRecord], warning: String?
        )
    {
        guard let items = body["rows"]?.items, items.count <= Delivery.maxRecords else {
            throw ApiError(400, "rows must be a list of at most \(Delivery.maxRecords)")
        }
        let changes: [RowChange] = try items.enumerated().map { index, json in
            do throws(TableWriteError) { return try RowChange(json) } catch {
                throw ApiError(400, "rows[\(index)]: \(error.message)")
            }
        }
        // The index does not have the rows of an open transaction.
        if let transaction, try !ImportTransaction(transaction, for: call).sequences.isEmpty,
            let index = changes.firstIndex(where: \.isUpdateByKey)
        {
            throw ApiError(
                409,
                "rows[\(index)]: an update by key cannot see the earlier calls of its import, and could undo them",
                advice:
                    "Send all updates by key in the first call, or give the row's partition and offset."
            )
        }
        let writer: TableWriter = TableWriter(of: try TableReader(for: call).forWriting())
        return (Array(try writer.records(for: changes).joined()), writer.warning)
    }

    private static func write(_ call: ApiCall) throws -> HttpAnswer {
        let body: JSON = try call.body()
        _ = try BodyValue(body).object(["rows", "transaction"])
        let transaction: String? = try body.field("transaction", "text", \.string)
        let (records, warning) = try encode(body, call, in: transaction)
        let leaders: TopicLeaders = try TopicLeaders(
            forWritingTo: call.parameters[0], by: call.client)
        let delivery: Delivery = Delivery(to: leaders, call)
        try records.forEach(delivery.add)
        return try Producing.send(delivery, to: leaders, in: transaction, warning: warning, call)
    }

    /// Returns the records, for a caller who only checks the rows or writes them with a producer of its own.
    ///
    /// An updated record has the fields that the update did not set, so a topic with masks shows none.
    private static func preview(_ call: ApiCall) throws -> JSON {
        let body: JSON = try call.body()
        _ = try BodyValue(body).object(["rows"])
        let (records, warning) = try encode(body, call)
        let isShown: Bool = call.broker.masks(of: call.parameters[0]).isEmpty
        try call.hold(records.reduce(0) { $0 + 4 * $1.byteCount })
        return .object([
            ("records", isShown ? .array(records.map(json)) : .null), ("warning", JSON(warning)),
        ])
    }

    private static func json(of record: ProducedRecord) -> JSON {
        func text(_ bytes: [UInt8]?) -> JSON { JSON(bytes.map { Base64.text($0) }) }
        let headers: [JSON] = record.headers.map {
            .object([("name", .string($0.name)), ("value64", text($0.value))])
        }
        return .object([
            ("partition", record.partition.map { JSON($0) } ?? .null), ("key64", text(record.key)),
            ("value64", text(record.value)), ("headers", .array(headers)),
        ])
    }
}
