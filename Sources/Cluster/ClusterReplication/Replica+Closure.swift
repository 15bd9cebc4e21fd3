package import ClusterMetadata
import Configuration
import KafkaProtocol
import LogEngine
import Syscalls

/// The logs of a cluster that is closed for a switch (decision 38).
///
/// The refusal is made under the replica's lock, which every writer takes: producers, coordinators and services. So a
/// leader that has once called its log settled appends nothing more until the closure ends.
extension Replica {
    /// The cluster's closure, as far as this replica obeys it.
    package var closure: ClusterClosure? { state.withLock { $0.closure } }

    /// Whether this broker leads, and the log will keep its end during a closure; a copy has no end of its own to keep.
    package func isSettled(for closure: ClusterClosure) -> Bool {
        let (isClosed, leadsCopy): (Bool, Bool) = state.withLock {
            ($0.closure == closure, $0.isLeading && $0.configuration.definition.isMirror)
        }
        return isClosed && (leadsCopy || leaderEnds?.isSettled == true)
    }
}

extension Replica.State {
    /// Answers an append to a closed log, or returns nil for a marker that an open transaction may need.
    func leadClosed(
        _ batch: RawSpan, _ header: RecordBatchHeader, _ fence: MarkerFence?, now: Timestamp
    ) throws(ReplicaError) -> AppendedBatch? {
        if !header.isControl { try checkUnclosed() }
        guard let log, log.producers.open.isEmpty else { return nil }
        if let marker = TransactionMarker(of: batch) {
            log.skip(marker, of: header.producerID, fence, now: now)
        }
        // The marker may repeat one that is not committed yet, so its answer waits for the log's end.
        return AppendedBatch(
            baseOffset: log.endOffset, end: log.endOffset, leaderEpoch: leaderEpoch,
            logAppendTime: nil, logStartOffset: startOffset, mustAwaitCommit: true)
    }

    /// Throws if the log is closed.
    func checkUnclosed() throws(ReplicaError) {
        if case .closed = writeAdmission, let closure { throw .closed(closure) }
    }
}
