package import ClusterCoordination
import ClusterReplication
import KafkaProtocol
import LogEngine
package import Syscalls

extension TransactionsPartition {
    /// Replays the whole log, starts serving its transactions, and resumes those that are decided but not complete.
    ///
    /// If the log cannot be read, its transactions have no coordinator until a later load succeeds.
    package func load(now: Instant) throws(LoadFailure) {
        do throws(LoadFailure) {
            var loaded: [String: Transaction] = [:]
            let restoredEnd = restoredEnd
            let version = state.withLock { $0.version }
            // Any record may hold a decided outcome, so one that cannot be decoded fails the load.
            let end = try replica.replayRecords { key, value, offset in
                guard let record = try TransactionRecord(key: key, value: value) else { return }
                loaded[record.id] = record.transaction
                if offset < restoredEnd { loaded[record.id]?.abortIfOpen(version: version) }
            }
            serve(loaded, readTo: end, now: now)
        } catch {
            state.withLock { state in
                if state.phase == .loading { state.phase = .unread }
            }
            throw error
        }
    }

    /// Where the records end that a restored backup has brought back.
    private var restoredEnd: Offset {
        // A topic that was made after the restore has lower epochs.
        guard let restoreEpoch, restoreEpoch <= epoch else { return .zero }
        let epochs = replica.state.withLock { $0.log?.epochs.entries ?? [] }
        return epochs.first { $0.epoch >= restoreEpoch }?.startOffset ?? .zero
    }

    /// Whether the broker leads the partition no more.
    package var isClosed: Bool { state.withLock { $0.phase == .closed } }

    /// Serves at once where the log holds nothing.
    ///
    /// - Returns: false where there is something to load.
    package func serveIfEmpty() -> Bool {
        let status = replica.status
        guard status.isOnline, status.startOffset == status.endOffset else { return false }
        state.withLock { $0.phase = .serving }
        return true
    }

    /// Serves no more.
    package func close() {
        state.withLock { state in
            state.phase = .closed
            for id in Array(state.known.keys) { keep(nil, of: id, in: &state) }
            noteLoaded(-state.loaded, in: &state)
            state.ending = [:]
        }
    }

    private func serve(_ loaded: [String: Transaction], readTo end: Offset, now: Instant) {
        state.withLock { state in
            guard state.phase != .closed else { return }
            for (id, var transaction) in loaded {
                transaction.beginTime(at: now)
                keep(Known(transaction: transaction, goal: end), of: id, in: &state)
                guard transaction.isEnding else { continue }
                state.ending[id] = ending(of: transaction, decidedAt: nil)
            }
            noteLoaded(state.entered, in: &state)
            state.phase = .serving
        }
        if isEnding { callDriver(after: end) }
    }
}
