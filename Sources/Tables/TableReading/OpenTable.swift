import Bytes
import ClusterMetadata
import Configuration
import Fields
import KafkaClient
import KafkaProtocol
import KeyedTables
import LakeColumns
import Parquet
import RecordText
import RowPages
import SchemaClient
import SchemaFormats
import SchemaRegistry
import TableWriting

/// The state that all parts of a ``TableReader`` share during one request: the topic, its columns and the reserved memory.
///
/// The columns begin as those of the topic's lake table, if it has one. The fields of all versions of its subjects are
/// added, and then those of any other schema that a record turns out to have.
final class OpenTable {
    let source: any TableSource
    let call: any TableCaller
    let query: RowQuery
    let topic: TopicImage
    let overrides: [String: String]
    let configuration: TopicConfiguration
    let modes: ColumnModes
    /// Whether a record replaces the row of its key.
    let isKeyed: Bool
    let memory: ReservedMemory
    /// The columns, and what records have shown about them, are known after ``loadColumns(likeSnapshot:mayLag:)``.
    private(set) var columns: TableColumns = TableColumns()
    private(set) var learned: ColumnsCache.Learned = ColumnsCache.Learned()
    /// The warning that the rows of the answer will carry.
    var warning: String?
    /// The open transactions that the fetches of a page pass over.
    var passed: PassedTransactions?
    let lakeTable: LakeTable?
    private var settings: LakeTableConfiguration { configuration.definition.rows }
    /// False while the topic's lake table would split a field, since readers have its columns.
    private let joinsColumns: Bool
    private(set) var origin: ColumnsCache.Origin?
    /// The columns of the lake table, with which ``columns`` have begun.
    private var storedColumns: TableColumns?
    /// The memory for the texts of the subjects' versions, which a new plan fetches.
    private var schemaBytes: Int = 0
    private var loadedSnapshot: (any LakeSnapshot)?
    private(set) var plan: TablePlan
    /// Whether the columns were loaded for rows of the lake table.
    private(set) var readsStoredRows: Bool = false

    /// Arrow's offsets have 32 bits, and a client holds an answer whole; a page takes about three times its answer.
    private static let maxPageBytes: Int = 384 << 20
    /// About what a column takes in a call: its description, its plan, its empty buffers and its part of the answer.
    static let columnBytes: Int = 2048

    init(_ known: TableTopic, _ query: RowQuery, _ source: any TableSource) {
        (topic, overrides, configuration, modes, lakeTable, joinsColumns) = known
        isKeyed = configuration.isKeyed
        let call: any TableCaller = source.caller
        plan = TablePlan(nil, query)
        memory = ReservedMemory { try call.hold($0) }
        self.call = call
        self.query = query
        self.source = source
    }

    /// The `topicId` of the table's description; after a rescaling it ends with the number of partitions.
    var planID: String { "\(topic.id)" + (topic.isRescaled ? ".\(topic.partitions.count)" : "") }

    /// Refuses a `topicId` of another topic, or one from before a rescaling, whose reader would miss the moved keys.
    func require(planID text: String, readsPartition: Bool) throws {
        let halves: [Substring] = text.split(separator: ".", maxSplits: 1)
        try require(id: halves.first.flatMap { Uuid(String($0)) })
        let count: Int = halves.dropFirst().first.flatMap { Int($0) } ?? 0
        guard count <= topic.partitions.count else { throw rescaling }
        guard topic.isRescaled, count < topic.partitions.count, readsPartition else { return }
        throw TableReadError(
            .topicChanged,
            "topic \(topic.name) was rescaled to \(topic.partitions.count) partitions",
            advice:
                "Read it again. A reader that knows `rescalings` in the table's description goes on in the new partitions."
        )
    }

    /// Refuses another broker's answer if only one of the two knows that the topic was rescaled.
    func requirePartitions(count: Int) throws {
        if topic.scaling != nil, count != topic.partitions.count { throw rescaling }
    }

