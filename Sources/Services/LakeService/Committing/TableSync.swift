import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Fields
import Iceberg
import KafkaMessages
import KafkaProtocol
import LakeColumns
import LogEngine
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
    enum Next {
        case end, round, maintenance
    }

    let topicID: Uuid
    let lake: Lake
    let notes: Lock<TableNotes>
    /// Whether a client waits for the sync.
    let isUrgent: Bool
    /// The partitions that still take part, with the offsets that they are to reach.
    var goals: [PartitionReport] = []
    /// Where the logs begin and end, for a new table.
    var bounds: [PartitionReport] = []
    /// The deleted rows as they were while the leaders told those ends.
    var deleted: DeletedRows = DeletedRows()
    var firstSchemas: FirstSchemas = FirstSchemas()
    var result: Result = Result()
    /// The schemas that split a field, whose columns the next round adds and joins in one commit.
    var splittingUses: [SchemaUse] = []
    /// Why the files could not be rewritten for a join, until the next round has noted that in the table.
    var joinFailure: LakeError?
    /// How many partitions have failed a round of their leader.
    var culpritCount: Int = 0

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

    func note(_ fault: LakeError?) { result.fault = result.fault ?? fault }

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
            draft.metadata[.deletionsRevision] = deleted.shownRevision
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
        holdBackReplacement(from: draft)
        let answers = try await writeFiles(for: draft, from: pointer)
        guard answers.allSatisfy({ $0.fault == nil }) else {
            abandon(answers, of: draft)
            return .round
        }
        var round = try RoundResult(answers.map(\.response), of: draft, after: pointer)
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
        if !round.change.added.isEmpty { noteScattering(round, draft) }
        try await removeDeletedRows(from: &draft, in: &round)
        guard round.hasMoved || !round.change.added.isEmpty || draft.hasChanged else {
            draft.keep()
            guard splittingUses.isEmpty else { return .round }
            note(goals.first.map { .transient("partition \($0.index) does not advance") })
            return .end
        }
        draft.count(round, after: pointer)
        return try await commit(round.change, to: draft, at: round.positions, round.counts)
    }

    /// Stops a table in the data directory before it takes the room that the logs need.
    func checkRoom(for draft: TableDraft) throws(LakeError) {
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
