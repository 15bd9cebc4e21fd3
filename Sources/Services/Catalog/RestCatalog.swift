import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import Encoding
import KafkaProtocol
import KeyIndex
import LakeService
import Scheduling
import Security
import Syscalls

/// Answers the requests of Iceberg's REST API that read.
///
/// The namespace `strom` has all tables. Loading one from `live` first commits all acknowledged writes of its topic.
struct RestCatalog: Sendable {
    let broker: BrokerCore
    let lake: LakeService
    let files: FileAccess
    /// The queues for loading tables, and for answers that need no store.
    let queue: WorkQueue
    let quickQueue: WorkQueue

    private static let namespaces: [String] = ["strom", "live"]
    private static let endpoints: [(method: String, path: String)] = [
        ("GET", ""), ("GET", "/{namespace}"), ("HEAD", "/{namespace}"),
        ("GET", "/{namespace}/tables"), ("GET", "/{namespace}/tables/{table}"),
        ("HEAD", "/{namespace}/tables/{table}"),
        ("GET", "/{namespace}/tables/{table}/credentials"),
    ]
    /// The time limit of a request, which is shorter than the time for which clients wait.
    private static let timeoutMs: Int32 = 20_000
    /// How long a load from `strom` waits for the first columns of a table.
    private static let columnsMs: Int32 = 5000
    private static let late = CatalogError(503, "the store is slow or away")

    /// Hands a request to a queue, because a list judges each table by the ACLs, and a load reads the store.
    func answer(_ request: RouteRequest, _ client: HttpReply) {
        let reply = HttpReply(
            to: broker.reply(withinMs: Int64(Self.timeoutMs), orElse: Self.late.answer, client.send)
        )
        let loads = request.segments.count >= 4 && !request.isHead
        enqueue(on: loads ? queue : quickQueue, for: reply) { () throws(CatalogError) in
            guard let name = try tableName(in: request) else {
                return reply.send(try answerAboutNamespaces(request))
            }
            if request.segments.count == 4, let topic = try topicToFlush(for: name, request),
                isLive(request) || broker.image.awaitsColumns(topic)
            {
                return flush(topic, andLoad: name, request, reply)
            }
            try load(name, request, reply)
        }
    }

    /// Queues work, which is dropped if a store that hangs has delayed it beyond the time limit.
    private func enqueue(
        on queue: WorkQueue, for reply: HttpReply,
        _ work: @escaping @Sendable () throws(CatalogError) -> Void
    ) {
        let end = Instant.now().advanced(byMilliseconds: Int64(Self.timeoutMs))
        queue.add {
            do throws(CatalogError) {
                guard .now() < end else { throw Self.late }
                try work()
            } catch {
                reply.send(error.answer)
            }
        }
    }

    // MARK: Paths

    /// Checks the method and the namespace; nil if the path is not that of a table.
    private func tableName(in request: RouteRequest) throws(CatalogError) -> String? {
        guard request.method == "GET" else {
            throw CatalogError(405, "this catalog is read-only: a table is filled from its topic")
        }
        let path = request.segments
        guard path.first == "namespaces" else { return nil }
        let isOfTable: Bool =
            path.count >= 4 && path[2] == "tables" && [[], ["credentials"]].contains(path[4...])
        let parent = request.query.first { $0.name == "parent" && !$0.value.isEmpty }?.value
        if let name = path.dropFirst().first ?? parent, !Self.namespaces.contains(name.lowercased())
        {
            // Java takes `strom.orders.files` for a metadata table only after the error NoSuchTable.
            throw CatalogError(
                404, type: isOfTable ? "NoSuchTable" : "NoSuchNamespace",
                "there is no namespace \(name); try strom or live")
        }
        return isOfTable ? path[3] : nil
    }

    /// Whether the request is for the namespace `live`; its path must have a namespace.
    private func isLive(_ request: RouteRequest) -> Bool {
        request.segments[1].lowercased() == "live"
    }