    /// The error while this broker and another one disagree about the number of partitions.
    var rescaling: TableReadError {
        TableReadError(
            .unavailable, "topic \(topic.name) is getting more partitions", advice: "Try again.")
    }

    deinit {
        guard plan.origin != nil else { return }
        // The page must not keep this call alive.
        plan.reading?.page.begin { _ in }
        let byteCount: Int = plan.byteCount + plan.keys.shrink() + plan.values.shrink()
        source.plans.keep(plan, of: topic.id, byteCount: byteCount)
        source.columns.recount(topic.id)
    }

    /// Refuses to give rows that a paused job no longer keeps current.
    func requireCurrentRows() throws {
        if let pause = source.pauseOfRows { throw TableReadError(.unavailable, pause) }
    }

    /// Refuses to go on with another topic of the same name.
    func require(id: Uuid?) throws {
        guard id != topic.id else { return }
        throw TableReadError(
            .topicChanged, "topic \(topic.name) was deleted and created again",
            advice: "Offsets of the former topic mean nothing in this one. Read it from its start.")
    }

    /// The paths of the topic's masked fields.
    var masks: [[String]] { source.masks }

    /// The offsets of the committed records of each partition.
    func logRanges() throws -> [Range<Offset>] { try source.leaders().stableRanges(of: nil) }

    func supplier(of part: RecordPart) -> SubjectSupplier { part == .key ? plan.keys : plan.values }

    /// The table's schema, or else the newest version of a part's subject; nil if there is none, or if the topic's mode uses none.
    func newestSchema(of part: RecordPart) throws -> CompiledSchema? {
        guard modes[part].usesSchemas else { return nil }
        if part == .value, let versions { return versions.current }
        do { return try supplier(of: part).schemas.get().latest() } catch let error as RegistryError
        {
            guard error.isMissing || error.isUnusable else { throw error }
            return nil
        }
    }

    /// The versions that define the table; nil if its columns follow its producers.
    var versions: TableVersions? {
        if let known = plan.versions { return known }
        let found: TableVersions? =
            columns.unwraps || !modes.value.usesSchemas
            ? nil
            : TableVersions((try? plan.values.liveVersions()) ?? [], of: configuration.definition)
        plan.versions = .some(found)
        return found
    }

    /// The columns of the value, without those that were dropped.
    var valueColumns: [Column] {
        guard let schema = versions?.declared, schema.droppedNames?.isEmpty == false else {
            return columns[.value]
        }
        return columns[.value].filter { !schema.hasDropped($0) }
    }

    /// The ids of the columns that were dropped.
    var droppedIDs: Set<Int> { Set(columns[.value].map(\.id)).subtracting(valueColumns.map(\.id)) }

    func isPlainJSON(_ part: RecordPart) throws -> Bool {
        try modes[part] == .latest && newestSchema(of: part)?.type == .json
    }

    /// Nil if the topic has no lake table.
    func snapshot() throws -> (any LakeSnapshot)? {
        if loadedSnapshot == nil { loadedSnapshot = try openSnapshot(isImpatient: false) }
        return loadedSnapshot
    }

    /// Calls `body`, during which ``snapshot()`` fails instead of waiting for a slow store.
    func impatiently<Result>(_ body: () throws -> Result) throws -> Result {
        let patient: (any LakeSnapshot)? = exchange(
            &loadedSnapshot, with: try openSnapshot(isImpatient: true))
        defer { loadedSnapshot = patient }
        return try body()
    }

    private func openSnapshot(isImpatient: Bool) throws -> (any LakeSnapshot)? {
        let snapshot: (any LakeSnapshot)? = try lakeTable.flatMap {
            try source.snapshot(of: $0, isImpatient: isImpatient)
        }
        snapshot?.deletedRows = deleted?.runs ?? OffsetRuns()
        snapshot?.reserve = { [call, memory] byteCount in
            try call.proceed()
            try memory.need(byteCount, for: .expanded)
        }
        return snapshot
    }

