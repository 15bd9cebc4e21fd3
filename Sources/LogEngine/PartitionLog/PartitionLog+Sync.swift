package import KafkaProtocol
import Syscalls

// MARK: - Group commit

extension PartitionLog {
    /// Whether any data, new file or directory entry has not been synced yet.
    package var isDirty: Bool { !unsynced.isEmpty || !newFiles.isEmpty || !newNames.isEmpty }

    /// Collects what must be synced to make the log durable up to its end; nil if it is clean or out of service.
    ///
    /// The caller does the work without the log's lock and then calls ``synced(_:)``. Only one sync is in progress at a
    /// time; all appends that arrive meanwhile share the next one (group commit).
    package func takeSyncWork() -> SyncWork? {
        // If the write fails, the buffered batches are left for a later sync.
        try? writeHeld()
        guard isInService, isDirty || link.segment?.hasFailed == true else { return nil }
        let usesJournal = prepareJournal(forSyncOf: countSync())
        if !usesJournal { zeroAhead() }
        do throws(Errno) {
            let growth: SegmentGrowth? = try takeGrowth(isWanted: usesJournal)
            var dirty: [any DiskFile] = []
            for segment in unsynced where growth == nil { dirty.append(try segment.file.opened()) }
            for index in unsynced.indices { unsynced[index].wasCut = false }
            workFiles = newFiles.count
            workNames = newNames.count
            var directories: [String] = []
            for name in newNames where !directories.contains(name) { directories.append(name) }
            var work = SyncWork(
                end: writtenEnd, generation: generation,
                files: newFiles.isEmpty ? dirty : newFiles + dirty,
                directories: directories, of: disk)
            if growth == nil, let segment = link.segment { work.journaled = [segment] }
            work.growth = growth
            return work
        } catch {
            // Dirty files are kept open, so this is a shortage that passes; it is tried again.
            return nil
        }
    }

    /// Adds these directories to the next sync, so that their names become durable.
    package func noteNames(in directories: [String]) {
        newNames += directories
    }

    /// Notes that the work was done: all records before its end are durable.
    ///
    /// - Returns: false if the log was truncated since the work was taken; the result is then ignored.
    package func synced(_ work: SyncWork) -> Bool {
        guard work.generation == generation else { return false }
        newFiles.removeFirst(workFiles)
        newNames.removeFirst(workNames)
        workFiles = 0
        workNames = 0
        syncedEnd = max(syncedEnd, work.end)
        link.durableSize = link.syncingSize
        link.isGrowing = false
        while let oldest = unsynced.first, end(of: oldest) <= work.end, !oldest.wasCut {
            oldest.file.unpin()
            unsynced.removeFirst()
        }
        return true
    }

    private func end(of segment: UnsyncedSegment) -> Offset {
        if active?.file === segment.file, let end = active?.endOffset { return end }
        return closed.last { $0.file === segment.file }?.endOffset ?? .zero
    }

    /// Notes that the active segment was cut back to its last batch, also while a sync is under way.
    func markCut() {
        link.durableSize = nil
        link.syncingSize = nil
        markDirty()
        guard let last = unsynced.indices.last else { return }
        unsynced[last].wasCut = true
    }

    /// Notes that the active segment was written to.
    ///
    /// It stays open until it is synced.
    func markDirty() {
        guard let file = active?.file, unsynced.last?.file !== file,
            let baseOffset = active?.baseOffset
        else { return }
        unsynced.append(UnsyncedSegment(baseOffset: baseOffset, file: file, writer: file.pin()))
    }

    /// Syncs all that is dirty, on the caller's thread.
    func syncAll() throws(Errno) {
        guard isDirty else { return }
        try active?.file.flush()
        let synced =
            try link.segment?.sync(withTimeout: true) == nil ? nil : link.segment?.baseOffset
        for file in newFiles { try file.sync() }
        for segment in unsynced where segment.baseOffset != synced {
            try segment.file.opened().sync()
        }
        for name in newNames { try disk.syncDirectory(name) }
        newFiles.removeAll()
        newNames.removeAll()
        workFiles = 0
        workNames = 0
        for segment in unsynced { segment.file.unpin() }
        unsynced.removeAll()
        syncedEnd = endOffset
    }
}

// MARK: - Checkpoints

