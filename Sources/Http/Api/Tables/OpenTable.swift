import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Fields
import KafkaClient
import KafkaProtocol
import KeyedService
import KeyedTables
import LakeColumns
import LakeService
import Parquet
import RecordScanning
import RecordText
import RowPages
import SchemaFormats
import SchemaRegistry
import SchemaService

/// A topic as a table, for one call: it finds the columns, and turns records into rows.
///
/// The columns are those of the topic's lake table, if it has one. To these come the fields of all versions of its
/// subjects, and of any other schema that a record turns out to have. READ on the topic suffices, as for the lake.
final class OpenTable {
    let call: ApiCall
    let query: RowQuery
    let topic: TopicImage
    let overrides: [String: String]
    let configuration: TopicConfiguration
    let modes: ColumnModes
    /// Whether a record replaces the row of its key.
    let isKeyed: Bool
    let memory: ReservedMemory
    /// They are known after ``loadColumns(likeSnapshot:)``.
    private(set) var columns: TableColumns = TableColumns()
    private(set) var learned: ColumnsCache.Learned = ColumnsCache.Learned()
    /// What the answer's header `Strom-Warning` says.
    var warning: String?
    let keyed: KeyedTopics
    let lakeTable: LakeTable?
    private let settings: TableConfiguration
    private let cache: ColumnsCache
    private let metadataOffset: Offset
    private var origin: ColumnsCache.Origin?
    private var loadedSnapshot: TableSnapshot?
    private(set) var plan: TablePlan
    /// Whether the columns were loaded for rows of the lake table.
    private(set) var readsStoredRows: Bool = false

    /// Arrow's offsets have 32 bits, and a client holds an answer whole; a page takes about three times its answer.
    private static let maxPageBytes: Int = 384 << 20
    /// About what a column takes in a call: its description, its plan, its empty buffers and its part of the answer.
    static let columnBytes: Int = 2048

    init(_ call: ApiCall, _ cache: ColumnsCache) throws {
        let name: String = call.parameters[0]
        try call.requireRead(of: name)
        query = try RowQuery(call.query)
        plan = TablePlan(nil, query)
        let image: MetadataImage = call.broker.image
        metadataOffset = image.offset
        guard let topic = image.topics[name] else { throw ClientError.noSuchTopic(name) }
        overrides = image.overrides(of: .topic(name))
        configuration = call.broker.configuration(of: topic)
        settings = cache.settings(of: topic.id, overrides)
        modes = try ColumnModes(key: settings.key, value: settings.value)
        isKeyed = configuration.isKeyed
        guard let keyed = call.broker.service(KeyedTopics.self) else { throw ApiError.stopping }
        self.keyed = keyed
        lakeTable = image.lakeTables[topic: topic.id].flatMap {
            $0.state == .dropped || $0.pointer.version == 0 ? nil : $0
        }
        memory = ReservedMemory { try call.hold($0) }
        self.call = call
        self.topic = topic
        self.cache = cache
        if let id = call.query.text("topicId") { try require(planID: id) }
    }

    /// What a reader sends back as `topicId`; it has the number of partitions once that has changed by a rescaling.
    var planID: String { "\(topic.id)" + (topic.isRescaled ? ".\(topic.partitions.count)" : "") }

    /// Refuses a reader of partitions whose plan lacks children; it would miss the keys that have moved there.
    private func require(planID text: String) throws {
        let halves: [Substring] = text.split(separator: ".", maxSplits: 1)
        try require(id: halves.first.flatMap { Uuid(String($0)) })
        let count: Int = halves.dropFirst().first.flatMap { Int($0) } ?? 0
        guard count <= topic.partitions.count else { throw rescaling }
        guard topic.isRescaled, count < topic.partitions.count, call.parameters.count > 1 else {
            return
        }
        throw ApiError(
            410, "topic \(topic.name) was rescaled to \(topic.partitions.count) partitions",
            advice:
                "Read it again. A reader that knows `rescalings` in the table's description goes on in the new partitions."
        )
    }

    /// Refuses to combine what this broker knows of a rescaling with the answer of one that is ahead or behind.
    func requirePartitions(count: Int) throws {
        if topic.scaling != nil, count != topic.partitions.count { throw rescaling }
    }

