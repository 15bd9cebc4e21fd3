import Bytes
import ClusterMetadata
package import Configuration
package import KafkaProtocol
import LogEngine
package import Syscalls

/// Whose records a partition takes, if it belongs to a merged table, a topic that was rescaled, or a closed cluster.
enum WriteAdmission: Equatable {
    /// Any producer's.
    case open
    /// Only what its leader derives from another log: it is a merged table, or a child that is still hidden.
    case derived
    /// None for now: it is a parent during a switch, or an input that has lost records.
    case paused
    /// None, not even a coordinator's: the cluster is closed (`Replica+Closure`).
    case closed
    /// Any producer's, once this input has reached the offset up to which its table was merged.
    case from(Offset)
    /// Those of producers whose keys were checked for this number of partitions, from where a child's copies end.
    case placed(among: Int, from: Offset)

    init(_ configuration: TopicConfiguration, of index: Int32, _ partition: PartitionImage) {
        let attempt: TopicScaling.Attempt? = configuration.definition.state.scaling?.attempt
        if configuration.definition.isMerged || attempt?.children.contains(index) == true {
            self = .derived
        } else if attempt?.phase == .closed {
            self = .paused
        } else if let resumed = configuration.definition.mergeInput?.resumption(of: index) {
            self =
                resumed.lossCount == partition.lossCount
                ? .from(Offset(rawValue: resumed.offset)) : .paused
        } else if let step = configuration.definition.state.scaling?.steps.last {
            let copiedEnd: Int64 =
                configuration.definition.state.scaling?.origin(of: index)?.copiedEnd ?? 0
            self = .placed(among: Int(step.children.upperBound), from: Offset(rawValue: copiedEnd))
        } else {
            self = .open
        }
    }
}

/// The ends of a leader's log, as a derived log and its source need them, taken at one moment.
package struct LeaderEnds: Sendable {
    package let epoch: LeaderEpoch
    package let start: Offset
    package let end: Offset
    package let highWatermark: Offset
    package let lastStableOffset: Offset
    /// Whether no transaction is open.
    package let isQuiet: Bool
    /// Whether all its records are stable, and no replica that may lead next has any more.
    package let isSettled: Bool
    /// Whether it refuses producers for now.
    package let isPaused: Bool
    /// The first leader epoch that the log on this disk knows.
    package let firstEpoch: LeaderEpoch?
    package let scaling: TopicScaling?
}

/// Logs that are derived from another one and keep its offsets, and their sources.
extension Replica {
    /// Nil unless this broker leads, and knows all that earlier leaders have committed.
    package var leaderEnds: LeaderEnds? {
        state.withLock { state in
            guard state.isOnline, case .leading(let epoch, let start) = state.role,
                state.highWatermark >= start, !state.configuration.definition.isMirror,
                let log = state.log
            else { return nil }
            let end: Offset = log.endOffset
            let stable: Offset = state.lastStableOffset
            return LeaderEnds(
                epoch: epoch, start: state.startOffset, end: end,
                highWatermark: state.highWatermark, lastStableOffset: stable,
                isQuiet: log.producers.open.isEmpty,
                isSettled: stable == end && state.inSync.haveFetched(end),
                isPaused: state.writeAdmission == .paused,
                firstEpoch: log.epochs.entries.first?.epoch,
                scaling: state.configuration.definition.state.scaling)
        }
    }

    /// Appends batches that have their offsets, and returns false unless the log still ends at `end`.
    ///
    /// An empty log begins at the first batch. An input takes only the empty batch that brings it to its resumption.
    package func append(
        derived frame: inout MutableRawSpan, at end: Offset, in epoch: LeaderEpoch, now: Timestamp
    ) throws(ReplicaError) -> Bool {
        let (isDone, loops, sync) = try appending { state throws(ReplicaError) in
            try state.checkLeading()
            try state.check(epoch)
            let first: RecordBatchHeader? = RecordBatchHeader(frame.bytes, at: 0)
            let isDue: Bool =
                state.log?.endOffset == end && !state.configuration.definition.isMirror
                && (state.writeAdmission == .derived
                    || state.writeAdmission == .from(first?.nextOffset ?? .none))
            if isDue, let first {
                try state.append(
                    copies: &frame, at: 0..<frame.byteCount, from: first.baseOffset, now: now)
            }
            return (isDue, state.advance() + state.takeFollowerWatchers(), state.takeSyncRequest())
        }
        request(sync)
        tell(loops)
        return isDone
    }

