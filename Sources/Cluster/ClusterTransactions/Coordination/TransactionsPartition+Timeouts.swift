import ClusterCoordination
package import KafkaProtocol
package import Syscalls

extension TransactionsPartition {
    /// Aborts the open transactions that have exceeded their timeout (T-14).
    package func abortOverdue(
        nextProducerID: () -> ProducerID?, now: Instant, wallTime: Timestamp
    ) {
        let overdue = state.withLock { state in
            guard state.phase == .serving else { return [(id: String, isExhausted: Bool)]() }
            return state.known.filter { $0.value.transaction.isOverdue(now) }.map {
                ($0.key, $0.value.transaction.epoch.isExhausted)
            }
        }
        for (id, isExhausted) in overdue.sorted(by: { $0.id < $1.id }) {
            let fresh = isExhausted ? nextProducerID() : nil
            let decision = state.withLock { state -> Offset? in
                guard state.phase == .serving, var transaction = state.known[id]?.transaction,
                    transaction.isOverdue(now)
                else { return nil }
                do throws(TransactionError) {
                    try transaction.fence(version: state.version, fresh: fresh, now: wallTime)
                    return try put(transaction, of: id, in: &state, now: wallTime)
                } catch {
                    // The append failed, or no producer id is available. The next call retries.
                    return nil
                }
            }
            if let decision { callDriver(after: decision) }
        }
    }

    /// Forgets transactional ids that were idle for long (T-18).
    ///
    /// There may be very many: producers are served between one batch of tombstones and the next.
    package func forgetExpired(now: Timestamp) {
        let expired = expiredIDs(now)
        for start in stride(from: 0, to: expired.count, by: Self.tombstonesPerBatch) {
            let end = min(start + Self.tombstonesPerBatch, expired.count)
            guard forget(expired[start..<end], now: now) else { return }
        }
    }

    /// A count that is small enough for one batch even if all transactional ids have the maximum length.
    private static var tombstonesPerBatch: Int { 16 }

    /// The transactional ids that were idle for long, sorted.
    func expiredIDs(_ now: Timestamp) -> [String] {
        state.withLock { state -> [String] in
            guard state.phase == .serving else { return [] }
            var expired: [String] = []
            for (id, known) in state.known
            where known.transaction.isExpired(after: settings.idExpirationMs, now) {
                expired.append(id)
            }
            return expired
        }.sorted()
    }

    /// Deletes the transactional ids that are still expired, since a producer may have used one meanwhile.
    ///
    /// - Returns: false if the append fails, or the partition no longer serves requests.
    func forget(_ ids: ArraySlice<String>, now: Timestamp) -> Bool {
        state.withLock { state in
            guard state.phase == .serving else { return false }
            let idle = ids.filter { id in
                state.known[id]?.transaction.isExpired(after: settings.idExpirationMs, now) ?? false
            }
            guard !idle.isEmpty else { return true }
            let tombstones = idle.map { TransactionRecord(id: $0, transaction: nil) }
            guard (try? write(tombstones, state.version, now: now)) != nil else { return false }
            for id in idle { keep(nil, of: id, in: &state) }
            return true
        }
    }
}
