package import KafkaProtocol
package import LogEngine
import Syscalls

extension Replica {
    /// What the checkpoints of the data directory hold of a log, but for its start.
    package struct CheckpointRow: Sendable {
        package let partition: TopicPartition
        package let recoveryPoint: Offset
        /// What is below it was committed, and is on the disk.
        package let highWatermark: Offset
    }

    /// Writes down what only memory holds of the log: indexes, epochs, producers.
    ///
    /// The next start then begins where the log ends now. It happens outside the lock; one thread
    /// calls it. See ``LogEngine/PartitionLog/takeCheckpoint(maxBusyTail:)`` for `maxBusyTail`.
    ///
    /// - Returns: what the checkpoints are to hold; nil where there is nothing on the disk to tell of.
    @discardableResult
    package func checkpoint(maxBusyTail: Int = 0) -> CheckpointRow? {
        let (checkpoint, sync) = state.withLock { state in
            let checkpoint =
                state.isOnline && state.backing.keepsLog
                ? state.log?.takeCheckpoint(maxBusyTail: maxBusyTail) : nil
            state.isBeingWritten = checkpoint != nil
            return (checkpoint, state.takeSyncRequest())
        }
        request(sync)
        if let checkpoint {
            var isWritten = true
            do throws(LogError) {
                try checkpoint.write()
            } catch {
                // Where there is no room, the next round tries again.
                isWritten = false
                if error.isFinal { fail(error) }
            }
            state.withLock { state in
                state.log?.checkpointed(checkpoint, isWritten: isWritten)
                state.isBeingWritten = false
            }
        }
        return checkpointRow
    }

    /// What the checkpoints are to hold by now; nil as for ``checkpoint()``.
    package var checkpointRow: CheckpointRow? { state.withLock { $0.checkpointRow(of: partition) } }

    /// What the checkpoint of starts is to hold by now.
    package var checkpointStart: Offset { state.withLock { $0.checkpointStart } }
}

extension Replica.State {
    /// Whether there is, or was, anything on the disk that the checkpoints may tell of.
    var hasPast: Bool { log?.isUnused == false || unopened != nil }

    /// After an unclean election a truncation may move the start back.
    var checkpointStart: Offset { min(startOffset, checkpointLimits?.start ?? startOffset) }

    /// Returns the offsets for the checkpoint files; nil if the log is deleted or has no segments.
    ///
    /// The row is kept while the log is offline, also across restarts. Without it, the next start would mistake damage
    /// for a torn tail, and truncate everything after it (ST9).
    func checkpointRow(of partition: TopicPartition) -> Replica.CheckpointRow? {
        if case .deleted = service { return nil }
        guard backing.keepsLog else { return nil }
        if let unopened {
            return .init(
                partition: partition, recoveryPoint: unopened.recoveryPoint,
                highWatermark: unopened.highWatermark)
        }
        guard let log, log.segmentCount > 0 else { return nil }
        // With `async` the high watermark can be ahead of the disk, so only the synced part is recorded. Uncommitted
        // records may be truncated even if they are on the disk.
        let recoveryPoint = isShared ? min(log.recoveryPoint, highWatermark) : log.recoveryPoint
        let limit = checkpointLimits?.promise ?? log.endOffset
        return .init(
            partition: partition, recoveryPoint: min(recoveryPoint, limit),
            highWatermark: min(highWatermark, syncedEnd, limit))
    }
}
