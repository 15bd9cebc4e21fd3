internal import Configuration
package import KafkaProtocol
package import Syscalls

/// A file that was renamed to mark it as deleted, and is removed after a delay that lets its readers finish.
struct DeletedFile {
    let file: SegmentFile
    var since: Timestamp
}

/// What a call of ``PartitionLog/applyRetention(now:highWatermark:keepingFrom:expired:)`` has left to do.
package enum RetentionProgress: Sendable {
    case done
    /// There is more to remove; the caller releases the log's lock before it calls again.
    case hasMore
    /// There is more to remove once the log's directory is synced.
    case awaitsSync
}

extension PartitionLog {
    /// At most this many segments are removed in one call, because the log's lock is held meanwhile.
    private static var maxRemoved: Int { 16 }

    /// Removes the segments that are too old, too many, or below the start.
    ///
    /// Only what lies below the high watermark goes. The start of the log moves up at once; the files
    /// keep their bytes until ``takeExpiredFiles(now:)`` gives them out. `expired` is what a view of the
    /// log has found to be too old.
    ///
    /// Records from `kept` on stay, because the object store lacks them. An active segment with such records is
    /// closed when it is due, so that it can be copied, and so is one that is older than `max.compaction.lag.ms`.
    package func applyRetention(
        now: Timestamp, highWatermark: Offset, keepingFrom kept: Offset = Offset(rawValue: .max),
        expired: ExpiredSegments = ExpiredSegments()
    ) throws(LogError) -> RetentionProgress {
        try checkInService()
        // While segments are being replaced none goes; the next call is soon.
        guard swap.compacted == nil else { return .done }
        let excess = countExcess(expired, before: min(highWatermark, kept))
        let isWholeLog = excess == closed.count && isActiveExcess(expired, highWatermark)
        let isOverdue: Bool = isActiveOverdue(now: now)
        guard excess > 0 || isWholeLog || isOverdue else { return .done }
        // Only a segment whose name is on the disk may become the first one: otherwise a crash could
        // leave none, and with it forget where the log was.
        guard newNames.isEmpty else { return .awaitsSync }
        try removeSegments(min(excess, Self.maxRemoved), now: now)
        guard excess <= Self.maxRemoved else { return .hasMore }
        guard isWholeLog || isOverdue else { return .done }
        // The roll comes last, because it may need the space of older segments. A later call removes the segment that
        // it closes.
        try roll()
        return .awaitsSync
    }

    /// Whether the active segment must be closed for compaction, which skips it; no append does so in a quiet partition.
    package func isActiveOverdue(now: Timestamp) -> Bool {
        configuration.isCompacted && active?.isEmpty == false
            && active?.age(at: now.rawValue, now: now) ?? 0 > configuration.maxCompactionLagMs
    }

    // MARK: What goes

    /// How many segments go, from the oldest on.
    private func countExcess(_ expired: ExpiredSegments, before end: Offset) -> Int {
        let below = closed.prefix { $0.endOffset <= startOffset }.count
        guard configuration.cleanupPolicy.contains(.delete) else { return below }
        let removable = closed.prefix { $0.endOffset <= end }.count
        let tooOld = expired.last.flatMap { last in closed.firstIndex { $0 === last } }
        return max(min(removable, tooOld.map { $0 + 1 } ?? 0), countTooMany(in: removable), below)
    }

    /// Whether the active segment goes too, once all before it are gone.
    private func isActiveExcess(_ expired: ExpiredSegments, _ highWatermark: Offset) -> Bool {
        guard configuration.cleanupPolicy.contains(.delete), active?.isEmpty == false,
            endOffset <= highWatermark
        else { return false }
        return expired.logEnd == endOffset || configuration.retentionBytes == 0
    }

    /// How many segments, from the oldest on, may go while the rest stays at or above the limit.
    private func countTooMany(in limit: Int) -> Int {
        guard configuration.retentionBytes >= 0 else { return 0 }
        var excess = Int64(size) - configuration.retentionBytes
        var count = 0
        while count < limit, excess - Int64(closed[count].size) >= 0 {
            excess -= Int64(closed[count].size)
            count += 1
        }
        return count
    }

    // MARK: Removing

    /// Removes the oldest segments, oldest first, so that a crash leaves no hole.
    func removeSegments(_ count: Int, now: Timestamp) throws(LogError) {
        guard count > 0 else { return }
        let newStart = closed.count > count ? closed[count].baseOffset : active?.baseOffset
        startOffset = max(startOffset, newStart ?? endOffset)
        epochs.truncateFromStart(to: startOffset)
        epochsAreStored = false
        do throws(Errno) {
            for _ in 0..<count {
                try retire(closed[0], now: now)
                closed.removeFirst()
            }
        } catch {
            // A rename to a longer name can fail on a full disk. The next call retries it.
            throw LogError(writing: error)
        }
    }

    /// Renames a segment's files to mark them as deleted.
    ///
    /// If a rename fails, the segment can still be read, and the next call renames the remaining files.
    func retire(
        _ segment: ClosedSegment, now: Timestamp, suffix: String = SegmentName.deletedSuffix
    ) throws(Errno) {
        removals += 1
        var renamed: [DeletedFile] = []
        for file in segment.allFiles {
            do throws(Errno) {
                if !file.path.hasSuffix(suffix) { try file.rename(to: file.path + suffix) }
            } catch .noSuchFile {
                continue
            }
            renamed.append(DeletedFile(file: file, since: now))
        }
        deleted += renamed
        if let index = unsynced.firstIndex(where: { $0.file === segment.file }) {
            unsynced.remove(at: index)
            segment.file.unpin()
        }
        unsyncedIndexes.removeAll { $0 === segment }
    }

    /// The files that were deleted `file.delete.delay.ms` ago: the caller removes them from the disk,
    /// without the log's lock.
    ///
    /// A clock that was set back does not keep them longer than the delay from now.
    package func takeExpiredFiles(now: Timestamp) -> [String] {
        for index in deleted.indices where deleted[index].since > now { deleted[index].since = now }
        let expired = deleted.prefix {
            now.milliseconds(since: $0.since) >= configuration.fileDeleteDelayMs
        }
        deleted.removeFirst(expired.count)
        for file in expired { file.file.abandon() }
        return expired.map(\.file.path)
    }

    /// Removes the snapshots of producers that belong to removed segments, except the two newest.
    package func removeOldSnapshots() throws(Errno) {
        guard isInService else { return }
        try ProducerSnapshots(in: directory, on: disk).removeAll(
            below: startOffset, butFor: startOffset)
    }

    // MARK: DeleteRecords

    /// Moves the start up to `offset`, which must not lie beyond the end; it never goes back.
    ///
    /// It is durable when the caller has written it to the checkpoint of log starts.
    package func raiseStart(to offset: Offset) throws(LogError) {
        try checkInService()
        guard offset <= endOffset else {
            throw .outOfRange(offset, available: startOffset..<endOffset)
        }
        guard offset > startOffset else { return }
        startOffset = offset
        epochs.truncateFromStart(to: offset)
        epochsAreStored = false
    }
}
