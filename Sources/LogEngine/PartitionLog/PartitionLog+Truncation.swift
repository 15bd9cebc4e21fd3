internal import Configuration
package import KafkaProtocol
package import Syscalls

/// Removes records from the end of a log, for example when a follower has diverged from its leader.
///
/// Readers use segment files without the log's lock. So a file that is being read is not truncated in place, but
/// replaced by a copy of the part that stays. Afterwards the epochs and producers are rebuilt as at startup.
extension PartitionLog {
    /// Durably removes all records from `offset` on, including the whole batch that contains `offset`.
    ///
    /// If `offset` is below the log's start, the log becomes empty at `offset`. This blocks on syncs; the caller must
    /// have exclusive use of the log, with no sync or checkpoint in progress.
    ///
    /// The caller must first lower the log's offsets in the checkpoint files, the recovery point to
    /// ``recoveryPoint(beforeTruncationTo:)``. Otherwise recovery after a crash would take the missing records for
    /// damage, or fail to make the truncation durable.
    ///
    /// - Throws: ``LogError/disk(_:)``; then the log is out of service, see ``reopened(_:now:)``. ``LogError/full`` if
    ///   buffered batches cannot be written; then nothing was removed.
    package func truncate(to offset: Offset, now: Timestamp) throws(LogError) {
        try checkInService()
        guard offset < endOffset else { return }
        try change(now: now) { () throws(Errno) in
            if offset < startOffset {
                try releaseReaders()
                try startAnew(at: offset)
            } else {
                try cut(at: offset)
            }
        }
    }

    /// Removes all records; the log is empty at `offset` then.
    ///
    /// For a replica that gets what lies before `offset` from elsewhere, also what is known of the producers there. The
    /// conditions are those of ``truncate(to:now:)``, but the checkpoint files promise nothing.
    package func restart(
        at offset: Offset, producers known: ProducerStates? = nil, now: Timestamp
    ) throws(LogError) {
        try checkInService()
        if segmentCount == 0 { try makeDirectory() }
        try change(now: now) { () throws(Errno) in
            try releaseReaders()
            try removeAllSegments(butFileOf: known == nil ? offset : nil)
            if let known {
                // The new segment says that the restart is done, so the producers precede it.
                newFiles.append(try ProducerSnapshots(in: directory, on: disk).write(known))
                newNames.append(directory)
                try syncAll()
            }
            try beginSegment(at: offset)
            epochs = EpochHistory()
        }
    }

    /// Abandons this log and recovers a new one from its files, after a truncation has failed halfway.
    package func reopened(_ recovery: RecoveryPlan, now: Timestamp) throws(LogError) -> PartitionLog
    {
        abandon()
        let log = try PartitionLog(
            opening: directory, in: files, topicID: topicID, configuration: configuration,
            recovery: recovery, now: now)
        log.succeed(self)
        log.readers = readers
        return log
    }

    /// Calls `body` to remove records, and then rebuilds the epochs, producers and aborted transactions.
    private func change(
        now: Timestamp, _ body: () throws(Errno) -> Void
    ) throws(LogError) {
        try flush()
        try finishSwap()
        endReservation()
        generation += 1
        forgetLeaderState()
        isInService = false
        do throws(Errno) {
            try syncAll()
            try voidJournalEntries()
            try body()
            try syncAll()
            syncedEnd = endOffset
            // On a full disk the rebuilt state may not get written, so the recovery point must not rise here.
            let plan = RecoveryPlan(
                recoveryPoint: min(recoveryPoint, endOffset), logStart: startOffset)
            epochs.truncateFromEnd(to: endOffset)
            try epochs.store(in: directory, on: disk)
            try recoverStates(plan, now: now)
            try secure(plan)
        } catch {
            throw .disk(error)
        }
        isInService = true
    }

    /// The recovery point to store before a truncation: at most the base offset of the segment to be truncated.
    ///
    /// If the process is killed before the sync, the next startup sees a truncation that a power loss could still undo.
    /// The lower recovery point makes that startup scan and sync the segment.
    package func recoveryPoint(beforeTruncationTo offset: Offset) -> Offset {
        min(recoveryPoint, segmentBase(holding: offset))
    }

