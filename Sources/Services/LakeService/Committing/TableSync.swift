import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import Fields
import Iceberg
import KafkaMessages
import KafkaProtocol
import KeyedTables
import LakeColumns
import LogEngine
import SchemaCore
import SchemaFormats
import ServiceMessages
import ServiceToolkit
import Syscalls
import Telemetry

/// Brings a table up to the records that are stable when the sync begins, in as many rounds as that takes.
///
/// In a round the leaders write files from the offsets of the table's pointer on (``WriteJob``), and the committer stores
/// metadata that names those files (``TableDraft``). The controller then replaces the pointer, but only version N by
/// version N + 1. So no row is written twice, whoever else commits. Nothing is pending between two rounds, and a round
/// that fails leaves only orphan files.
final class TableSync {
    struct Result {
        var counts = LakeCounts()
        /// The first reason why a partition is not up to date.
        var fault: LakeError?
    }

    /// What follows a round.
    private enum Next {
        case end, round, maintenance
    }

    private let topicID: Uuid
    private let lake: Lake
    private let notes: Lock<TableNotes>
    /// Whether a client waits for the sync.
    private let isUrgent: Bool
    /// The partitions that still take part, with the offsets that they are to reach.
    private var goals: [PartitionReport] = []
    /// Where the logs begin and end, for a new table.
    private var bounds: [PartitionReport] = []
    private var firstSchemas = FirstSchemas()
    private var result = Result()
    /// The schemas that split a field, whose columns the next round adds and joins in one commit.
    private var splittingUses: [SchemaUse] = []
    /// Why the files could not be rewritten for a join, until the next round has noted that in the table.
    private var joinFailure: LakeError?
    /// How many partitions have failed a round of their leader.
    private var culpritCount: Int = 0

    /// The time limit of a write grows up to an hour, so that a leader that hangs is given up in the end.
    private static let maxWriteTimeoutMs: Int32 = 3_600_000
    /// Each costs a round, so after so many a leader's failure counts for all its partitions.
    private static let maxCulprits: Int = 8

    init(_ topicID: Uuid, in lake: Lake, _ notes: Lock<TableNotes>, isUrgent: Bool) {
        self.topicID = topicID
        self.lake = lake
        self.notes = notes
        self.isUrgent = isUrgent
    }

    /// Runs all rounds; a long backlog of upserts pauses for `maintenance`.
    func run(with maintenance: inout TableMaintenance) async throws -> Result {
        do {
            try await catchUpMetadata()
            guard try await findGoals() else { return result }
            var next: Next
            repeat {
                next = try await lake.rounds.withPermit(isUrgent: isUrgent) { try await runRound() }
                if next == .maintenance { try await maintenance.runBetweenRounds() }
            } while next != .end && (!goals.isEmpty || joinFailure != nil)
        } catch let error as LakeError {
            note(error)
        }
        return result
    }

    /// Waits for the latest settings, since they decide what this sync writes, and what the maintenance after it deletes.
    private func catchUpMetadata() async throws {
        guard !lake.broker.decidesAlone else { return }
        guard try await lake.runner.result(of: { lake.broker.catchUpMetadata($0) }) else {
            throw LakeError.transient("this broker may lack the latest settings")
        }
    }

    private func note(_ fault: LakeError?) { result.fault = result.fault ?? fault }

