import Syscalls

/// The bookkeeping of a ``Journal``: its laps, the segments that have entries in them, and the work that is due.
///
/// It never waits for the disk. The journal keeps it behind a lock, which it may take while it holds that of its
/// ``JournalWriter``, but not the other way round.
struct JournalState {
    enum Mode {
        case waiting, on
        /// The disk has refused it, or it was closed.
        case off
    }

    var mode = Mode.waiting
    var random: any RandomNumberGenerator & Sendable
    var hasFiles = false
    var lap = JournalLap()
    var full = FullJournalFiles()
    var free = FreeJournalFiles()
    /// What the start has replayed, until its log is opened, and the segments that cannot be synced.
    var others: [JournalKey: JournaledSegment] = [:]
    /// What the disk has refused at the start, and since.
    var unreplayed: [JournalKey: JournalReplay] = [:]
    /// Whether the next start needs the files, whatever is synced until then.
    var hasFailed = false
    /// Whether ``tick(now:)`` has not been called yet.
    var isStarting = true
    /// Whether there is background work for the queue.
    var isDue = false
    var demand = JournalDemand()
    var counts = Journal.Counts()
    /// The count of bytes at the last write-back of a segment.
    var writtenBackAt: Int64 = 0
    /// Whether somebody needs the segments of the full files to be closed.
    var isReleasing: Bool = false

    /// Whether no entry may be given up.
    var keepsFiles: Bool { hasFailed || !unreplayed.isEmpty }

    var isOn: Bool { mode == .on && !keepsFiles }

    var endsLap: Bool { lap.endsEarly(at: demand) }

    /// How many segments keep a descriptor for this lap, and for any.
    var openCounts: (own: Int, all: Int) { (lap.open.count, lap.open.count + full.openCount) }

    var confirms: Bool { lap.needsEndMark(at: demand) }

    var clears: Bool { !keepsFiles && free.needsClearing }

    /// The bytes of this lap, if the segments of a full file are synced in step with them; nil if they are synced at once.
    ///
    /// Many syncs in a row hold up all producers, and a light load leaves time to spread them.
    var pace: Int? {
        demand.isLight && lap.isYoung && !isReleasing ? lap.byteCount : nil
    }

    var syncsSegments: Bool { full.isDue(pacedBy: pace) }

    /// Whether the load is light, and the journal has got so many bytes since the last write-back of a segment.
    func mayWriteBack(after byteCount: Int) -> Bool {
        demand.isLight && counts.bytes - writtenBackAt >= byteCount
    }

    mutating func noteWriteBack() { writtenBackAt = counts.bytes }

    /// Has all segments synced soon, so that their files are closed.
    mutating func release() {
        lap.release()
        isReleasing = true
    }

    /// Advances the clock; an idle journal has its segments synced.
    mutating func tick(now: Instant) {
        demand.tick(now: now, writes: counts.syncs, bytes: counts.bytes)
        isStarting = false
        if demand.isIdle { free.isBusy = false }
        lap.tick(now: now)
        if full.isEmpty, !endsLap { isReleasing = false }
        isDue = syncsSegments || endsLap || !unreplayed.isEmpty || confirms || clears
    }

    /// Notes a synced write, and ends the lap soon if its segments keep more than `maxOpen` descriptors.
    mutating func noteWrite(of byteCount: Int, maxOpen: Int) {
        lap.noteWrite(of: byteCount)
        if pace != nil, syncsSegments { isDue = true }
        // The margin keeps a few new connections from ending each lap.
        if lap.open.count > maxOpen * 5 / 4 {
            release()
            isDue = true
        }
        counts.syncs += 1
        counts.bytes += Int64(byteCount)
    }

    /// Ends the lap of a file, whose segments must now be synced.
    mutating func endLap(in file: JournalFile, isFull: Bool) {
        full.add(file, with: lap.segments, open: lap.open)
        lap = JournalLap()
        free.isBusy = isFull
        isDue = true
    }

    /// Turns the journal off, and keeps its entries for the next start, because these segments cannot be synced.
    mutating func fail(_ segments: [JournaledSegment]) {
        full.remove(segments)
        counts.failedSegments += segments.count
        for segment in segments { others[segment.key] = segment }
        mode = .off
        hasFailed = true
        isDue = true
    }
}
