import Bytes
import Configuration
package import KafkaProtocol
import LogEngine
package import Syscalls

/// Topics that are copied from another cluster.
///
/// Their records keep their offsets. So nothing else may be appended, markers of this cluster's transactions
/// included.
///
/// Both clusters count their producers from 0, so a copied producer may have the id of one in this cluster. When the
/// topic is opened, the leader therefore aborts the copied transactions that are open (``LeaderRecovery``), and gives
/// its first batch the attribute `endsCopy`. Each replica forgets the copied producers at that batch (decision 26).
extension Replica {
    /// Whether this broker refuses producers because of the copy; nil unless it leads.
    ///
    /// That ends when the topic is opened and the markers of the copied transactions are committed.
    package func isClosedAsCopy() -> Bool? {
        resumeRecovery()
        return state.withLock { state in
            guard state.isLeading, state.isOnline else { return nil }
            return state.configuration.definition.isMirror || state.recovery.isPending
                || state.highWatermark < state.epochStart
        }
    }

    /// Appends another cluster's batches, which lie in `frame` at `range` and were fetched from the offset `start` on.
    ///
    /// They get this leader's epoch. Offsets may be missing before them; batches that are there already are passed
    /// over. `epoch` is the one in which the fetch began: the log may have been truncated since.
    ///
    /// A `start` behind the log's end says that the other cluster has deleted all before it, maybe with markers. The
    /// open transactions are then aborted at the deleted offsets, except those of `spared`, which a later marker must
    /// end. That one may have another outcome, so it throws unless their records stay deleted here too (MI3).
    ///
    /// Without batches, the log ends at `start` at least.
    package func append(
        mirrored frame: inout MutableRawSpan, at range: Range<Int>, from start: Offset,
        sparing spared: Set<ProducerID> = [], in epoch: LeaderEpoch, now: Timestamp
    ) throws(ReplicaError) {
        let (loops, sync) = try appending { state throws(ReplicaError) in
            try state.checkLeading()
            try state.check(epoch)
            guard state.configuration.definition.isMirror else { throw .policyViolation }
            let first: Offset? = RecordBatchHeader(frame.bytes.extracting(range))?.baseOffset
            try state.abortTransactions(before: min(start, first ?? start), sparing: spared, now)
            if range.isEmpty, state.endOffset < start {
                try state.append(copy: emptyBatch(at: start.advanced(by: -1)), now)
            }
            try state.append(copies: &frame, at: range, from: start, now: now)
            return (state.advance() + state.takeFollowerWatchers(), state.takeSyncRequest())
        }
        request(sync)
        tell(loops)
    }
}

/// A batch that takes one offset and has no record, as compaction leaves them.
private func emptyBatch(at offset: Offset) -> ByteBuffer {
    var batch = RecordBatchBuilder()
    batch.header.baseOffset = offset
    batch.header.lastOffsetDelta = 0
    return batch.finish()
}

extension Replica.State {
    /// Whether the topic was opened, and the log's last batch is a copied one.
    ///
    /// Where all batches were deleted their epochs are unknown, and the producers count as copied.
    var endsWithCopy: Bool {
        guard openedEpoch.rawValue >= 0, case .leading(_, let start) = role, let log,
            log.endOffset == start, start > .zero
        else { return false }
        let last: LeaderEpoch? =
            log.epochs.epoch(at: start.advanced(by: -1)) ?? tier?.pointer?.lastEpoch
        return last ?? .none < openedEpoch
    }

    /// The open transactions that were copied, which no coordinator of this cluster knows.
    var copiedTransactions: [OpenTransaction] {
        guard openedEpoch.rawValue >= 0, !configuration.definition.isMirror, let log else {
            return []
        }
        guard !endsWithCopy else { return log.producers.open }
        // An earlier leader has aborted only some of them.
        return log.producers.open.filter {
            log.epochs.epoch(at: $0.firstOffset) ?? openedEpoch < openedEpoch
        }
    }