    private func answerAboutNamespaces(_ request: RouteRequest) throws(CatalogError) -> HttpAnswer {
        let path = request.segments
        let namespace = JSON.array(path.dropFirst().prefix(1).map(JSON.string))
        switch (path.first, path.count) {
        case ("config", 1):
            let endpoints: [JSON] = Self.endpoints.map {
                "\($0.method) /v1/{prefix}/namespaces\($0.path)"
            }
            return HttpAnswer(json: [
                ("defaults", .object([])), ("overrides", .object([])),
                ("endpoints", .array(endpoints)),
            ])
        case ("namespaces", 1):
            let isInner: Bool = request.query.contains { $0.name == "parent" && !$0.value.isEmpty }
            let names: [JSON] = isInner ? [] : Self.namespaces.map { .array([.string($0)]) }
            return HttpAnswer(json: [("namespaces", .array(names))])
        case ("namespaces", 2):
            if request.isHead { return HttpAnswer(204, []) }
            return HttpAnswer(json: [("namespace", namespace), ("properties", .object([]))])
        case ("namespaces", 3) where path[2] == "tables":
            let listed = tables(for: request) { !(isLive(request) && isBehindTopic($0)) }
            let identifiers: [JSON] = listed.map(\.name).sorted().map {
                .object([("namespace", namespace), ("name", .string($0))])
            }
            return HttpAnswer(json: [("identifiers", .array(identifiers))])
        default: throw CatalogError(404, "this catalog has only namespaces and their tables")
        }
    }

    // MARK: Tables

    /// Returns the tables that the client may read.
    private func tables(
        for request: RouteRequest, where fits: (LakeTable) -> Bool = { _ in true }
    ) -> [LakeTable] {
        broker.image.lakeTables.all.flatMap { $0.views }.filter { table in
            table.state != .dropped && fits(table) && !isMasked(table)
                && request.permissions.shows(table, in: broker.image)
        }
    }

    /// Whether a topic has the table's name but does not write to it, so that `live` would hide that topic's records.
    private func isBehindTopic(_ table: LakeTable) -> Bool {
        broker.image.topics[table.baseName].map { $0.definition.lake == nil } ?? false
    }

    /// Finds a table by name, ignoring case if that is unambiguous, because Trino converts names to lower case.
    ///
    /// A client without the permission to read a name does not learn whether the table exists.
    private func table(named name: String, for request: RouteRequest) throws(CatalogError)
        -> LakeTable?
    {
        var table = broker.image.lakeTables.named(name)
        if table == nil, broker.image.topics[name] == nil {
            let lowered = name.lowercased()
            let similar = tables(for: request) { $0.name.lowercased() == lowered }
            if similar.count == 1 { table = similar[0] }
        }
        let image = broker.image
        let resources = table?.resourceNames(in: image) ?? [image.topic(withHistory: name) ?? name]
        for (index, resource) in resources.enumerated()
        where !request.permissions.allows(.read, onTopic: resource) {
            let topic =
                index == 0
                ? "its topic" : "the topic \(resource), because a later topic has taken its name"
            throw CatalogError(403, "the table \(name) needs READ on \(topic)")
        }
        if let table, isMasked(table) {
            throw CatalogError(
                403,
                "the files of the table \(name) have fields that strom.api.masked.fields hides; "
                    + "use the catalog of a broker without that mask")
        }
        return table
    }

    private func isMasked(_ table: LakeTable) -> Bool {
        !broker.masks(of: table.topicName).isEmpty
    }

    /// Returns the topic to flush before a table is loaded; nil for a table that has outlived its topic.
    ///
    /// A topic may still lack its table.
    private func topicToFlush(for name: String, _ request: RouteRequest) throws(CatalogError)
        -> String?
    {
        guard let table = try table(named: name, for: request) else {
            let topic = broker.image.topic(withHistory: name) ?? name
            return broker.image.hasLake && broker.image.topics[topic] != nil ? topic : nil
        }
        return request.isHead || table.baseName != table.topicName ? nil : table.topicName
    }

    private func flush(
        _ topic: String, andLoad name: String, _ request: RouteRequest, _ reply: HttpReply
    ) {
        precondition(request.method == "GET", "a request that is refused commits a table")
        // A stream gets the records behind an open transaction in a later load.
        guard isLive(request), !request.headers.contains(where: { $0 == ("strom-ends", "stable") }),
            let source = broker.image.topics[topic], source.definition.lake != nil,
            let index = broker.service(IndexService.self)
        else { return flush(topic, upTo: [:], since: .now(), andLoad: name, request, reply) }
        let start: Instant = .now()
        index.findUnstableWrites(of: source, on: broker) { writes, problem in
            if let problem { return reply.send(Self.uncommitted(problem)) }
            flush(
                topic, upTo: writes.mapValues(\.end.rawValue), since: start, andLoad: name, request,
                reply)
        }
    }

