import Parquet
import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import Iceberg
import KafkaMessages
import KafkaProtocol
import LakeColumns
import Syscalls
import Telemetry

/// Brings a table up to the records that are stable when it begins, in as many rounds as that takes.
///
/// Nothing is pending between two rounds, and a round that fails leaves only orphans. The steps follow each other, so
/// only one thread uses the filling at a time.
final class Filling: @unchecked Sendable {
    struct Result: Sendable {
        var counts = LakeCounts()
        /// The first reason why a partition is not up to date.
        var fault: LakeFault?
    }

    private let topicID: Uuid
    private let lake: Lake
    private let notes: Lock<TableNotes>
    private let upkeep: Upkeep
    private let isUrgent: Bool
    private let done: @Sendable (Result) -> Void
    /// What the survey has told of the partitions that still take part.
    private var goals: [PartitionReport] = []
    /// Where a new table begins.
    private var starts: [LakeTable.Position] = []
    private var result = Result()

    private static let longestOrderMs: Int32 = 3_600_000

    init(
        _ topicID: Uuid, in lake: Lake, _ notes: Lock<TableNotes>, _ upkeep: Upkeep,
        isUrgent: Bool, _ done: @escaping @Sendable (Result) -> Void
    ) {
        (self.topicID, self.lake, self.notes) = (topicID, lake, notes)
        (self.upkeep, self.isUrgent, self.done) = (upkeep, isUrgent, done)
    }

    /// Asks the leaders how far to go; an idle table costs no more than that.
    func begin() {
        let led: LedTable
        do throws(LakeFault) {
            led = try LedTable(topicID, on: lake.broker)
        } catch {
            return done(Result(fault: error))
        }
        guard led.table == nil, lake.store.catalog == nil else { return survey(led) }
        // A table cannot move into a catalog later.
        lake.askOthers(AskLakeRequest(.consent, timeoutMs: Lake.surveyMs)) { [self] faults in
            guard let fault = faults.first(where: { $0.code == .kafkaStorageError }) else {
                return survey(led)
            }
            done(Result(fault: fault))
        }
    }

    private func survey(_ led: LedTable) {
        // An outside catalog may have gone back to a backup, so a flush does not trust the pointer.
        let asksAll = isUrgent && led.table?.outsideName != nil
        lake.survey(led.topic, from: led.table?.pointer) { [self] reports in
            result.fault = reports.lazy.compactMap(\.fault).first
            goals = reports.filter { report in
                // A log may be back whose records the table has; then only its offsets must follow.
                let stored: Int64 =
                    led.table?.pointer.position(report.index).nextOffset.rawValue ?? .max
                return report.fault == nil
                    && (asksAll || min(report.nextOffset, stored) < report.endOffset)
            }
            starts = reports.map { .init(nextOffset: Offset(rawValue: $0.startOffset)) }
            let known = notes.withLock { $0 }
            let isKnown =
                known.version == led.table?.pointer.version && known.settings == led.settings
            if goals.isEmpty, isKnown { done(result) } else { takeTurn() }
        }
    }

    private func takeTurn() { lake.rounds.take(isUrgent: isUrgent) { [self] in beginRound() } }

    /// Ends the turn, and the filling too unless it `goesOn` and a partition is left.
    private func endRound(_ fault: LakeFault?, goesOn: Bool) {
        result.fault = result.fault ?? fault
        lake.rounds.end()
        if goesOn, !goals.isEmpty { takeTurn() } else { done(result) }
    }

    // MARK: Step 1

    private func beginRound() {
        let draft: TableDraft
        do throws(LakeFault) {
            draft = try TableDraft(of: topicID, in: lake, notes)
        } catch {
            return endRound(error, goesOn: false)
        }
        if let positions = draft.missedPositions {
            return commit(TableChange(), to: draft, at: positions, LakeCounts())
        }
        guard let pointer = draft.led.table?.pointer else {
            let change = TableChange(offsets: starts.map(\.nextOffset.rawValue))
            return commit(change, to: draft, at: starts, LakeCounts())
        }
        let orderMs: Int32 = notes.withLock { $0.orderMs }
        var request = AskLakeRequest(.write, table: draft.led.topic.name, timeoutMs: orderMs)
        if pointer.shape.isUpsert {
            (request.question, request.order.shape) = (
                LakeQuestion.upsert.rawValue, pointer.shape.bits
            )
            (request.order.tableId, request.order.version) = (draft.id, pointer.version)
            request.order.metadataKey = pointer.metadataKey
        }
        (request.order.location, request.order.instantMs) = (
            draft.dataLocation, draft.instant.rawValue
        )
        request.order.columns = Array(draft.columns.json.text.utf8)
        request.order.spec = Array(draft.metadata.spec.json.text.utf8)
        request.order.keyMode = draft.led.settings.key
        request.order.valueMode = draft.led.settings.value
        request.order.isUrgent = isUrgent
        let orders = goals.map {
            PartitionOrder(
                $0.index, of: draft.led.topic, from: pointer.position($0.index), to: $0.endOffset)
        }
        let deadline: Instant = lake.work.next(Int64(orderMs)).upperBound
        lake.askLeaders(request, about: orders, of: draft.led.topic) { [self] answers in
            // A leader cannot cut the search for replaced rows short, so it would be late for ever.
            if lake.work.now >= deadline {
                notes.withLock { $0.orderMs = min(4 * orderMs, Self.longestOrderMs) }
            }
            take(answers, for: draft, behind: pointer)
        }
    }