    /// Where the segment begins that holds `offset`, or ends there; `offset` where there is none.
    func segmentBase(holding offset: Offset) -> Offset {
        let bases = closed.map(\.baseOffset) + [active?.baseOffset].compactMap { $0 }
        return bases.last { $0 <= offset } ?? offset
    }

    /// Cuts the segment that holds `offset`, and removes those behind it.
    private func cut(at offset: Offset) throws(Errno) {
        while let last = closed.last, active.map({ $0.baseOffset > offset }) ?? true {
            try removeActive()
            closed.removeLast()
            if isBeingRead() { try last.detachIndexes() }
            unsyncedIndexes.removeAll { $0 === last }
            active = try ActiveSegment(
                resuming: last.baseOffset, file: last.file, size: last.size, below: last.endOffset,
                directory: directory, on: disk)
            // What lies behind the last row is found below.
        }
        guard let segment = active else { return }
        noteUnknown(from: segment.abortedAreUnknownFrom)
        let size = try position(of: offset, in: segment.file)
        let file = try cut(segment.file, to: size, isRead: isBeingRead())
        var kept = try ActiveSegment(
            resuming: segment.baseOffset, file: file, size: size, below: offset,
            directory: directory, on: disk)
        var scan = HeaderScan(try file.opened(), from: kept.size, to: size, chunk: 1 << 16)
        while let (header, _) = try scan.next(), kept.canHold(header.lastOffset) {
            kept.note(
                byteCount: header.byteCount, lastOffset: header.lastOffset,
                maxTimestamp: header.maxTimestamp,
                indexInterval: configuration.indexIntervalBytes)
        }
        kept.rollBase = segment.rollBase
        if kept.rollBase == nil { kept.rollBase = try firstTimestamp(of: kept) }
        // Not all of these need lie in the file yet, or on the disk.
        kept.aborted = GrowingList(segment.aborted.prefix { $0.lastOffset < offset })
        kept.storedAbortedRows = 0
        active = kept
        endOffset = kept.endOffset
    }

    private func removeActive() throws(Errno) {
        guard let segment = active else { return }
        if isBeingRead() { try segment.file.detach() } else { segment.file.close() }
        try removeFiles(of: segment.baseOffset)
        newNames.append(directory)
        active = nil
    }

    /// Where the batch begins that holds `offset`, or the file's batches end.
    private func position(of offset: Offset, in file: SegmentFile) throws(Errno) -> Int {
        let opened = try file.opened()
        var scan = HeaderScan(opened, from: 0, to: try opened.size(), chunk: 1 << 16)
        while let (header, position) = try scan.next() {
            if header.lastOffset >= offset { return position }
        }
        return scan.position
    }

    // MARK: Readers

    /// Whether somebody holds a view or a slice of this log.
    private func isBeingRead() -> Bool { !isKnownUniquelyReferenced(&readers) }

    private func releaseReaders() throws(Errno) {
        guard isBeingRead() else { return }
        for segment in closed {
            try segment.file.detach()
            try segment.detachIndexes()
        }
        try active?.file.detach()
        readers = ReaderLease()
    }

    /// Truncates a file in place or, if it is being read, replaces it with a copy of its first `size` bytes.
    private func cut(
        _ file: SegmentFile, to size: Int, isRead: Bool
    ) throws(Errno) -> SegmentFile {
        guard isRead else {
            let opened = try file.opened()
            try opened.truncate(to: size)
            try opened.sync()
            return file
        }
        try file.detach()
        let copy = SegmentFile(file.path + SegmentName.prefixSuffix, in: files)
        let target = try copy.opened(.truncate)
        let source = try file.opened(.read)
        for start in stride(from: 0, to: size, by: 1 << 20) {
            try target.write(source.bytes(in: start..<min(start + 1 << 20, size)), at: start)
        }
        try target.sync()
        try copy.rename(to: file.path)
        try disk.syncDirectory(directory)
        // The readers may hold segments before this one too: the lease stays.
        return copy
    }
}