    /// Has the registry catch up, and finds the columns; with `likeSnapshot` their ids are those of ``snapshot()``.
    ///
    /// Call it after the records were fetched. A schema is registered before its records, so one that is still missing then
    /// does not exist. After `mayLag`, a later call must confirm that the ``plan`` was the current one.
    func loadColumns(likeSnapshot: Bool = false, mayLag: Bool = false) throws {
        let (registry, revision) = try source.registry(mayLag: mayLag)
        let entry: ColumnsCache.Entry? = source.columns.entry(of: topic.id)
        let answers: RegistryAnswers = try validAnswers(
            among: [self.origin?.answers, entry?.origin.answers], of: registry, at: revision)
        let origin = ColumnsCache.Origin(
            settings: overrides, answers: answers, joinsColumns: joinsColumns,
            lakeVersion: lakeTable?.pointer.version
        )
        var known: TableColumns? = self.origin == origin ? columns : nil
        if known == nil, let entry {
            learned = entry.learned
            storedColumns = entry.stored
            known = entry.origin == origin ? entry.columns : nil
        }
        // A later load must not take half-built columns for known ones.
        var isLoaded: Bool = false
        defer { if !isLoaded { self.origin = nil } }
        if known == nil || likeSnapshot {
            try call.requireThread()
            storedColumns = try snapshot()?.columns
            known = entry?.columns(from: storedColumns, origin, learned)
        }
        readsStoredRows = likeSnapshot
        self.origin = origin
        columns =
            known ?? storedColumns
            ?? TableColumns(mapping: settings.mapping ?? 2, unwraps: settings.unwraps)
        try loadPlan(from: registry, answers)
        try reserveColumns()
        isLoaded = known != nil
        if isLoaded, entry?.origin.lakeVersion != origin.lakeVersion { learn { _ in } }
        guard known == nil else { return }
        columns.placeholder = settings.placeholder
        columns.numericScale = settings.numericScale
        // ``SelectedColumns`` does that for readers, since it knows which columns are masked.
        columns.fillsFromKey = false
        columns.free(takenNames)
        columns.keepSplitFields()
        // No file may have a column with the id of one that only readers know.
        columns.skipIDs(upTo: 1 << 28)
        columns.evolve(for: modes)
        for (part, mode) in [(RecordPart.value, modes.value), (.key, modes.key)]
        where mode.usesSchemas {
            try columns.evolve(
                forVersionsOf: part, in: mode, by: supplier(of: part), taken: takenNames,
                widens: widens, joins: joinsColumns)
        }
        for use in learned.schemas {
            try addColumns(for: use)
        }
        isLoaded = true
        learn { if $0.lacksSchemas { $0.ends = [:] } }
        try reserveColumns()
    }

    /// Returns the first answers that the registry still gives, so that what was made from them stays; or else new ones.
    private func validAnswers(
        among known: [RegistryAnswers?], of registry: RecordSchemas, at revision: Int
    ) throws -> RegistryAnswers {
        for case let answers? in known {
            if !answers.areChecked(at: revision) { try call.requireThread() }
            if answers.hold(at: revision, in: registry) { return answers }
        }
        return RegistryAnswers(at: revision)
    }

    private func addColumns(for use: SchemaUse) throws {
        try columns.evolve(for: use, by: supplier(of: use.part), taken: takenNames, widens: widens)
        guard joinsColumns, try columns.unwraps || !isPlainJSON(use.part) else { return }
        columns.joinNumbers(of: use.part)
    }

    /// Takes a matching plan from the pool, or begins a new one.
    ///
    /// A plan that is out of date does not go back to the pool, since this call may still have its suppliers.
    private func loadPlan(from registry: RecordSchemas, _ answers: RegistryAnswers) throws {
        let origin: TablePlan.Origin = TablePlan.Origin(
            answers: answers, settings: overrides, configuration: configuration, masks: masks,
            partitionCount: topic.partitions.count)
        guard plan.origin != origin else { return }
        if let known = source.plans.take(
            of: topic.id,
            where: { (plan: TablePlan) in plan.origin == origin && plan.query == query })
        {
            return plan = known
        }
        try call.requireThread()
        plan = TablePlan(origin, query)
        schemaBytes = 0
        for part in RecordPart.allCases {
            source.connect(
                supplier(of: part), for: part, to: registry.noting(in: answers),
                mapping: columns.mapping)
            guard modes[part].usesSchemas else { continue }
            schemaBytes += 2 * registry.textByteCount(of: part.subject(of: topic.name))
        }
    }