    /// Closes the active segment if it has the record before an offset, so that the tier takes that.
    package func closeSegment(reaching offset: Offset) {
        let isClosed: Bool? = try? withLog { log throws(LogError) in
            guard log.closedEnd < offset, offset <= log.endOffset else { return false }
            try log.roll()
            return true
        }
        if isClosed == true { requestSync() }
    }

    /// What a change in this input has lately added to its merged table, on average; only a leader learns of it.
    package var mergedRowBytes: Int {
        get { state.withLock { $0.mergedRowBytes } }
        set { state.withLock { $0.mergedRowBytes = newValue } }
    }

    /// Lets the tier take all copies of a child that has switched, and whose leader this is.
    package func closeCopies(before end: Offset, now: Timestamp) {
        _ = try? appendAsLeader { state throws(ReplicaError) in try state.skip(to: end, now: now) }
        closeSegment(reaching: end)
    }

    /// Appends copies that a restore has found in a parent's tier, at their offsets.
    package func append(restored frame: inout MutableRawSpan, now: Timestamp) throws(ReplicaError) {
        try appendAsLeader { state throws(ReplicaError) in
            try state.append(copies: &frame, at: 0..<frame.byteCount, from: .zero, now: now)
        }
    }

    private func appendAsLeader(_ append: (inout State) throws(ReplicaError) -> Void)
        throws(ReplicaError)
    {
        let (loops, sync) = try appending { state throws(ReplicaError) in
            try state.checkLeading()
            try append(&state)
            return (state.advance() + state.takeFollowerWatchers(), state.takeSyncRequest())
        }
        request(sync)
        tell(loops)
    }

    /// Whether the log has a producer's batch already.
    package func has(_ header: RecordBatchHeader) -> Bool {
        state.withLock { $0.log?.producers.repeated(header) != nil }
    }
}

extension Replica.State {
    /// Refuses a client's batch unless the ``writeAdmission`` takes it; after a retriable error, the client asks for metadata.
    mutating func checkWriteAdmission(knownPartitionCount count: Int?, now: Timestamp)
        throws(ReplicaError)
    {
        if case .placed(_, let copiedEnd) = writeAdmission { try skip(to: copiedEnd, now: now) }
        let isTaken: Bool =
            switch writeAdmission {
            case .open: true
            case .derived, .paused, .closed: false
            case .from(let offset): log?.endOffset ?? .zero >= offset
            case .placed(let present, _): count ?? present == present
            }
        guard !isTaken else { return }
        throw configuration.definition.isMerged
            ? .policyViolation : .notLeader(leader: -1, epoch: leaderEpoch)
    }

    /// A child that has lost copies must not give their offsets to new records, which readers would pass over.
    fileprivate mutating func skip(to offset: Offset, now: Timestamp) throws(ReplicaError) {
        guard let end = log?.endOffset, end < offset else { return }
        var batch: RecordBatchBuilder = RecordBatchBuilder()
        batch.header.baseOffset =
            end.distance(to: offset) < Int32.max ? end : offset.advanced(by: -1)
        batch.header.lastOffsetDelta = Int32(batch.header.baseOffset.distance(to: offset) - 1)
        var buffer: ByteBuffer = batch.finish()
        var bytes: MutableRawSpan = buffer.mutableBytes
        try append(copies: &bytes, at: 0..<bytes.byteCount, from: end, now: now)
    }
}
