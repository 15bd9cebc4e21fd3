import ClusterBroker
import ClusterMetadata
import Configuration
import Iceberg
import KafkaMessages
import KafkaProtocol
import LogEngine
import ServiceMessages
import ServiceToolkit
import Syscalls

/// Finds out what a sync has to do.
extension TableSync {
    /// Asks the leaders how far to go, and returns whether a round is needed; an idle table costs no more than that.
    func findGoals() async throws -> Bool {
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
        var reports: [PartitionReport]
        repeat {
            deleted = lake.broker.image.topics[topicID]?.deletedRows ?? deleted
            reports = try await lake.listOffsets(of: led.topic, from: led.table?.pointer)
        } while lake.broker.image.topics[topicID]?.deletedRows.revision ?? 0 > deleted.revision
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
            && (known.deletionsRevision >= deleted.shownRevision || led.shape.isUpsert)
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
}