    /// Asks the leaders how far to go, and returns whether a round is needed; an idle table costs no more than that.
    private func findGoals() async throws -> Bool {
        let led = try LedTable(topicID, on: lake.broker, isResting: notes.withLock { $0.isResting })
        guard !led.isResting else {
            // Maintenance needs the notes of the table.
            if notes.withLock({
                $0.version != led.table?.pointer.version
                    || !led.isEnded && $0.settings != led.settings
            }) {
                try await lake.rounds.withPermit {
                    let draft = try TableDraft(of: topicID, in: lake, notes)
                    guard draft.mustCommitAtRest else { return draft.keep() }
                    if let fault = try await draft.commit(TableChange()).fault { throw fault }
                }
            }
            return false
        }
        if led.table == nil, lake.store.catalog == nil { try await checkOtherBrokers() }
        let reports = try await lake.listOffsets(of: led.topic, from: led.table?.pointer)
        note(reports.lazy.compactMap(\.fault).first)
        // An external catalog may have gone back to a backup, so a flush does not trust the pointer.
        let asksAll = isUrgent && led.table?.outsideName != nil
        goals = reports.filter { report in
            // A log may have returned whose records the table already has; then only the offsets must follow.
            let position = led.table?.pointer.position(report.index)
            let stored: Int64 = position?.nextOffset.rawValue ?? .max
            let lossCount: Int32 = led.topic.partition(report.index)?.lossCount ?? 0
            let hasLoss: Bool = position?.isBehind(lossCount: lossCount) ?? false
            return report.fault == nil
                && (asksAll || hasLoss || min(report.nextOffset, stored) < report.endOffset)
        }
        bounds = reports
        // Records decide best, so this waits until a reader asks, which an external catalog does not tell.
        if isUrgent || lake.store.catalog != nil, result.fault == nil,
            reports.allSatisfy({ $0.startOffset == $0.endOffset })
        {
            do {
                firstSchemas = try await FirstSchemas(of: led, in: lake)
            } catch is LakeError {
                // The table lacks no record, so a registry that is away fails no flush.
            }
        }
        let known = notes.withLock { $0 }
        let isKnown =
            known.version == led.table?.pointer.version && known.settings == led.settings
            && known.settle(led.table?.pointer.positions ?? []) == nil
            && known.settledEvents != known.divergence?.count
            && !known.isJoinDue(of: known.splitFields, on: lake.broker.image)
            && !(isUrgent && (!led.partsOfNewestSchema.isEmpty || led.hasDeclaredColumns))
        guard !goals.isEmpty || !isKnown || !firstSchemas.isEmpty else { return false }
        // Any other table fails at its own metadata.
        if led.table == nil || led.table?.outsideName != nil { try lake.checkMounted() }
        return true
    }

    /// Throws if another broker has an external catalog, because a table cannot move into one later.
    private func checkOtherBrokers() async throws {
        let request = AskLakeRequest(.precheck, timeoutMs: Lake.quickTimeoutMs)
        let others = lake.broker.image.liveBrokers.map(\.id).filter { $0 != lake.broker.nodeID }
        let faults = try await lake.ask(others.map { ($0, request) }).compactMap(\.fault)
        if let fault = faults.first(where: { $0.code == .kafkaStorageError }) { throw fault }
    }

    // MARK: A round

    private func runRound() async throws -> Next {
        var draft = try TableDraft(of: topicID, in: lake, notes)
        if let count = draft.divergence?.count, count == notes.withLock({ $0.settledEvents }) {
            draft.metadata[.settledEvents] = count
        }
        firstSchemas.addColumns(to: &draft, joinsColumns: lake.broker.image.joinsColumns)
        let missed = draft.missedPositions
        let present: [LakeTable.Position] = missed ?? draft.led.table?.pointer.positions ?? []
        if let positions = notes.withLock({ $0.settle(present) }) ?? missed {
            return try await commit(TableChange(), to: draft, at: positions, LakeCounts())
        }
        guard let pointer = draft.led.table?.pointer else {
            let starts = bounds.map {
                LakeTable.Position(nextOffset: Offset(rawValue: $0.startOffset))
            }
            draft.metadata.firstEnds = bounds.map(\.endOffset)
            if draft.led.topic.definition.state.hadErasures {
                draft.metadata[.earlierErasures] = 1
            }
            let change = TableChange(offsets: starts.map(\.nextOffset.rawValue))
            return try await commit(change, to: draft, at: starts, LakeCounts())
        }
        if !goals.isEmpty { try checkRoom(for: draft) }
        if !splittingUses.isEmpty { try await addColumns(for: splittingUses, to: &draft) }
        if draft.led.hasDeclaredColumns { try await addDeclaredColumns(to: &draft) }
        var plainJSON: [RecordPart: SubjectVersion] = [:]
        for part in draft.led.partsOfNewestSchema {
            plainJSON[part] = try await addColumnsOfPlainJSON(in: part, to: &draft)
        }
        if draft.external != nil { try lake.store.markShared(draft.dataLocation) }
        if notes.withLock({ $0 }).isJoinDue(of: draft.columns.splitFields, on: lake.broker.image) {
            return try await join(draft, plainJSON)
        }
        splittingUses = []
        let answers = try await writeFiles(for: draft, from: pointer)
        guard answers.allSatisfy({ $0.fault == nil }) else {
            abandon(answers, of: draft)
            return .round
        }
        let round = try RoundResult(answers.map(\.response), of: draft, after: pointer)
        let memory = HeldMemory(in: lake.context.memory)
        memory.byteCount = round.change.added.reduce(0) { $0 + $1.statisticsByteCount }
        defer { memory.byteCount = 0 }
        goals.removeAll { round.ended.contains($0.index) }
        note(round.fault)
        if !round.neededSchemas.isEmpty {
            var evolved: TableDraft = draft
            try await addColumns(for: round.neededSchemas, to: &evolved)
            if lake.broker.image.joinsColumns,
                evolved.columns.splitFields != draft.columns.splitFields
            {
                splittingUses = round.neededSchemas
            } else {
                draft = evolved
            }
        }
        guard round.hasMoved || !round.change.added.isEmpty || draft.hasChanged else {
            draft.keep()
            guard splittingUses.isEmpty else { return .round }
            note(goals.first.map { .transient("partition \($0.index) does not advance") })
            return .end
        }
        if !round.change.added.isEmpty, !draft.led.shape.isUpsert { noteScattering(round, draft) }
        draft.count(round, after: pointer)
        return try await commit(round.change, to: draft, at: round.positions, round.counts)
    }