    // MARK: Step 3

    /// Each order has begun at the pointer, and the commit counts only as its successor: so no row comes twice.
    private func take(
        _ answers: [Lake.LeaderAnswer], for draft: TableDraft, behind pointer: LakeTable.Pointer
    ) {
        let failed = answers.filter { $0.fault != nil }
        // Such a leader may have stored files, which Hudi would count as rows if this round's instant were committed.
        guard failed.isEmpty else {
            for answer in answers {
                draft.discard(
                    (try? DataFile.files(in: answer.response.files, spec: draft.metadata.spec))
                        ?? [])
            }
            let lost = Set(failed.flatMap(\.orders).map(\.index))
            goals.removeAll { lost.contains($0.index) }
            return endRound(failed[0].fault, goesOn: true)
        }
        let round: RoundResult
        do throws(LakeFault) {
            round = try RoundResult(answers.map(\.response), of: draft, behind: pointer)
        } catch {
            return endRound(error, goesOn: false)
        }
        goals.removeAll { round.ended.contains($0.index) }
        result.fault = result.fault ?? round.fault
        guard !round.neededSchemas.isEmpty else { return conclude(round, draft) }
        TableSchemas.fetch(of: draft.led.topic.name, draft.modes, with: lake.work) {
            [self] fetched in
            var draft = draft
            switch fetched {
            case .failure(let fault): result.fault = result.fault ?? fault
            case .success(let schemas):
                let ofHistories = draft.histories.isEmpty ? [] : TableHistory.ownFields
                let taken = draft.metadata.partitionNames + ofHistories.map { $0.name }
                draft.evolve { columns in
                    for use in round.neededSchemas {
                        guard
                            case .found(let schema, _) = schemas.answer(
                                use.identifier, for: use.part)
                        else { continue }
                        columns.evolve(for: use, schema: schema, taken: taken)
                    }
                }
            }
            conclude(round, draft)
        }
    }

    private func conclude(_ round: RoundResult, _ draft: TableDraft) {
        guard round.hasMoved || draft.hasChanged else {
            draft.keep()
            let stuck = goals.first.map {
                LakeFault.passing("partition \($0.index) does not advance")
            }
            return endRound(stuck, goesOn: false)
        }
        if !round.change.added.isEmpty, !draft.led.shape.isUpsert { noteScattering(round, draft) }
        var draft = draft
        draft.metadata[.badRecords] &+= round.counts.badRecords
        draft.metadata[.lostOffsets] &+= round.counts.lostOffsets
        commit(round.change, to: draft, at: round.positions, round.counts)
    }

    /// Such a table gets about a file for each record, and will hardly catch up.
    private func noteScattering(_ round: RoundResult, _ draft: TableDraft) {
        let files = Int64(round.change.added.count)
        let isCut: Bool = !goals.isEmpty && round.neededSchemas.isEmpty
        let isScattered: Bool = isCut && files >= 16 && round.counts.rows < 8 * files
        let isNew = notes.withLock { notes in
            defer { notes.isScattered = isScattered }
            return isScattered && !notes.isScattered
        }
        guard isNew else { return }
        lake.work.log.warning(
            "a table is written slowly",
            ["topic": draft.led.topic.name, "reason": TableNotes.scattering])
    }

    // MARK: Steps 4 and 5

    private func commit(
        _ change: TableChange, to draft: TableDraft, at positions: [LakeTable.Position],
        _ counts: LakeCounts
    ) {
        let (log, topic, isNew) = (lake.work.log, draft.led.topic.name, draft.led.table == nil)
        let (location, isUpsert) = (draft.metadata.location, draft.led.shape.isUpsert)
        draft.commit(change, at: positions) { [self] hasCommitted, fault in
            if hasCommitted {
                result.counts.add(counts)
                result.counts.commits += 1
                if isNew { log.info("made a table", ["topic": topic, "location": location]) }
                if let gaps = change.summary[RoundResult.gapsName] {
                    log.warning(
                        "records were deleted before their table had them",
                        ["topic": topic, "offsets": gaps])
                }
            }
            guard isUpsert, fault == nil, !goals.isEmpty,
                result.counts.commits.isMultiple(of: Upkeep.commitsPerPlan)
            else { return endRound(fault, goesOn: fault == nil) }
            lake.rounds.end()
            upkeep.runBetweenRounds { [self] in takeTurn() }
        }
    }
}
