import ClusterBroker
import ClusterMetadata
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
            Endpoint("POST", "/topics/{topic}/rows", query: ["topicId", "filter"], pool: .writes) {
                try write($0)
            },
            Endpoint(
                "POST", "/topics/{topic}/rows/preview", query: ["topicId", "filter"], pool: .writes,
                changes: false
            ) {
                .json(try preview($0))
            },
            Endpoint("POST", "/topics/{topic}/barrier", changes: false) {
                .json(try ReadBarrier($0).json())
            },
        ]
    }

    /// Returns the changes of a call's body, whose rows stay where they are, and its other members.
    private static func read(_ call: ApiCall, members known: [String]) throws -> (
        changes: [RowChange], columns: [String]?, body: JSON
    ) {
        let text: [UInt8] = call.request.body
        _ = try call.bodyText()
        var scanner: JSONScanner = JSONScanner(unsafe text.span.bytes, maxDepth: JSON.maxDepth)
        var members: [(String, JSON)] = []
        var changes: Result<[RowChange], ApiError> = .failure(noRows)
        var hasMore: Bool = scanner.enter("{")
        while hasMore {
            let range: Range<Int> = scanner.name()
            let name: String = scanner.text(range)
            if name == "rows" { changes = Self.changes(&scanner) }
            members.append((name, name == "rows" ? .null : scanner.tree(.exact)))
            hasMore = scanner.hasMore(before: "}")
        }
        // The whole tree tells what is wrong with a body that could not be scanned to its end.
        let body: JSON = scanner.finish() && !members.isEmpty ? .object(members) : try call.body()
        let columns: [String]? = try BodyValue(body).object(known)["columns"].given?.items().map {
            try $0.text()
        }
        return (try changes.get(), columns, body)
    }

    private static var noRows: ApiError {
        ApiError(400, "rows must be a list of at most \(Delivery.maxRecords)")
    }

    private static func changes(_ scanner: inout JSONScanner) -> Result<[RowChange], ApiError> {
        guard scanner.peek() == "[" else { return .failure(noRows) }
        var changes: [RowChange] = []
        var hasMore: Bool = scanner.enter("[")
        while hasMore {
            guard changes.count < Delivery.maxRecords else { return .failure(noRows) }
            do throws(TableWriteError) {
                changes.append(try RowChange(&scanner, number: changes.count))
            } catch {
                return .failure(ApiError(400, "rows[\(changes.count)]: \(error.message)"))
            }
            hasMore = scanner.hasMore(before: "]")
        }
        return .success(changes)
    }

    private static func write(_ call: ApiCall) throws -> HttpAnswer {
        let (changes, columns, body) = try read(call, members: ["rows", "columns", "transaction"])
        // A script that truncates every table must not take the columns of all of them.
        if call.parameters[0] == SchemasTopic.name, changes.contains(where: { $0.kind == .delete })
        {
            throw ApiError(409, "topic \(SchemasTopic.name) belongs to the brokers")
        }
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
            for: entries, in: delivery.transaction.map { $0.text + mark },
            warning: delivery.warning, to: call
        )
    }

    /// Refuses a record whose row does not meet the call's `filter`, which is that of the rows to be replaced.
    static func checkFilter(
        of call: ApiCall, _ records: borrowing RecordList, as proposed: ProposedTable? = nil
    ) throws {
        guard let filter = call.query.text("filter"),
            let stray = try TableReader(
                of: call.parameters[0], RowQuery(placesWhere: filter), as: proposed, for: call
            ).firstStray(among: records)
        else { return }
        throw ApiError(
            422,
            "rows[\(stray.origin)]: the row does not meet the filter of the rows that it replaces")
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
        let (changes, columns, body) = try read(
            call, members: ["rows", "columns"] + ProposedTable.members)
        let proposed: ProposedTable? = try ProposedTable.named(in: body, call)
        let table: any WritableTable =
            try proposed.map {
                try TableReader(of: call.parameters[0], RowQuery(), as: $0, for: call).forWriting()
            } ?? ValueSubject.completedTable(for: call)
        let writer: TableWriter = try TableWriter(
            of: table, setting: columns, readCell: DeclaredColumn.value(ofText:in:))
        let isShown: Bool =
            call.broker.masks(of: call.parameters[0]).isEmpty && proposed == nil
            && !call.prefersMinimalAnswer
        let isDryRun: Bool = ProposedTable.members.contains { body[$0]?.isNull == false }
        let merging: MergeTrial? = isDryRun ? MergeTrial(of: table, call) : nil
        var records: [ProducedRecord] = []
        func check(_ chosen: ArraySlice<RowChange>) throws {
            let heldBytes: Int = call.heldBytes
            do {
                let list: RecordList = try writer.records(for: Array(chosen), in: call.request.body)
                try checkFilter(of: call, list, as: proposed)
                try merging?.check(list)
                if isShown { records = list.items.map { list[$0] } }
                try call.hold(heldBytes - call.heldBytes)
            } catch let error as ApiError
                where error.status == 413 && columns != nil && chosen.count > 1 && !isShown
            {
                // As in ``RowDelivery``, the stored rows are too large to be read at once.
                try call.hold(heldBytes - call.heldBytes)
                try check(chosen.prefix(chosen.count / 2))
                try check(chosen.dropFirst(chosen.count / 2))
            }
        }
        try check(changes[...])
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