/// A checkpoint of a log: the unwritten rows of its indexes, its leader epochs and its producers.
///
/// It is taken under the log's lock, written without the lock (``write()``), and then passed to
/// ``PartitionLog/checkpointed(_:)``, which raises the recovery point.
package struct LogCheckpoint: Sendable {
    let disk: any Disk
    let directory: String
    let generation: Int
    /// All before it is durable with its indexes, once the checkpoint is written.
    package let recoveryPoint: Offset
    /// How many bytes the log had been given at this recovery point, or the one before where that is not known.
    let appendedByteCount: Int
    /// What the recovery point was before, and where the segment begins that holds it: the next start
    /// may begin there.
    let startsFrom: (point: Offset, base: Offset)
    /// The active segment, and from which rows on its indexes are not in their files.
    let active: ActiveSegment?
    /// The active segment's index of aborted transactions, if rows were written to it and it needs a sync.
    ///
    /// Those rows are written under the lock. Otherwise, truncating the file to this checkpoint's rows could drop rows
    /// that a concurrent roll has written.
    let aborted: (any DiskFile)?
    let closed: [ClosedSegment]
    let epochs: EpochHistory?
    let producers: ProducerStates?

    /// Writes and syncs the checkpoint; only one thread at a time may do so for a log.
    ///
    /// - Throws: ``LogError/full`` if a write finds no space; a later checkpoint may succeed. ``LogError/disk(_:)`` for
    ///   any failed sync, even for lack of space, because a later sync would not store the lost pages (ST3).
    package func write() throws(LogError) {
        var written: Begun
        do throws(Errno) { written = try begun() } catch { throw LogError(writing: error) }
        do throws(Errno) { try written.sync() } catch { throw .disk(error) }
        do throws(Errno) { try written.place() } catch { throw LogError(writing: error) }
    }

    /// Writes all of it into the page cache; what is returned makes it durable.
    func begun() throws(Errno) -> Begun {
        var begun = Begun(checkpoint: self, replacements: Replacements(on: disk))
        if let active {
            let offsets = try disk.open(path(.offsetIndex, of: active), .create)
            try offsets.write(active.offsetIndex, from: active.storedOffsetRows)
            let times = try disk.open(path(.timeIndex, of: active), .create)
            try times.write(active.timeIndex, from: active.storedTimeRows)
            begun.files = [offsets, times]
        }
        if let aborted { begun.files.append(aborted) }
        if let producers {
            begun.files.append(try ProducerSnapshots(in: directory, on: disk).write(producers))
        }
        if let epochs { try epochs.store(in: directory, with: &begun.replacements) }
        // An error here is reported again when the file is synced.
        for file in begun.files { try? file.startWriteBack() }
        return begun
    }

    private func path(_ kind: SegmentName.Kind, of segment: ActiveSegment) -> String {
        "\(directory)/\(SegmentName.name(of: segment.baseOffset, kind))"
    }

    /// A checkpoint that is written, and not synced.
    struct Begun {
        let checkpoint: LogCheckpoint
        var files: [any DiskFile] = []
        var replacements: Replacements

        /// Syncs what was written, and the indexes of segments that were closed before.
        func sync() throws(Errno) {
            for file in files { try file.sync() }
            for segment in checkpoint.closed {
                for file in segment.allFiles.dropFirst() {
                    // A missing index was deleted with its segment in the meantime.
                    do throws(Errno) { try file.opened(.read).sync() } catch .noSuchFile {
                        continue
                    }
                }
            }
        }

        /// Puts the epochs in their place, and takes away older snapshots.
        mutating func place() throws(Errno) {
            try replacements.place()
            if checkpoint.epochs == nil { try checkpoint.disk.syncDirectory(checkpoint.directory) }
            try ProducerSnapshots(in: checkpoint.directory, on: checkpoint.disk)
                .removeAll(below: checkpoint.startsFrom.point, butFor: checkpoint.startsFrom.base)
        }
    }
}

extension PartitionLog {
    /// A snapshot of the producers is due after this many bytes, which bounds what a start must read again (ST10).
    private static var snapshotInterval: Int { 64 << 20 }

    /// A log with at most this many producers writes a snapshot whenever it becomes idle.
    ///
    /// Such a snapshot is cheap, and saves the next start from reading the batches since the last one.
    private static var smallSnapshot: Int { 64 }

    /// What there is to write before the recovery point can move up to what is synced.
    ///
    /// A checkpoint takes four syncs, which delay those of the journal. So a log that uses the journal, and has grown since
    /// the last call, does without one while it has at most `maxBusyTail` bytes after its recovery point.
    ///
    /// - Returns: nil where nothing has changed since the last one, or the disk refuses.
    package func takeCheckpoint(maxBusyTail: Int = 0) -> LogCheckpoint? {
        guard isInService, held.isEmpty else { return nil }
        // The sync that this asks for takes the log out of service.
        if link.segment?.hasFailed == true { newNames.append(directory) }
        guard (try? flush()) != nil else { return nil }
        defer { endAtCheckpoint = endOffset }
        guard syncedEnd > recoveryPoint, !hasSmallTail else {
            giveBackIdle()
            return nil
        }
        let isBusy: Bool = link.isInUse && endOffset != endAtCheckpoint
        if isBusy, 0 < tailByteCount, tailByteCount <= maxBusyTail, hasPlainTail { return nil }
        let aborted: (any DiskFile)?
        do throws(Errno) {
            aborted = try active?.writeTransactions(in: directory, on: disk)?.file
        } catch {
            // The next one tries again.
            return nil
        }
        let bytesSinceSnapshot = appendedByteCount - appendedAtSnapshot
        let isIdle = endOffset == syncedEnd && bytesSinceSnapshot > 0
        let isSmall = producers.producers.count <= Self.smallSnapshot
        let needsSnapshot =
            producers.end == endOffset
            && (bytesSinceSnapshot >= Self.snapshotInterval || isIdle && isSmall)
        if needsSnapshot { appendedAtSnapshot = appendedByteCount }
        // The row that a roll would add: nothing of a segment is unwritten once the recovery point
        // has passed it.
        active?.indexTime()
        let checkpoint = LogCheckpoint(
            disk: disk, directory: directory, generation: generation, recoveryPoint: syncedEnd,
            appendedByteCount: syncedEnd == endOffset ? appendedByteCount : appendedAtRecoveryPoint,
            startsFrom: (recoveryPoint, segmentBase(holding: recoveryPoint)), active: active,
            aborted: aborted, closed: unsyncedIndexes, epochs: epochsAreStored ? nil : epochs,
            producers: needsSnapshot ? producers : nil)
        epochsAreStored = true
        return checkpoint
    }

