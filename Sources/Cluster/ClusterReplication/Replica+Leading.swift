import Bytes
import Configuration
import EventLoop
package import KafkaProtocol
package import LogEngine
package import Syscalls

/// A batch that was appended.
package struct AppendedBatch: Sendable, Equatable {
    /// The offset of the batch's first record.
    package let baseOffset: Offset
    /// The offset after its last record, or after its probe: acks=all is answered when the high watermark is there.
    package let end: Offset
    /// The epoch in which it was appended.
    package let leaderEpoch: LeaderEpoch
    /// The time of the append, where the topic stamps records with it.
    package let logAppendTime: Timestamp?
    package let logStartOffset: Offset
    /// Whether its producer is answered only when the high watermark has passed it.
    package let mustAwaitCommit: Bool
    /// Whether it was written with acks=1 or acks=0, and the partition lacks the mark of that (``LeaderAcks``).
    package var lacksMark: Bool = false
}

/// The leader's append path.
///
/// Under the replica's lock, an append checks leadership and `min.insync.replicas`, and adds the batch to the log.
/// Syncs are requested and waiting fetches are woken only after the lock is released.
extension Replica {
    /// Appends the batch that lies in `frame` at `range`, patching its offset and epoch in place.
    ///
    /// On return it is in the page cache, and a sync is under way; with `strom.durability=async` one
    /// comes in a while. Where `requiredAcks` is -1 it is refused while too few brokers are in sync.
    ///
    /// - Throws: ``ReplicaError``; nothing was appended.
    package func append(
        _ frame: inout MutableRawSpan, batchAt range: Range<Int>, header: RecordBatchHeader,
        requiredAcks: Int16, now: Timestamp, origin: AppendOrigin = .client,
        transaction: TransactionalAppend? = nil
    ) throws(ReplicaError) -> AppendedBatch {
        try syncing { state throws(ReplicaError) in
            try state.lead(
                &frame, batchAt: range, header: header, requiredAcks: requiredAcks, now: now,
                origin: origin, transaction: transaction)
        }
    }

    /// Appends a batch as for acks=all, but only if the log still ends at `end` in `epoch`.
    ///
    /// - Returns: nil if it does not: the writer has not seen all that is before its batch.
    package func append(
        _ batch: consuming RecordBatchBuilder, at end: Offset, in epoch: LeaderEpoch, now: Timestamp
    ) throws(ReplicaError) -> AppendedBatch? {
        var buffer = ByteBuffer()
        let header = batch.finish(into: &buffer)
        var frame = buffer.mutableBytes
        return try syncing { state throws(ReplicaError) -> AppendedBatch? in
            try state.checkLeading()
            guard state.leaderEpoch == epoch, state.log?.endOffset == end else { return nil }
            return try state.lead(
                &frame, batchAt: 0..<header.byteCount, header: header, requiredAcks: -1, now: now,
                origin: .client, transaction: nil)
        }
    }

    /// Appends under the lock; then has the log synced, and tells who waits for records.
    @inline(__always)
    private func syncing<Appended: Sendable>(
        _ append: (inout State) throws(ReplicaError) -> Appended
    ) throws(ReplicaError) -> Appended {
        let (appended, loops, sync) = try appending { state throws(ReplicaError) in
            let appended = try append(&state)
            return (
                appended, state.advance().and(state.takeFollowerWatchers()), state.takeSyncRequest()
            )
        }
        request(sync)
        tell(loops)
        return appended
    }

    /// Calls `body` under the lock, and tells all who wait if it has taken the log out of service.
    @inline(__always)
    func appending<Result: Sendable>(
        _ body: (inout State) throws(ReplicaError) -> Result
    ) throws(ReplicaError) -> Result {
        do throws(ReplicaError) {
            return try state.withLock { state throws(ReplicaError) in try body(&state) }
        } catch {
            tell(state.withLock { $0.isOnline ? [] : $0.takeWatchers() })
            throw error
        }
    }

