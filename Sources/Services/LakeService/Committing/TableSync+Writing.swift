import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import Iceberg
import KafkaMessages
import KafkaProtocol
import LakeColumns
import LogEngine
import ServiceMessages
import ServiceToolkit
import Syscalls
import Telemetry

/// The leaders' part of a round.
extension TableSync {
    /// The time limit of a write grows up to an hour, so that a leader that hangs is given up in the end.
    private static let maxWriteTimeoutMs: Int32 = 3_600_000
    /// Each costs a round, so after so many a leader's failure counts for all its partitions.
    private static let maxCulprits: Int = 8

    /// Has the leaders write the records from the pointer on.
    func writeFiles(for draft: TableDraft, from pointer: LakeTable.Pointer) async throws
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
        request.deletionsRevision = deleted.shownRevision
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
    func abandon(_ answers: [Lake.LeaderAnswer], of draft: TableDraft) {
        for answer in answers {
            draft.discard((try? draft.metadata.files(in: answer.response.files)) ?? [])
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

    /// Warns if a round has files of a few rows each, and has ended early or has thousands: such a table will hardly keep up.
    func noteScattering(_ round: RoundResult, _ draft: TableDraft) {
        let files = Int64(round.change.added.count)
        let isCut: Bool = !goals.isEmpty && round.neededSchemas.isEmpty
        let isScattered: Bool =
            !draft.metadata.spec.parts.isEmpty && files >= (isCut ? 16 : 2048)
            && round.counts.rows < 8 * files
        let isNew = notes.withLock { notes in
            defer { notes.isScattered = isScattered }
            return isScattered && !notes.isScattered
        }
        guard isNew else { return }
        lake.context.log.warning(
            "a table is written slowly",
            ["topic": draft.led.topic.name, "reason": TableNotes.scattering])
    }
}
