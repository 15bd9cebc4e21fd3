package import KafkaProtocol
package import LogEngine
import Syscalls

/// Batches that are damaged on this broker's disk, and sound on another's.
extension Replica {
    /// The offset of a corrupt batch that a read or compaction has found; nil if there is none, or no other replica.
    package var damagedOffset: Offset? {
        state.withLock { state in
            guard state.isOnline, state.isShared else { return nil }
            for case .corruptBatch(let offset)? in [state.unreadable, state.compactionFailure] {
                return offset
            }
            return nil
        }
    }

    /// Checks whether the batch at which a follower is stuck is corrupt, and if so marks it for repair.
    func examine(at offset: Offset) {
        guard let view = state.withLock({ $0.isOnline ? $0.log?.view() : nil }),
            (try? view.isDamaged(at: offset)) == true
        else { return }
        state.withLock { $0.unreadable = $0.unreadable ?? .corruptBatch(at: offset) }
    }

    /// Puts another broker's copy of a batch in the place of the damaged one.
    ///
    /// The caller waits for the disk.
    ///
    /// - Returns: whether it was replaced.
    package func repair(with bytes: [UInt8]) throws(LogError) -> Bool {
        guard let view = state.withLock({ $0.isOnline ? $0.log?.view() : nil }) else {
            return false
        }
        let header: RecordBatchHeader
        let all = unsafe bytes.span.bytes
        do throws(RecordBatchError) {
            let batch = try RecordBatch(atFrontOf: all)
            try batch.validate()
            header = batch.header
        } catch {
            return false
        }
        guard try view.repair(with: all.extracting(0..<header.byteCount), header: header) else {
            return false
        }
        let loops = state.withLock { state in
            state.unreadable = nil
            if case .corruptBatch? = state.compactionFailure { state.compactionFailure = nil }
            return state.takeWatchers()
        }
        tell(loops)
        return true
    }
}