    /// Appends a batch that may stay in memory, and requests no sync.
    ///
    /// The caller must call ``writeAppends()`` before it acknowledges the batch. `knownPartitionCount` is the number of partitions
    /// for which it has checked the keys, or 0 if it has not. With `end`, it throws
    /// ``ReplicaError/offsetNotAvailable`` unless the log ends there, with the batches that it holds.
    package func appendUnsynced(
        _ frame: inout MutableRawSpan, batchAt range: Range<Int>, header: RecordBatchHeader,
        requiredAcks: Int16, now: Timestamp, origin: AppendOrigin = .client,
        transaction: TransactionalAppend? = nil, unknown: UnknownProducers = .admit,
        knownPartitionCount: Int? = nil, at end: Offset? = nil
    ) throws(ReplicaError) -> AppendedBatch {
        let (appended, loops) = try appending { state throws(ReplicaError) in
            if let end, end != state.log?.endOffset { throw .offsetNotAvailable }
            let appended = try state.lead(
                &frame, batchAt: range, header: header, requiredAcks: requiredAcks, now: now,
                origin: origin, transaction: transaction,
                policy: requiredAcks == -1 ? .deferredOrHeld : .held,
                unknown: unknown, knownPartitionCount: knownPartitionCount)
            return (appended, state.advance())
        }
        tell(loops)
        return appended
    }
}

extension Replica.State {
    fileprivate mutating func lead(
        _ frame: inout MutableRawSpan, batchAt range: Range<Int>, header: RecordBatchHeader,
        requiredAcks: Int16, now: Timestamp, origin: AppendOrigin,
        transaction: TransactionalAppend?, policy: WritePolicy = .immediate,
        unknown: UnknownProducers = .admit, knownPartitionCount: Int? = nil
    ) throws(ReplicaError) -> AppendedBatch {
        try checkLeading()
        if let fence = transaction?.fence { try check(fence.leaderEpoch) }
        try checkWritable(by: origin)
        if configuration.definition.isMirror { return try leadMirror(origin) }
        if case .closed = writeAdmission,
            let answer = try leadClosed(
                frame.bytes.extracting(range), header, transaction?.fence, now: now)
        {
            return answer
        }
        if origin == .client {
            try checkOpen(isTransactional: header.isTransactional)
            try checkWriteAdmission(knownPartitionCount: knownPartitionCount, now: now)
        } else if case .derived = writeAdmission {
            return try leadMirror(origin)
        }
        guard requiredAcks != -1 || hasEnoughReplicas(now: now) else {
            throw .notEnoughReplicas
        }
        guard let log else { throw .log(.outOfService) }
        if recovery.isPending, header.hasProducerID { try recover() }
        var header: RecordBatchHeader = header
        if endsWithCopy {
            log.forgetIdleProducers()
            header.attributes.endsCopy = true
        }
        usage.begin()
        do throws(LogError) {
            let appended = try log.append(
                &frame, batchAt: range, header: header, leaderEpoch: leaderEpoch, now: now,
                origin: origin, transaction: transaction, policy: policy, unknown: unknown)
            isFull = false
            self.appended.records += Int64(header.recordCount)
            self.appended.bytes += Int64(range.count)
            let needsProbe: Bool =
                appended.isDuplicate && header.isTransactional && !header.isControl && !commitsAlone
            return AppendedBatch(
                baseOffset: appended.baseOffset,
                end: needsProbe ? try log.appendProbe(in: leaderEpoch, now: now) : appended.end,
                leaderEpoch: leaderEpoch,
                logAppendTime: appended.logAppendTime, logStartOffset: startOffset,
                mustAwaitCommit: mustAwaitCommit(acks: requiredAcks),
                lacksMark: requiredAcks != -1 && noteLeaderAck())
        } catch {
            note(error)
            throw .log(error)
        }
    }

    /// What an error means for what is to come.
    ///
    /// A full disk is a state that ends by itself (ST4): the next append tries again. A disk that
    /// fails takes the log out of service. A refused batch changes nothing.
    mutating func note(_ error: LogError) {
        if error == .full {
            isFull = true
            wasRefused = true
        }
        guard error.isFinal, isOnline else { return }
        service = .failed(error)
        followerWatches.changes.note()
    }
}
