package import KafkaProtocol
package import LogEngine
package import Syscalls

/// A replica that moves to another data directory while it is used (KIP-113).
extension Replica {
    /// The copy of the log in the other directory.
    struct Copy {
        let log: PartitionLog
        let files: OpenFiles
        /// How often the log had been cut when the copy began.
        let truncations: Int
        /// Where the log began then.
        let startOffset: Offset
        /// How far the log was compacted then.
        let cleanedTo: Offset?
        /// The size of the copy at its last checkpoint.
        var checkpointedSize: Int = 0

        /// Checkpoints come at doubling sizes, and then after so many bytes; a start reads what follows the last one.
        private static let checkpointBytes: Int = 64 << 20

        var needsCheckpoint: Bool {
            log.size - checkpointedSize > min(checkpointedSize, Self.checkpointBytes)
        }
    }

    /// How far a copy is.
    package struct CopyStatus: Sendable {
        package let byteCount: Int64
        /// How many records it lacks.
        package let lag: Int64
    }

    /// How far the copy in the directory with these files is; one that has not begun lacks all records.
    package func progress(ofCopyIn files: OpenFiles) -> CopyStatus {
        state.withLock { state in
            let copy: PartitionLog? = state.copy?.files === files ? state.copy?.log : nil
            let end: Offset = copy?.endOffset ?? state.log?.startOffset ?? state.endOffset
            return CopyStatus(
                byteCount: Int64(copy?.size ?? 0),
                lag: max(0, Int64(end.distance(to: state.endOffset))))
        }
    }

    /// Begins to copy the log to the directory with these files.
    ///
    /// `mark` prepares the place of the copy, while the partition's name cannot go to another topic.
    package func beginCopy(
        in files: OpenFiles, now: Timestamp, mark: () throws(Errno) -> Void
    ) throws(LogError) {
        let ground = state.withLock {
            $0.isOnline ? $0.log.map { ($0.view(), $0.truncations) } : nil
        }
        guard let (view, truncations) = ground else { throw .outOfService }
        // The first batch may begin before the first offset that can be read.
        let first = min(try view.firstBatchOffset ?? view.endOffset, view.startOffset)
        try state.withLock { state throws(LogError) in
            guard state.isOnline, let log = state.log else { throw .outOfService }
            // Another move has brought the log there since this one was asked for.
            guard state.files !== files else { throw .disk(.fileExists) }
            do throws(Errno) { try mark() } catch { throw .disk(error) }
            state.copy = Copy(
                log: try log.emptyCopy(from: first, in: files, now: now), files: files,
                truncations: truncations, startOffset: view.startOffset, cleanedTo: state.cleanedTo)
            state.copy?.log.purge = log.purge
        }
    }

    /// Takes up the copy that an earlier process has left, before the replica is used; it is sound up to `recoveryPoint`.
    ///
    /// Two logs that have the same batch at an offset agree before it, but for what compaction has removed.
    ///
    /// - Returns: false if the copy is not a beginning of the log.
    package func resumeCopy(in files: OpenFiles, recoveryPoint: Offset, now: Timestamp) -> Bool {
        state.withLock { state in
            guard state.isOnline, state.copy == nil, let log = state.log,
                let copy = try? PartitionLog(
                    opening: partition.description, in: files, topicID: topicID,
                    configuration: state.configuration,
                    recovery: RecoveryPlan(recoveryPoint: recoveryPoint, promised: recoveryPoint),
                    now: now)
            else { return false }
            let last: Offset = copy.endOffset.advanced(by: -1)
            guard copy.startOffset <= log.startOffset,
                let header = try? copy.view().headerBytes(at: last),
                header == (try? log.view().headerBytes(at: last))
            else {
                copy.abandon()
                return false
            }
            state.copy = Copy(
                log: copy, files: files, truncations: log.truncations, startOffset: log.startOffset,
                cleanedTo: nil, checkpointedSize: copy.size)
            return true
        }
    }

    /// Whether the log has a copy in the directory with these files.
    package func hasCopy(in files: OpenFiles) -> Bool {
        state.withLock { $0.copy?.files === files }
    }

    /// Makes the copy durable with its indexes, if it has grown enough, so that a start need not read it again.
    ///
    /// `store` writes the checkpoint and then its recovery point.
    package func checkpointCopy(
        on disk: any Disk, store: (LogCheckpoint) throws(LogError) -> Void
    ) throws(LogError) {
        let isDue: Bool = try state.withLock { state throws(LogError) in
            guard let copy = state.copy, copy.needsCheckpoint else { return false }
            state.copy?.checkpointedSize = copy.log.size
            try copy.log.storeMarks()
            return true
        }
        guard isDue else { return }
        try syncCopy(on: disk)
        guard let checkpoint = state.withLock({ $0.copy?.log.takeCheckpoint() }) else { return }
        try store(checkpoint)
        state.withLock { $0.copy?.log.checkpointed(checkpoint) }
    }