    /// Answers an append that a mirror or a derived log does not take.
    ///
    /// A transaction has no records here, so its marker is not needed.
    func leadMirror(_ origin: AppendOrigin) throws(ReplicaError) -> AppendedBatch {
        guard origin == .coordinator else { throw .policyViolation }
        return AppendedBatch(
            baseOffset: highWatermark, end: highWatermark, leaderEpoch: leaderEpoch,
            logAppendTime: nil, logStartOffset: startOffset, mustAwaitCommit: true)
    }

    /// Ends the open transactions with markers at the offsets between the log's end and `next`, if there are any.
    fileprivate mutating func abortTransactions(
        before next: Offset, sparing spared: Set<ProducerID>, _ now: Timestamp
    ) throws(ReplicaError) {
        guard let log, log.endOffset < next else { return }
        let open: [ProducerID] = log.producers.open.map(\.producerID).filter {
            !spared.contains($0)
        }
        guard open.count <= log.endOffset.distance(to: next),
            spared.isEmpty || isStartDurable(at: log.endOffset)
        else { throw .log(.outOfOrder(next, expected: log.endOffset)) }
        for id in open {
            var marker: RecordBatchBuilder = log.abortMarker(of: id, fences: false)
            marker.header.baseOffset = log.endOffset
            try append(copy: marker.finish(), now)
        }
    }

    /// Appends a batch that the other cluster does not have.
    fileprivate mutating func append(copy batch: consuming ByteBuffer, _ now: Timestamp)
        throws(ReplicaError)
    {
        var bytes: MutableRawSpan = batch.mutableBytes
        try append(copies: &bytes, at: 0..<bytes.byteCount, from: Offset(rawValue: .max), now: now)
    }

    /// Appends batches at their own offsets, in this leader's epoch.
    mutating func append(
        copies frame: inout MutableRawSpan, at range: Range<Int>, from start: Offset,
        now: Timestamp
    ) throws(ReplicaError) {
        try checkOpen(isTransactional: false)
        try checkWritable(by: .client)
        guard inSync.members.count >= minInsyncReplicas else { throw .notEnoughReplicas }
        guard let log else { throw .log(.outOfService) }
        usage.begin()
        var position = range.lowerBound
        do throws(LogError) {
            while position < range.upperBound {
                let header = try PartitionLog.soundHeader(
                    of: frame.bytes.extracting(position..<range.upperBound), for: log.endOffset)
                if log.endOffset == .zero, header.baseOffset > start {
                    try begin(log, at: start, now)
                }
                if header.lastOffset >= log.endOffset {
                    try append(header, in: &frame, at: position, to: log, now)
                }
                position += header.byteCount
            }
            isFull = false
        } catch {
            note(error)
            throw .log(error)
        }
    }

    /// Makes an empty copy begin where the partition does, although compaction has removed the
    /// records there.
    ///
    /// Otherwise the offsets of groups before the first record would be out of range.
    private mutating func begin(
        _ log: PartitionLog, at start: Offset, _ now: Timestamp
    ) throws(LogError) {
        var batch = emptyBatch(at: start)
        let header = try PartitionLog.soundHeader(of: batch.bytes, for: start)
        var bytes = batch.mutableBytes
        try append(header, in: &bytes, at: 0, to: log, now)
    }

    private mutating func append(
        _ header: RecordBatchHeader, in frame: inout MutableRawSpan, at position: Int,
        to log: PartitionLog, _ now: Timestamp
    ) throws(LogError) {
        RecordBatchPatch.place(
            &frame, batchAt: position, baseOffset: header.baseOffset, leaderEpoch: leaderEpoch)
        var header = header
        header.leaderEpoch = leaderEpoch
        let isFirst = log.endOffset == .zero
        try log.append(
            copyOf: frame.bytes.extracting(position..<position + header.byteCount),
            header: header, now: now)
        appended.records += Int64(header.recordCount)
        appended.bytes += Int64(header.byteCount)
        // The other cluster has deleted what lies before.
        if isFirst { try beginCopy(at: header.baseOffset, in: log) }
    }
}
