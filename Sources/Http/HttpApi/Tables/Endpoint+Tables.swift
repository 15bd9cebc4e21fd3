import ClusterBroker
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import ServiceMessages
import TableReading

extension Endpoint {
    /// Reading topics as tables, for Flink, Spark and Python.
    static var tables: [Endpoint] {
        let read: [String] = ["topicId", "columns", "filter", "badRecords", "twins", "variants"]
        let paged: [String] =
            read + [
                "from", "to", "changes", "snapshotOffset", "logVersion", "origin", "maxWaitMs",
                "lostOffsets", "format", "limit", "revision",
            ]
        return [
            Endpoint(
                "GET", "/topics/{topic}/table", query: ["topicId", "time", "statistics", "ends"],
                pool: .rows
            ) {
                // Streams ask again and again by the topic's id, and must not get ahead of an open transaction.
                let ends: String? = try $0.query.choice("ends", of: ["written", "stable"]) { $0 }
                return .json(
                    try TableReader(for: $0).describe(
                        at: $0.query.integer("time", in: 0...Int64.max),
                        withStatistics: $0.query.flag("statistics"),
                        withWrites: ends == "written"
                            || ends == nil && $0.query.text("topicId") == nil))
            },
            Endpoint(
                "GET", "/topics/{topic}/partitions/{partition}/rows", query: paged, pool: .rows
            ) {
                HttpAnswer(try TableReader(for: $0).read(PageRequest(of: $0)))
            },
            Endpoint(
                "POST", "/topics/{topic}/partitions/{partition}/rows",
                query: paged.filter { $0 != "filter" }, pool: .rows, changes: false
            ) {
                try $0.takeFilterFromBody()
                return HttpAnswer(try TableReader(for: $0).read(PageRequest(of: $0)))
            },
            Endpoint(
                "POST", "/topics/{topic}/lookups", query: read, pool: .lookups, changes: false,
                isQuick: true
            ) {
                // A larger call is not tried on the listener's thread.
                if $0.request.body.count > 256 { try $0.requireThread() }
                return HttpAnswer(try TableReader(for: $0).lookUp(KeyQuestion(of: $0)))
            },
            Endpoint(
                "POST", "/topics/{topic}/places", query: ["topicId"], pool: .lookups, changes: false
            ) {
                .json(try TableReader(for: $0).locate(KeyQuestion(of: $0)))
            },
        ]
    }
}

extension PageRequest {
    fileprivate init(of call: ApiCall) throws {
        guard let partition = Int32(call.parameters[1]) else {
            throw ApiError(400, "the partition must be a number")
        }
        self.init(partition: partition)
        let query: QueryParameters = call.query
        from = try query.integer("from", in: 0...Int64.max).map { Offset(rawValue: $0) }
        end = Offset(
            rawValue: try query.integer("to", in: (from?.rawValue ?? 0)...Int64.max) ?? .max)
        maxWaitMs = Int32(try query.integer("maxWaitMs", in: 0...10_000) ?? 0)
        snapshot = try query.integer("snapshotOffset", in: 0...Int64.max).map {
            Offset(rawValue: $0)
        }
        deletionsRevision = try query.integer("revision", in: 0...Int64.max)
        wantsChanges = try query.flag("changes")
        skipsLostOffsets = try query.word("lostOffsets", of: ["fail", "skip"]) == "skip"
        // `LogVersion.text` makes the value of `Strom-Log-Version`.
        let halves: [Substring]? = query.text("logVersion")?.split(separator: "_", maxSplits: 1)
        let parts: [Substring]? = halves.map { $0.first?.split(separator: ".", maxSplits: 2) ?? [] }
        passed = halves?.dropFirst().first.flatMap { PassedTransactions($0) }
        if let text = query.text("origin")?[...] ?? parts?.dropFirst(2).first {
            origin = ReadOrigin(text)
            guard origin != nil else {
                throw ApiError(
                    400, "origin or logVersion is not valid",
                    advice: "Send it as the broker gave it.")
            }
        }
        guard from != nil, let numbers = parts?.prefix(2).compactMap({ Int32($0) }) else { return }
        guard numbers.count == 2, passed != nil || halves?.count == 1 else {
            throw ApiError(
                400, "logVersion is not valid", advice: "Send it as Strom-Log-Version gave it.")
        }
        version = LogVersion(epoch: LeaderEpoch(rawValue: numbers[0]), lossCount: numbers[1])
    }
}

extension KeyQuestion {
    /// No table has more columns, or longer names.
    private static let maxColumns: Int = 2000
    private static let maxNameBytes: Int = 1 << 20

    fileprivate init(of call: ApiCall) throws {
        let body: JSON = try call.body()
        let by: [BodyValue] = try BodyValue(body).object(["by", "values"])["by"].items()
        guard by.count <= Self.maxColumns else {
            throw ApiError(400, "by must name at most \(Self.maxColumns) columns")
        }
        let texts: [String] = try by.map { try $0.text() }
        guard texts.reduce(0, { $0 + $1.utf8.count }) <= Self.maxNameBytes else {
            throw ApiError(400, "the names of by must have at most \(Self.maxNameBytes) bytes")
        }
        let most: Int = LookUpKeysRequest.maxKeys
        guard let lists = body["values"]?.items, lists.count <= most,
            lists.allSatisfy({ $0.items?.count == by.count })
        else {
            throw ApiError(
                400,
                "values must be at most \(most) lists, each with a value for each column of `by`")
        }
        self.init(by: texts, values: lists.map { $0.items ?? [] })
    }
}

extension HttpAnswer {
    fileprivate init(_ rows: EncodedRows) {
        self.init(200, type: "application/vnd.apache.arrow.stream", rows.bytes)
        headers = [("Strom-Skipped-Rows", "\(rows.skippedCount)")]
        if let warning = rows.warning { headers.append(("Strom-Warning", warning)) }
    }

    init(_ page: PartitionPage) {
        let version: String = page.version.text(page.origin, page.passed)
        if let names = page.rows.namesInJSON {
            let warnings: [String] = [page.rows.warning, page.warningOfKeys].compactMap { $0 }
            // The rows are JSON already, and readers expect them behind the names of their columns.
            let front: JSON = .object([
                ("columns", .array(names.map(JSON.string))),
                ("next", .int(page.next.rawValue)), ("logVersion", .string(version)),
                ("skipped", JSON(page.rows.skippedCount)),
                ("warnings", .array(warnings.map(JSON.string))),
            ])
            var body: [UInt8] = Array(front.text.utf8.dropLast()) + #","rows":"#.utf8
            body.reserveCapacity(body.count + page.rows.bytes.count + 2)
            body += page.rows.bytes
            body += "}\n".utf8
            self.init(200, type: "application/json", body)
            return
        }
        self.init(page.rows)
        if let count = page.missedOffsetCount {
            headers.append(("Strom-Missed-Offsets", "\(count)"))
        }
        if page.prunedOffsetCount > 0 {
            headers.append(("Strom-Pruned-Offsets", "\(page.prunedOffsetCount)"))
        }
        if let warning = page.warningOfKeys { headers.append(("Strom-Warning", warning)) }
        headers += [
            ("Strom-Next-Offset", "\(page.next.rawValue)"),
            ("Strom-End-Offset", "\(page.end.rawValue)"), ("Strom-Leader", "\(page.leader)"),
            ("Strom-Log-Version", version),
        ]
    }
}
