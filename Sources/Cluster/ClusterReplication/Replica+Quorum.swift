package import Bytes
package import Configuration
package import KafkaProtocol
package import LogEngine
package import Syscalls

/// The replica of the metadata log, where Raft decides what is committed.
///
/// Its in-sync set is empty. So appends and syncs do not move the high watermark, and only ``commit(to:)`` does.
extension Replica {
    package convenience init(
        ofQuorum log: sending PartitionLog, topicID: Uuid, partition: TopicPartition,
        configuration: TopicConfiguration, syncs: SyncQueue, highWatermark: Offset
    ) {
        self.init(
            of: log, topicID: topicID, partition: partition, configuration: configuration,
            syncs: syncs, highWatermark: highWatermark)
        state.withLock { state in
            state.role = .leading(epoch: LeaderEpoch(rawValue: 0), start: .zero)
            state.isShared = true
        }
    }

    /// The epochs of the records, oldest first.
    package var epochs: [EpochHistory.Entry] { state.withLock { $0.log?.epochs.entries ?? [] } }

    /// Raises the high watermark, at most to the end of the log.
    package func commit(to offset: Offset) {
        let loops = state.withLock { state in state.commit(to: min(offset, state.endOffset)) }
        tell(loops)
    }

    /// Appends a batch that has its offset and epoch; it is in the page cache on return.
    package func append(
        quorumBatch batch: RawSpan, header: RecordBatchHeader, now: Timestamp
    ) throws(ReplicaError) {
        try state.withLock { state throws(ReplicaError) in
            try state.checkService()
            guard let log = state.log else { throw .log(.outOfService) }
            do throws(LogError) {
                try log.append(copyOf: batch, header: header, now: now)
                state.isFull = false
            } catch {
                state.note(error)
                throw .log(error)
            }
        }
    }

    /// Removes the records from `offset` on.
    ///
    /// The caller waits for the disk. Until then no other thread can read the log.
    package func cutQuorumLog(to offset: Offset, now: Timestamp) throws(LogError) {
        try changeEnd { _, log throws(LogError) in try log.truncate(to: offset, now: now) }
    }

    /// Removes all records.
    ///
    /// The log is empty at `offset` then.
    package func restartQuorumLog(at offset: Offset, now: Timestamp) throws(LogError) {
        try changeEnd { _, log throws(LogError) in try log.restart(at: offset, now: now) }
    }
}

extension Replica.State {
    fileprivate mutating func commit(to end: Offset) -> [LoopWatch] {
        guard end > highWatermark else { return [] }
        highWatermark = end
        log?.advanced(highWatermark: end)
        return takeWatchers()
    }
}