    /// The error while this broker and another one disagree about the number of partitions.
    var rescaling: ApiError {
        ApiError(503, "topic \(topic.name) is getting more partitions", advice: "Try again.")
    }

    deinit {
        guard plan.origin != nil else { return }
        // The page must not keep this call alive.
        plan.reading?.page.begin { _ in }
        keyed.plans.keep(plan, of: topic.id, byteCount: plan.byteCount)
    }

    /// Refuses to go on with another topic of the same name.
    func require(id: Uuid?) throws {
        guard id != topic.id else { return }
        throw ApiError(
            410, "topic \(topic.name) was deleted and created again",
            advice: "Offsets of the former topic mean nothing in this one. Read it from its start.")
    }

    /// The paths of the topic's masked fields.
    var masks: [[String]] { call.masks(of: topic.name) }

    func supplier(of part: RecordPart) -> SubjectSupplier { part == .key ? plan.keys : plan.values }

    /// Nil if the topic has no lake table.
    func snapshot() throws -> TableSnapshot? {
        if loadedSnapshot == nil, let lakeTable {
            loadedSnapshot = try call.broker.service(LakeService.self)?.snapshot(
                of: lakeTable, on: call.broker)
            loadedSnapshot?.reserve = { [call, memory] byteCount in
                try call.proceed()
                try memory.need(byteCount, for: .expanded)
            }
        }
        return loadedSnapshot
    }

    /// Has the registry catch up, and finds the columns; with `likeSnapshot` their ids are those of ``snapshot()``.
    ///
    /// Call it after the records were fetched. A schema is registered before its records, so one that is still missing then
    /// does not exist.
    func loadColumns(likeSnapshot: Bool = false) throws {
        let registry: RecordSchemas = try currentSchemas()
        let revision: Int = call.broker.service(RegistryService.self)?.revision ?? 0
        let origin = ColumnsCache.Origin(
            settings: overrides, registryRevision: revision, lakeVersion: lakeTable?.pointer.version
        )
        var known: TableColumns? = self.origin == origin ? columns : nil
        if known == nil, let entry = cache.entry(of: topic.id) {
            learned = entry.learned
            known = entry.origin == origin ? entry.columns : nil
        }
        if likeSnapshot { known = nil }
        if known == nil { try call.requireThread() }
        readsStoredRows = likeSnapshot
        self.origin = origin
        columns =
            try known ?? snapshot()?.columns
            ?? TableColumns(mapping: settings.mapping ?? 2, unwraps: settings.unwraps)
        try loadPlan(
            TablePlan.Origin(metadataOffset: metadataOffset, registryRevision: revision), registry)
        guard known == nil else { return try reserveColumns() }
        columns.placeholder = settings.placeholder
        columns.numericScale = settings.numericScale
        columns.free(takenNames)
        // No file may have a column with the id of one that only readers know.
        columns.skipIDs(upTo: 1 << 28)
        columns.evolve(for: modes)
        for (part, mode) in [(RecordPart.value, modes.value), (.key, modes.key)]
        where mode.usesSchemas {
            try columns.evolve(
                forVersionsOf: part, by: supplier(of: part), taken: takenNames, widens: widens)
        }
        for use in learned.schemas {
            try columns.evolve(
                for: use, by: supplier(of: use.part), taken: takenNames, widens: widens)
        }
        learn { if $0.lacksSchemas { $0.ends = [:] } }
        try reserveColumns()
    }

    private func currentSchemas() throws -> RecordSchemas {
        if let known = call.broker.service(RegistryService.self)?.currentSchemas(on: call.broker) {
            return known
        }
        try call.requireThread()
        guard
            case .success(let registry)? = call.answerOfRegistry({ $0.schemas(on: call.broker, $1) }
            )
        else {
            throw ApiError(
                503, "the schema registry is not available",
                advice: "GET /api/v1/cluster shows what is wrong.")
        }
        return registry
    }

    /// A plan that is out of date does not go back to the pool, since this call may still have its suppliers.
    private func loadPlan(_ origin: TablePlan.Origin, _ registry: RecordSchemas) throws {
        guard plan.origin != origin else { return }
        if let known = keyed.plans.take(
            of: topic.id,
            where: { (plan: TablePlan) in plan.origin == origin && plan.query == query })
        {
            return plan = known
        }
        try call.requireThread()
        plan = TablePlan(origin, query)
        for part in RecordPart.allCases {
            supplier(of: part).use(
                registry, for: part, of: topic, mapping: columns.mapping, on: call.broker)
        }
    }