    /// Commits a ``ColumnJoin``, or why there is none; `plainJSON` has the schemas that read all records of a part.
    private func join(_ split: TableDraft, _ plainJSON: [RecordPart: SubjectVersion]) async throws
        -> Next
    {
        var draft: TableDraft = split
        let mayJoin: Bool = lake.broker.image.joinsColumns
        let join: ColumnJoin = try ColumnJoin(
            draft.columns, schemas: plainJSON.mapValues(\.schema), of: draft.metadata,
            in: draft.folder, after: joinFailure.take())
        // Readers of rows join at any level, so they must know where that would change a value.
        if mayJoin { draft.take(join) } else { draft.evolve { $0.setApart(join.apartIDs) } }
        if mayJoin, join.isNeeded {
            try checkRoom(for: draft)
            // Decoding plain JSON again is what fills its joined columns.
            for (part, version) in plainJSON {
                try draft.noteColumns(of: part, byJSONSchema: version.id)
            }
            do {
                let job: MergeJob = MergeJob(of: draft, in: lake) { false }
                if let fault = try await job.join().fault { throw fault }
            } catch let error as LakeError where error.isInexact || error.isForeignForm {
                joinFailure = error
                return .round
            }
        } else if draft.hasChanged {
            if let fault = try await draft.commit(TableChange()).fault { throw fault }
        } else {
            draft.keep()
        }
        if draft.hasChanged { result.counts.commits += 1 }
        splittingUses = []
        notes.withLock {
            ($0.unjoinedFields, $0.couldJoin) = ($0.splitFields, mayJoin)
            $0.settledEvents = 0
        }
        return .round
    }

    /// Stops a table in the data directory before it takes the room that the logs need.
    private func checkRoom(for draft: TableDraft) throws(LakeError) {
        let byteCount: Int64 = draft.members.reduce(0) {
            $0 + (draft[$1].currentSnapshot?.byteCount ?? 0)
        }
        guard lake.store.isServed, let space = try? lake.context.disk.space(),
            space.available < min(byteCount, space.total / 5)
        else { return }
        throw .permanent(
            "it is larger than the free space of the data directory, which the logs need; "
                + "free some, or set strom.lake.retention.ms")
    }