    private static func uncommitted(_ reason: String) -> HttpAnswer {
        CatalogError(
            503,
            "the newest records cannot be committed: \(reason); the namespace strom has the table without them"
        ).answer
    }

    private func flush(
        _ topic: String, upTo ends: [Int32: Int64], since start: Instant, andLoad name: String,
        _ request: RouteRequest, _ reply: HttpReply
    ) {
        // The flush ends before the request, so that the client gets its reason.
        let limitMs: Int32 =
            isLive(request)
            ? Self.timeoutMs - 500 - Int32(clamping: Instant.now().milliseconds(since: start))
            : Self.columnsMs
        lake.flush(
            topic, on: broker, withinMs: limitMs, awaitsDefaults: isLive(request), ends: ends
        ) { fault in
            // A table without its topic or the setting has no newer records to wait for.
            if isLive(request), let fault, fault.code != .unknownTopicOrPartition {
                return reply.send(Self.uncommitted(fault.reason))
            }
            enqueue(on: queue, for: reply) { () throws(CatalogError) in
                try load(name, request, reply)
            }
        }
    }

    private func load(_ name: String, _ request: RouteRequest, _ reply: HttpReply)
        throws(CatalogError)
    {
        guard let table = try table(named: name, for: request) else {
            throw CatalogError(404, type: "NoSuchTable", "there is no table \(name)")
        }
        guard !(isLive(request) && isBehindTopic(table)) else {
            throw CatalogError(
                404, type: "NoSuchTable",
                "the topic \(table.baseName) has no strom.lake; the namespace strom has its earlier table"
            )
        }
        precondition(!isMasked(table), "a table with masked fields is handed out")
        if request.isHead { return reply.send(HttpAnswer(204, [])) }
        let store: LakeStore = try reading(name) { () throws(LakeError) in
            try lake.store(on: broker)
        }
        files.grant(to: table, in: store, for: request) { grant in
            enqueue(on: queue, for: reply) { () throws(CatalogError) in
                reply.send(try answer(to: request, with: table, in: store, try grant.get()))
            }
        }
    }

    /// Returns the table with the keys to its files, or only the keys if the request is for those.
    private func answer(
        to request: RouteRequest, with table: LakeTable, in store: LakeStore,
        _ grant: FileAccess.Grant?
    ) throws(CatalogError) -> HttpAnswer {
        guard request.segments.count == 4 else {
            var answer = HttpAnswer(json: [
                grant?.credentials ?? ("storage-credentials", .array([]))
            ])
            answer.headers = [("Cache-Control", "no-store")]
            return answer
        }
        let metadata = try reading(request.segments[3]) { () throws(LakeError) in
            try store.metadataFile(of: table)
        }
        var members: [(String, JSON)] = [
            ("metadata-location", .string(metadata.url)), ("config", .object(grant?.config ?? [])),
        ]
        if let grant, !store.isServed { members.append(grant.credentials) }
        // The file is not parsed: with a thousand snapshots, that would cost more than all else.
        let start = JSON.object(members).text.utf8.dropLast()
        let isDuckDB: Bool = request.header("user-agent")?.lowercased().contains("duckdb") ?? false
        let file: [UInt8] = metadata.bytes.backdated(
            withSnapshots: isLive(request) && isDuckDB, nowMs: Timestamp.now().rawValue
        ).forbiddingCleanUp()
        let body: [UInt8] = Array(start) + Array(#","metadata":"#.utf8) + file + [0x7d]
        var answer = HttpAnswer(200, type: HttpAnswer.jsonType, body)
        answer.headers = [("Cache-Control", "no-store")]
        return answer
    }

    private func reading<Value>(_ name: String, _ read: () throws(LakeError) -> Value)
        throws(CatalogError) -> Value
    {
        do throws(LakeError) {
            return try read()
        } catch {
            throw CatalogError(503, "the table \(name) cannot be read: \(error.reason)")
        }
    }
}

extension RoutePermissions {
    /// Whether the table may be read; nothing is logged.
    func shows(_ table: LakeTable, in image: MetadataImage) -> Bool {
        table.resourceNames(in: image).allSatisfy { shows(.read, onTopic: $0) }
    }
}