    /// Keeps the columns, and what records have told, for later calls.
    func learn(_ change: (inout ColumnsCache.Learned) -> Void) {
        change(&learned)
        guard let origin else { return }
        cache.keep(
            ColumnsCache.Entry(
                origin: origin, settings: settings, columns: columns, learned: learned),
            of: topic.id)
    }

    private func reserveColumns() throws {
        let leafCount: Int = columns[.value].leafCount + columns[.key].leafCount
        try memory.need(Self.columnBytes * leafCount, for: .value)
    }

    private var takenNames: [String] { RowPage.ownFields.map(\.name) }

    private var widens: Bool { settings.formats.allSatisfy { $0 == "iceberg" } }

    /// Lets `fill` add records to a page; it begins again with a new page after a record that needed more columns.
    ///
    /// The buffers of a page are laid out for its columns, and an Arrow stream has one schema. So `fill` may run several
    /// times, and must add the same records each time.
    func page(_ fill: (RowPage) throws -> Void) throws -> RowPage {
        while true {
            let page: RowPage = RowPage(columns, modes: modes, supplier)
            begin(page)
            do {
                try fill(page)
                return page
            } catch let missing as MissingColumns {
                let before: TableColumns = columns
                try columns.evolve(
                    for: missing.use, by: supplier(of: missing.use.part), taken: takenNames,
                    widens: widens)
                // With the same columns, the next attempt would stop at the same record.
                guard columns != before, !call.isAbandoned else {
                    throw ApiError(
                        503, "a schema of topic \(topic.name) is changing", advice: "Try again.")
                }
                learn { $0.add(missing.use) }
                try reserveColumns()
            }
        }
    }

    /// Empties a page, whose memory this call reserves from now on.
    func begin(_ page: RowPage) {
        page.begin { [call, memory] byteCount in
            try call.proceed()
            guard byteCount <= Self.maxPageBytes else {
                throw ApiError(
                    413, "the rows are too large for one answer", advice: "Ask for fewer at a time."
                )
            }
            try memory.need(byteCount, for: .page)
        }
    }

    /// Fetches committed records of a partition under the caller's rights and quotas.
    func fetch(
        _ partition: Int32, from offset: Offset, maxBytes: Int, waitingMs: Int32 = 0,
        reusing spare: SpareFrame? = nil
    ) throws
        -> FetchedRecords
    {
        try admitting {
            try call.client.fetch(
                topic: topic.name, partition: partition, from: offset, maxWaitMs: waitingMs,
                maxBytes: Int32(maxBytes), isolation: .readCommitted, reusing: spare, admits: $0)
        }
    }

    /// Gives a fetch the function that reserves memory for its answer.
    func admitting(_ fetch: (@escaping (Int) -> Bool) throws -> FetchedRecords) throws
        -> FetchedRecords
    {
        var lack: (any Error)?
        do {
            return try fetch { [memory] size in
                do { try memory.need(size, for: .fetched) } catch { lack = error }
                return lack == nil
            }
        } catch {
            throw lack ?? error
        }
    }

    /// Adds the fetched records in a range until the page is full, and returns the offset at which to go on.
    func add(
        _ fetched: borrowing FetchedRecords, in range: Range<Offset>, of partition: Int32,
        to page: RowPage
    ) throws -> Offset {
        let placement: KeyPlacement? = topic.placement(of: partition)
        return try fetched.read(range, reserving: memory) { [isKeyed] found, record in
            guard placement?.has(record) != false else { return true }
            let place: RowPlace = RowPlace(found, in: partition)
            let change: RowPage.Change =
                try !isKeyed ? .insert : page.deletes(record, at: place) ? .delete : .updateAfter
            try page.add(record, at: place, as: change, causedBy: place)
            return !page.isFull
        }
    }
}

extension RowPlace {
    init(_ found: RecordPlace, in partition: Int32) {
        self.init(
            partition: partition, leaderEpoch: found.leaderEpoch.rawValue,
            offset: found.offset.rawValue, timestamp: found.timestamp)
    }
}