    /// Notes that a checkpoint was written: the recovery point moves up.
    ///
    /// Where there was no room (`isWritten` is false), the next one writes it again.
    package func checkpointed(_ checkpoint: LogCheckpoint, isWritten: Bool = true) {
        guard isWritten else {
            if checkpoint.epochs != nil { epochsAreStored = false }
            if checkpoint.producers != nil { appendedAtSnapshot = 0 }
            return
        }
        guard checkpoint.generation == generation else { return }
        recoveryPoint = max(recoveryPoint, checkpoint.recoveryPoint)
        appendedAtRecoveryPoint = max(appendedAtRecoveryPoint, checkpoint.appendedByteCount)
        unsyncedIndexes.removeAll { segment in checkpoint.closed.contains { $0 === segment } }
        if let written = checkpoint.active, active?.file === written.file {
            active?.storedOffsetRows = written.offsetIndex.count
            active?.storedTimeRows = written.timeIndex.count
            active?.storedAbortedRows = written.aborted.count
            active?.abortedAreUnknownFrom = nil
        }
    }
}

// MARK: - The end

extension PartitionLog {
    /// Whether a checkpoint can be skipped, because startup can cheaply rebuild its contents from the batches after the
    /// recovery point.
    var hasSmallTail: Bool { tailByteCount <= files.smallTail && hasPlainTail }

    /// Whether the batches after the recovery point are all in one segment, and suffice to rebuild all unwritten state.
    var hasPlainTail: Bool {
        guard let active, active.storedAbortedRows == active.aborted.count else { return false }
        return unsyncedIndexes.isEmpty && active.baseOffset <= recoveryPoint
            && active.abortedAreUnknownFrom ?? recoveryPoint >= recoveryPoint
    }

    /// Makes all durable and closes the files; the log is out of service after it.
    ///
    /// After it the log can be opened as clean, with its ``recoveryPoint``.
    package func close() throws(LogError) {
        guard isInService else { return }
        try flush()
        try finishSwap()
        isInService = false
        let isCheckpointed = !isDirty && hasSmallTail
        do throws(Errno) {
            // If no sync follows, a power loss may undo this truncation; startup then removes the trailing zeros.
            if let active { try giveBack(active) }
            if !isCheckpointed {
                try storeState(isLast: true)
                recoveryPoint = endOffset
            }
        } catch {
            throw .disk(error)
        }
        closeFiles()
    }

    /// Writes and syncs the log, its indexes and its epochs; with `isLast` (on close) also a producer snapshot.
    ///
    /// Everything is written before the first sync, so that the file system commits its own journal once for all files,
    /// and once more for the name of the epoch file.
    func storeState(isLast: Bool = false) throws(Errno) {
        guard segmentCount > 0 else { return try syncAll() }
        active?.indexTime()
        var begun = try LogCheckpoint(
            disk: disk, directory: directory, generation: generation, recoveryPoint: endOffset,
            appendedByteCount: appendedByteCount,
            startsFrom: (recoveryPoint, segmentBase(holding: recoveryPoint)), active: active,
            aborted: try active?.writeTransactions(in: directory, on: disk)?.file,
            closed: unsyncedIndexes,
            epochs: isLast && epochsAreStored ? nil : epochs,
            producers: isLast && active != nil ? producers : nil
        ).begun()
        let stored = active
        try syncAll()
        try begun.sync()
        try begun.place()
        epochsAreStored = true
        unsyncedIndexes.removeAll()
        active?.storedOffsetRows = stored?.offsetIndex.count ?? 0
        active?.storedTimeRows = stored?.timeIndex.count ?? 0
        active?.storedAbortedRows = stored?.aborted.count ?? 0
        active?.abortedAreUnknownFrom = nil
    }

    /// Takes the log out of service without a sync; ``writeHeld()`` throws if batches are held.
    package func abandon() {
        // If this fails, the journal keeps the tail's entries.
        try? active?.file.flush()
        isInService = false
        closeFiles()
        if link.segment?.isSynced == false { journal?.releaseSegments() }
    }

    private func closeFiles() {
        endReservation()
        active?.file.abandon()
        for segment in closed { for file in segment.allFiles { file.abandon() } }
        for file in deleted { file.file.abandon() }
    }
}