    /// Has the leaders write the records from the pointer on.
    private func writeFiles(for draft: TableDraft, from pointer: LakeTable.Pointer) async throws
        -> [Lake.LeaderAnswer]
    {
        let writeTimeoutMs: Int32 = notes.withLock { $0.writeTimeoutMs }
        var request = AskLakeRequest(.write, table: draft.led.topic.name, timeoutMs: writeTimeoutMs)
        if pointer.shape.isUpsert {
            request.question = LakeOperation.upsert.rawValue
            request.order.shape = pointer.shape.bits
            request.order.tableId = draft.id
            request.order.version = pointer.version
            request.order.metadataKey = draft.external?.roundKey ?? pointer.metadataKey
        }
        request.order.location = draft.dataLocation
        request.order.instantMs = draft.instant.rawValue
        request.order.columns = Array(draft.columns.json.text.utf8)
        request.order.spec = Array(draft.metadata.spec.json.text.utf8)
        request.order.keyMode = draft.led.settings.key
        request.order.valueMode = draft.led.settings.value
        request.order.isUrgent = isUrgent
        let topic = draft.led.topic
        let firstEnds = draft.metadata.firstEnds
        let wanted = goals.map {
            var asked = PartitionRequest(
                $0.index, of: topic, from: pointer.position($0.index), to: $0.endOffset)
            asked.firstEnd = firstEnds.dropFirst(Int($0.index)).first ?? 0
            return asked
        }
        let partitions: [PartitionRequest] = TableScaling(of: topic, draft.metadata).round(
            of: wanted, from: pointer, isComplete: result.fault == nil)
        let deadline: Instant = lake.runner.next(Int64(writeTimeoutMs)).upperBound
        let answers = try await lake.askLeaders(request, about: partitions, of: topic)
        // A leader cannot cut the search for replaced rows short, so with the same limit it would be late for ever.
        if lake.now >= deadline {
            notes.withLock { $0.writeTimeoutMs = min(4 * writeTimeoutMs, Self.maxWriteTimeoutMs) }
        }
        return answers
    }

    /// Discards a round in which a leader has failed, and leaves out of the next ones the partition that it names, or all of its.
    ///
    /// The leader may have stored files, which Hudi would count as rows if this round's instant were committed.
    private func abandon(_ answers: [Lake.LeaderAnswer], of draft: TableDraft) {
        for answer in answers {
            draft.discard(
                (try? DataFile.files(in: answer.response.files, spec: draft.metadata.spec)) ?? [])
        }
        for answer in answers where answer.fault != nil {
            let named: [Int32] = answer.response.partitions.map(\.index)
            let isCulprit: Bool =
                named.count == 1 && culpritCount < Self.maxCulprits
                && answer.partitions.contains { $0.index == named[0] }
            if isCulprit { culpritCount += 1 }
            let lost = Set(isCulprit ? named : answer.partitions.map(\.index))
            goals.removeAll { lost.contains($0.index) }
            note(answer.fault)
        }
    }

    private func versions(of part: RecordPart, for draft: TableDraft) async throws
        -> [SubjectVersion]
    {
        let schemas = TableSchemas(of: topicID, for: draft.columns, in: lake)
        return try await schemas.use {
            do { return try schemas.supplier(of: part).versions() } catch is SchemaError {
                return []
            }
        }
    }

    /// Adds the columns of all versions, as readers of rows have them, so that an ALTER TABLE shows before its first record.
    private func addDeclaredColumns(to draft: inout TableDraft) async throws {
        let all: [SubjectVersion] = try await versions(of: .value, for: draft)
        try await addColumns(for: all.map { SchemaUse(.value, .id($0.id)) }, to: &draft)
    }

    /// Adds the columns of the newest JSON Schema at once, since it also describes the rows that the table has already.
    ///
    /// It returns that schema, or nil if the part is no plain JSON.
    private func addColumnsOfPlainJSON(in part: RecordPart, to draft: inout TableDraft) async throws
        -> SubjectVersion?
    {
        let newest: SubjectVersion? = try await versions(of: part, for: draft).last
        guard let newest, draft.modes[part].isPlainJSON(newest: newest.schema) else { return nil }
        guard newest.id != draft.jsonSchemaID(of: part) else { return newest }
        try await addColumns(for: [SchemaUse(part, .id(newest.id))], to: &draft)
        guard
            ColumnFiller(
                of: draft.metadata, draft.columns, part: part, by: newest.schema, id: newest.id)
                != nil
        else {
            return newest
        }
        try draft.noteColumns(of: part, byJSONSchema: newest.id)
        return newest
    }