    /// Copies the next batches.
    ///
    /// - Returns: how many bytes they have; 0 if the copy has everything.
    /// - Throws: ``LogError/outOfService`` if the copy is of no use any more.
    package func copyNext(now: Timestamp) throws(LogError) -> Int {
        let ground = state.withLock { state in state.nextToCopy }
        guard let (view, position) = ground else { throw .outOfService }
        let batches = try view.batches(toCopyFrom: position)
        guard !batches.isEmpty else { return 0 }
        try state.withLock { state throws(LogError) in
            guard let (_, present) = state.nextToCopy, present == position else {
                throw .outOfService
            }
            try state.copy?.log.append(copiesOf: unsafe batches.span.bytes, now: now)
        }
        return batches.count
    }

    /// Makes the copy durable as far as it goes.
    package func syncCopy(on disk: any Disk) throws(LogError) {
        guard let work = state.withLock({ $0.copy?.log.takeSyncWork() }) else { return }
        do throws(Errno) { try work.run(on: disk) } catch { throw .disk(error) }
        state.withLock { _ = $0.copy?.log.synced(work) }
    }

    /// Puts the copy in the place of the log, after the last records were copied.
    ///
    /// The caller sees to it that nobody syncs or compacts the log, or writes a checkpoint. `giveUp` takes the name
    /// of the old log's directory away.
    package func replaceLogByCopy(
        now: Timestamp, _ giveUp: () throws(Errno) -> Void
    ) throws(LogError) {
        let loops = try state.withLock { state throws(LogError) in
            try state.log?.writeHeld()
            while let (view, position) = state.nextToCopy, view.endOffset > position {
                let batches = try view.batches(toCopyFrom: position)
                guard !batches.isEmpty else {
                    throw .outOfOrder(position, expected: view.endOffset)
                }
                try state.copy?.log.append(copiesOf: unsafe batches.span.bytes, now: now)
            }
            guard state.nextToCopy != nil, let log = state.log, let copy = state.copy else {
                throw .outOfService
            }
            copy.log.purge = log.purge
            copy.log.horizon = log.horizon
            try copy.log.storeMarks()
            try copy.log.takeOver(from: log, now: now)
            do throws(Errno) { try giveUp() } catch { throw .disk(error) }
            log.abandon()
            state.log = copy.log
            state.usage.begin()
            state.configure(state.configuration)
            state.files = copy.files
            state.cleanedTo = copy.cleanedTo
            state.opened = Extent()
            state.copy = nil
            return state.takeWatchers()
        }
        tell(loops)
        requestSync()
    }

    /// Gives the copy up; `discard` removes its files, unless the partition's name may be another topic's by now.
    package func dropCopy(_ discard: () -> Void) {
        state.withLock { state in
            state.copy?.log.abandon()
            state.copy = nil
            if case .deleted = state.service { return }
            discard()
        }
    }
}

extension Replica.State {
    /// The log, and the offset from which on its records are missing in the copy; nil if that is of no use.
    fileprivate var nextToCopy: (LogView, Offset)? {
        guard isOnline, let log, let copy, copy.truncations == log.truncations,
            log.startOffset <= max(copy.log.endOffset, copy.startOffset),
            log.purge.allowsCopy(from: copy.log.endOffset, with: copy.log.purge)
        else { return nil }
        return (log.view(), copy.log.endOffset)
    }
}

extension LogView {
    /// Where the first batch begins; nil if there is none.
    fileprivate var firstBatchOffset: Offset? {
        get throws(LogError) {
            guard let bytes = try headerBytes(at: startOffset) else { return nil }
            return unsafe RecordBatchHeader(bytes.span.bytes)?.baseOffset
        }
    }

    /// The header of the batch with an offset, or else of the next one; nil outside the log.
    fileprivate func headerBytes(at offset: Offset) throws(LogError) -> [UInt8]? {
        guard startOffset <= offset, offset < endOffset,
            let slice = try read(from: offset, upTo: endOffset, maxBytes: 1, wholeFirstBatch: true)
        else { return nil }
        do throws(Errno) {
            let count: Int = RecordBatchHeader.byteCount
            return try slice.file.bytes(in: slice.offset..<slice.offset + count)
        } catch {
            throw .disk(error)
        }
    }

    /// Reads some batches from an offset on.
    fileprivate func batches(toCopyFrom position: Offset) throws(LogError) -> [UInt8] {
        let from = max(position, startOffset)
        guard from < endOffset,
            let slice = try read(
                from: from, upTo: endOffset, maxBytes: 1 << 20, wholeFirstBatch: true)
        else { return [] }
        do throws(Errno) {
            return try slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
        } catch {
            throw .disk(error)
        }
    }
}
