import ClusterBroker
import Encoding
import KafkaClient
import KafkaProtocol
import RecordText
import Security
import TableFiles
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

    private static func changes(in body: JSON) throws -> [RowChange] {
        guard let items = body["rows"]?.items, items.count <= Delivery.maxRecords else {
            throw ApiError(400, "rows must be a list of at most \(Delivery.maxRecords)")
        }
        return try items.enumerated().map { index, json in
            do throws(TableWriteError) { return try RowChange(json, number: index) } catch {
                throw ApiError(400, "rows[\(index)]: \(error.message)")
            }
        }
    }

    private static func columns(in body: BodyValue) throws -> [String]? {
        try body["columns"].given?.items().map { try $0.text() }
    }

    private static func write(_ call: ApiCall) throws -> HttpAnswer {
        let body: JSON = try call.body()
        let columns: [String]? = try columns(
            in: BodyValue(body).object(["rows", "columns", "transaction"]))
        let changes: [RowChange] = try changes(in: body)
        let text: String? = try body.field("transaction", "text", \.string)
        let transaction: ImportTransaction? = try text.map { try ImportTransaction($0, for: call) }
        let mark: String = columns.map(mark) ?? ""
        // The index does not have the rows of an open transaction.
        if transaction?.sequences.isEmpty == false {
            if let change = changes.first(where: \.isUpdateByKey) {
                throw ApiError(
                    409,
                    "rows[\(change.number)]: an update by key cannot see the earlier calls of its import, and could undo them",
                    advice:
                        "Send all updates by key in the first call, or give the row's partition and offset."
                )
            }
            guard text?.hasSuffix(mark) == true else {
                throw ApiError(
                    409,
                    "a call with columns cannot see the earlier calls of its import, and could undo them",
                    advice: "Give all calls of the import the same columns.")
            }
        }
        var delivery: RowDelivery = RowDelivery(
            of: changes, setting: columns, in: transaction, call)
        let entries: [Delivery.Entry] = try delivery.send()
        return try Producing.answer(
            for: entries, in: delivery.transaction.map { $0.text + mark }, warning: delivery.warning
        )
    }

    /// What follows the text of an import whose calls have all set these columns.
    ///
    /// A later row of such an import replaces all that an earlier one has changed, so it may start from the committed row.
    private static func mark(of columns: [String]) -> String {
        let names: JSON = .array(columns.sorted().map(JSON.string))
        return "~" + Base64.text(Array(HashFunction.sha256.hash(Array(names.text.utf8)).prefix(9)))
    }

    /// Returns the records, for a caller who only checks the rows or writes them with a producer of its own.
    ///
    /// An updated record has the fields that the update did not set, so a topic with masks shows none.
    private static func preview(_ call: ApiCall) throws -> JSON {
        let body: JSON = try call.body()
        let columns: [String]? = try columns(in: BodyValue(body).object(["rows", "columns"]))
        let changes: [RowChange] = try changes(in: body)
        let writer: TableWriter = try TableWriter(
            of: ValueSubject.completedTable(for: call), setting: columns,
            readCell: FileColumn.value(ofText:in:))
        let records: [ProducedRecord] = Array(try writer.records(for: changes).joined())
        let isShown: Bool = call.broker.masks(of: call.parameters[0]).isEmpty
        try call.hold(records.reduce(0) { $0 + 4 * $1.byteCount })
        return .object([
            ("records", isShown ? .array(records.map(json)) : .null),
            ("warning", JSON(writer.warning)),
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