    /// Adds the columns of schemas at which leaders have stopped, so that the next round can go on there.
    private func addColumns(for uses: [SchemaUse], to draft: inout TableDraft) async throws {
        let schemas = TableSchemas(of: topicID, for: draft.columns, in: lake)
        let taken = draft.takenNames
        let modes: ColumnModes = draft.modes
        var columns = draft.columns
        func evolve(_ use: SchemaUse) throws {
            if columns[use.part].isEmpty,
                let identifier = use.identifier,
                let lineage = try schemas.supplier(of: use.part).currentLineage(of: identifier),
                !modes[use.part].isPlainJSON(newest: lineage.versions.last)
            {
                columns.follow(
                    lineage.versions, of: use.part, beginningWith: lineage.own, taken: taken,
                    widens: draft.formats.isEmpty)
                if lake.broker.image.joinsColumns { columns.joinNumbers(of: use.part) }
            }
            try columns.evolve(
                for: use, by: schemas.supplier(of: use.part), taken: taken,
                widens: draft.formats.isEmpty)
        }
        do {
            var earlier: ArraySlice<SchemaUse> = []
            for (index, use) in uses.enumerated() {
                let lastID: Int = columns.lastFieldID
                try await schemas.use { try evolve(use) }
                if columns.lastFieldID > lastID { earlier = uses[..<index] }
                try await lake.runner.yield()
            }
            // These may have defaults for the columns that were added after them.
            for use in earlier {
                try await schemas.use { try evolve(use) }
                try await lake.runner.yield()
            }
            var gains: [DefaultGain] = []
            for known in draft.columns.usedSchemas {
                gains += try await schemas.use {
                    try columns.takeDefaults(since: known, by: schemas.supplier)
                }
                try await lake.runner.yield()
            }
            try draft.noteMissing(gains)
            draft.evolve { $0 = columns }
        } catch let fault as LakeError {
            note(fault)
        }
    }

    /// Warns if a round has files of a few rows each, and has ended early or has thousands: such a table will hardly keep up.
    private func noteScattering(_ round: RoundResult, _ draft: TableDraft) {
        let files = Int64(round.change.added.count)
        let isCut: Bool = !goals.isEmpty && round.neededSchemas.isEmpty
        let isScattered: Bool = files >= (isCut ? 16 : 2048) && round.counts.rows < 8 * files
        let isNew = notes.withLock { notes in
            defer { notes.isScattered = isScattered }
            return isScattered && !notes.isScattered
        }
        guard isNew else { return }
        lake.context.log.warning(
            "a table is written slowly",
            ["topic": draft.led.topic.name, "reason": TableNotes.scattering])
    }

    private func commit(
        _ change: TableChange, to draft: TableDraft, at positions: [LakeTable.Position],
        _ counts: LakeCounts
    ) async throws -> Next {
        let outcome = try await draft.commit(change, at: positions)
        if outcome.hasCommitted {
            result.counts.add(counts)
            result.counts.commits += 1
            let log = lake.context.log
            let topic = draft.led.topic.name
            if draft.led.table == nil {
                log.info("made a table", ["topic": topic, "location": draft.metadata.location])
            }
            if let gaps = change.summary[RoundResult.gapsName] {
                log.warning(
                    "records were deleted before their table had them",
                    ["topic": topic, "offsets": gaps])
            }
        }
        result.counts.add(notes.withLock { $0.takeLateCounts(noting: counts, at: draft.instant) })
        if let fault = outcome.fault { throw fault }
        let isPlanDue = result.counts.commits.isMultiple(of: TableMaintenance.commitsPerPlan)
        return draft.led.shape.isUpsert && !goals.isEmpty && isPlanDue ? .maintenance : .round
    }
}

extension LedTable {
    /// Whether a statement has declared the columns of values that name their schemas.
    fileprivate var hasDeclaredColumns: Bool {
        topic.definition.declaredVersion != nil && !settings.unwraps
            && settings.value == ColumnMode.auto.rawValue
    }

    /// The parts for which a new version of the subject may give columns to older rows.
    fileprivate var partsOfNewestSchema: [RecordPart] {
        guard !settings.unwraps else { return [] }
        return RecordPart.allCases.filter {
            ($0 == .key ? settings.key : settings.value) == ColumnMode.latest.rawValue
        }
    }
}