    /// Keeps the columns, and what records have told, for later calls.
    func learn(_ change: (inout ColumnsCache.Learned) -> Void) {
        change(&learned)
        guard let origin else { return }
        source.columns.keep(
            ColumnsCache.Entry(
                origin: origin, stored: storedColumns, columns: columns, learned: learned),
            of: topic.id)
    }

    private func reserveColumns() throws {
        let leafCount: Int = columns[.value].leafCount + columns[.key].leafCount
        try memory.need(Self.columnBytes * leafCount + schemaBytes, for: .value)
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
                try addColumns(for: missing.use)
                // With the same columns, the next attempt would stop at the same record.
                guard columns != before, !call.isAbandoned else {
                    throw TableReadError(
                        .unavailable, "a schema of topic \(topic.name) is changing",
                        advice: "Try again.")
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
                throw TableReadError(
                    .tooLarge, "the rows are too large for one answer",
                    advice: "Ask for fewer at a time."
                )
            }
            try memory.need(byteCount, for: .page)
        }
    }

    /// Fetches committed records of a partition under the caller's permissions and quotas.
    func fetch(
        _ partition: Int32, from offset: Offset, maxBytes: Int, waitingMs: Int32 = 0,
        reusing spare: SpareFrame? = nil
    ) throws
        -> FetchedRecords
    {
        try admitting {
            try source.fetch(
                partition, from: offset, maxBytes: maxBytes, maxWaitMs: waitingMs, reusing: spare,
                passing: passed, admits: $0)
        }
    }

    /// Gives a fetch the function that reserves memory for its answer.
    func admitting(_ fetch: TableSource.PendingFetch) throws -> FetchedRecords {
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

    /// Shows the fetched records in a range until `body` returns false, and returns the offset at which to go on.
    ///
    /// It skips deleted rows, and keys that a rescaling has moved to another partition, whose records stay here until compaction.
    func read(
        _ fetched: borrowing FetchedRecords, in range: Range<Offset>, of partition: Int32,
        _ body: (RowOrigin, borrowing Record) throws -> Bool
    ) throws -> Offset {
        let keyFilter: PartitionKeyFilter? = topic.keyFilter(of: partition)
        let deleted: DeletedRows? = deleted
        return try fetched.read(range, reserving: memory) { found, record in
            guard keyFilter?.has(record) != false else { return true }
            if let deleted, try !isRow(found, of: partition, by: deleted) { return true }
            return try body(RowOrigin(found, in: partition), record)
        }
    }

    /// Adds a row for each of those records until the page is full, and returns the offset at which to go on.
    func add(
        _ fetched: borrowing FetchedRecords, in range: Range<Offset>, of partition: Int32,
        to page: RowPage
    ) throws -> Offset {
        try read(fetched, in: range, of: partition) { [isKeyed] place, record in
            let change: RowPage.Change =
                try !isKeyed ? .insert : page.deletes(record, at: place) ? .delete : .updateAfter
            try page.add(record, at: place, as: change, causedBy: place)
            return !page.isFull
        }
    }
}

extension RowPage {
    /// Adds the last record of a key as an insert, unless it deletes the key.
    func addCurrent(_ record: borrowing Record, at place: RowOrigin) throws {
        if try !deletes(record, at: place) {
            try add(record, at: place, as: .insert, causedBy: place)
        }
    }
}

extension RowOrigin {
    init(_ found: RecordPosition, in partition: Int32) {
        self.init(
            partition: partition, leaderEpoch: found.leaderEpoch.rawValue,
            offset: found.offset.rawValue, timestamp: found.timestamp)
    }
}
