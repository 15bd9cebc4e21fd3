internal import Bytes
internal import KafkaProtocol
internal import Scheduling
package import Syscalls
package import Telemetry

/// A write-ahead log that makes the small appends of all logs of a data directory durable with one sync (decision 15).
///
/// The logs append to their segments as usual. Instead of syncing each segment, the ``SyncQueue`` copies the new bytes
/// into one of the journal's two files, and syncs only that. When the file is full, its segments are synced in the
/// background while the other file takes new entries. Only a start after a crash reads the entries.
///
/// The journal turns itself on when several logs need many small syncs. Whatever it cannot take is synced in its
/// segment. ``JournalState`` keeps the books, and ``JournalWriter`` the files.
package final class Journal: Sendable {
    /// When a journal is used, and how much it holds.
    package struct Limits: Sendable {
        /// The largest size of each of its two files; with 0 it is not used.
        package var fileBytes = 512 << 20
        /// How many segments with entries in a file may keep a descriptor just now; the others are written twice.
        package var segments: @Sendable () -> Int = { 1024 }
        /// How many may do so in both files together, if that is more; a segment with entries in both counts once.
        package var sharedSegments: @Sendable () -> Int = { 0 }
        /// A larger append is synced in its segment, which costs less than writing it twice.
        package var maxEntryBytes = 128 << 10
        /// The journal turns on at this many small syncs per second, counting only those of another log than the sync
        /// before.
        package var smallSyncs = 100
        /// The segments of logs that use the journal are written in pieces of this size, unless the logs are many.
        package var pieceBytes: Int = 64 << 10
        /// Counts and limits the memory in which those pieces wait.
        package var ledger: MemoryLedger = MemoryLedger(ceiling: 256 << 20)

        package init() {}
    }

    /// What it has done since the start.
    package struct Counts: Sendable {
        package var syncs: Int64 = 0
        package var bytes: Int64 = 0
        /// The segments whose sync has failed.
        package var failedSegments = 0
    }

    /// What the start has found damaged.
    package let damage: JournalDamage?
    /// Whether the start could not read the files, or not make them durable.
    package let isUnreadable: Bool
    /// Whether somebody has deleted the journal that a crash had left.
    package let isLost: Bool
    /// The folders of this data directory into which the start has replayed entries.
    package let replayedFolders: Set<String>
    /// What has become of the entries of other folders.
    package let moved: MovedEntries
    /// So many bytes at the end of a segment with a key must be read, since the start may not have found their entries.
    let doubtedBytes: Int
    package let syncTicket: SyncQueue.Ticket = SyncQueue.Ticket()
    let disk: any Disk
    private let limits: Limits
    private let log: Log
    private let state: Lock<JournalState>
    private let writer: Lock<JournalWriter>
    /// How many segments have entries in this lap or had in the last, whichever is more.
    private let busySegments: PublishedNumber = PublishedNumber(0)

    /// A write of less than a page saves nothing.
    private static let minPieceBytes: Int = 4096
    /// A segment is written back after so many new bytes: few delay the next entry little, and many cost less CPU time.
    private static let writeBackBytes: (light: Int, heavy: Int) = (64 << 10, 1 << 20)

    // MARK: Start and stop

    /// Replays what a crash has left, into the page cache; no log of the disk may be open yet.
    ///
    /// The entries stay until their segments are synced in the background. A log whose entries the disk refuses
    /// cannot be opened, and does not hold up the others. If the disk refuses the journal's files, that is every log
    /// with a key. Folders that were moved to one of the `others` get their entries there.
    package init(
        recovering disk: any Disk, at path: String = "", beside others: [any Disk] = [],
        limits: Limits,
        random: any RandomNumberGenerator & Sendable, log: Log = Logs.silent
    ) throws(Errno) {
        var limits = limits
        limits.fileBytes = min(limits.fileBytes, disk.maxFileBytes)
        limits.maxEntryBytes = min(limits.maxEntryBytes, limits.fileBytes / 4)
        var state = JournalState(mode: limits.fileBytes >= 4096 ? .waiting : .off, random: random)
        var found = JournalRecovery()
        var isUnreadable: Bool = false
        do throws(Errno) {
            found = try JournalRecovery(
                on: disk, at: path, beside: others, openSegments: 2 * limits.segments(), log: log)
        } catch {
            guard error != .notSupported, !error.passes else { throw error }
            state.mode = .off
            isUnreadable = true
            log.error(
                "cannot read the journal; the partitions that may need it are offline",
                ["directory": path, "reason": "\(error)"])
        }
        state.hasFailed = isUnreadable || !found.moved.refused.isEmpty
        state.full = found.full
        state.others = found.replayed
        state.unreplayed = found.unreplayed
        if !found.full.isEmpty {
            state.hasFiles = true
            state.isDue = true
            if state.mode == .waiting { state.mode = .on }
        }
        damage = found.damage
        self.isUnreadable = isUnreadable
        isLost = found.isLost
        replayedFolders = Set(found.replayed.values.filter { $0.size > 0 }.map(\.directory))
        moved = found.moved
        doubtedBytes = found.doubtedBytes
        writer = Lock(
            JournalWriter(on: disk, fileBytes: limits.fileBytes, freeNames: found.freeNames))
        self.disk = disk
        self.limits = limits
        self.log = log
        self.state = Lock(state)
    }

    /// The segment that has entries with the key in a log's directory; nil if none needs any.
    ///
    /// - Throws: why the segment lacks bytes of its entries.
    func segment(with key: JournalKey) throws(Errno) -> JournaledSegment? {
        guard !isUnreadable else { throw .inputOutput }
        if let replay = state.withLock({ $0.unreplayed[key] }) {
            let isStarting = state.withLock { $0.isStarting }
            try replay.run(on: disk, leaving: isStarting ? JournalRecovery.roomForStart : 0)
            // The background syncs may have passed it.
            try replay.segment.sync(withTimeout: true)
            state.withLock { $0.unreplayed[key] = nil }
            return replay.segment
        }
        let segment = state.withLock { state in
            let other = state.hasFailed ? state.others[key] : state.others.removeValue(forKey: key)
            return other ?? state.lap.segments[key] ?? state.full.segment(with: key)
        }
        guard segment?.hasFailed != true else { throw .inputOutput }
        // An abandoned log may have left a tail.
        try segment?.unsyncedFile?.flush()
        return segment
    }

    /// Gives up the replays for logs that were deleted since the start.
    private func forgetVoidReplays() {
        while let replay = state.withLock({ $0.unreplayed.first?.value }), replay.isVoid(on: disk) {
            state.withLock { $0.unreplayed[replay.key] = nil }
        }
    }

    /// Syncs all segments and removes the files, after the queue has stopped.
    ///
    /// - Returns: whether the directory is without a journal, as versions before it need it.
    package func close(threads: Int = 1) -> Bool {
        state.withLock { $0.mode = .off }
        writer.withLock { seal(&$0) }
        forgetVoidReplays()
        let (segments, hasFiles, keepsFiles) = state.withLock {
            ($0.full.pending, $0.hasFiles, $0.keepsFiles)
        }
        for segment in segments { try? segment.unsyncedFile?.startWriteBack() }
        ThreadGroup.forEach(segments.count, threads: threads, name: "strom-close") { index in
            _ = try? segments[index].sync(withTimeout: true)
        }
        guard !keepsFiles, segments.allSatisfy(\.isSynced) else { return false }
        state.withLock {
            $0.full = FullJournalFiles()
            $0.free = FreeJournalFiles()
        }
        do throws(Errno) {
            if hasFiles {
                for name in JournalFile.names { try disk.remove(name) }
                try disk.syncDirectory("")
            }
            try MetaProperties.note(journalFileBytes: nil, on: disk)
            return true
        } catch {
            return false
        }
    }

    // MARK: For the logs

    /// Whether a sync of so many bytes should go through the journal.
    ///
    /// Only syncs that somebody waits for let it begin.
    func wantsSync(of byteCount: Int, by owner: ObjectIdentifier, isAwaited: Bool) -> Bool {
        guard takes(byteCount) else { return false }
        return state.withLock { state in
            if state.mode == .waiting, isAwaited,
                state.demand.countSync(of: owner) >= limits.smallSyncs
            {
                state.mode = .on
            }
            return state.isOn
        }
    }

    /// Whether so many bytes of a segment may be one entry.
    func takes(_ byteCount: Int) -> Bool { byteCount <= limits.maxEntryBytes }

    var pieceBytes: Int { limits.pieceBytes }

    /// The largest pieces with which the tails of all busy logs fit into their share of the memory.
    var tailPieceBytes: Int {
        let share: Int = limits.ledger.tailBytes / max(busySegments.value, 1)
        var pieceBytes: Int = limits.pieceBytes
        while pieceBytes > Self.minPieceBytes, pieceBytes + pieceBytes / 2 > share {
            pieceBytes /= 2
        }
        return pieceBytes
    }

    var ledger: MemoryLedger { limits.ledger }

    func makeKey() -> JournalKey { JournalKey(rawValue: state.withLock { $0.random.next() }) }

    /// Has its segments synced and closed soon: a deleted file keeps its room while it is open.
    func releaseSegments() { state.withLock { $0.release() } }

    package var counts: Counts { state.withLock { $0.counts } }

    // MARK: For the queue

    var isOn: Bool { state.withLock { $0.isOn } }

    /// Advances the journal's clock.
    func tick(now: Instant) { state.withLock { $0.tick(now: now) } }

    /// Whether it has got background work since the last call.
    func takeIsDue() -> Bool {
        state.withLock { state in
            defer { state.isDue = false }
            return state.isDue
        }
    }

    /// Makes what segments have got durable.
    ///
    /// - Returns: how many of them it has taken, from the first on.
    func append(_ growths: [SegmentGrowth]) -> Int {
        let maxOpen = limits.segments()
        return writer.withLock { writer in
            var count = 0
            do throws(Errno) {
                while count < growths.count,
                    try makeRoom(for: growths[count], &writer)
                {
                    let written = try write(growths[count...], maxOpen: maxOpen, &writer)
                    guard written > 0 else { break }
                    count += written
                }
            } catch {
                pause(because: error, &writer)
            }
            return count
        }
    }

    /// Lets the kernel write the segments that have grown enough, since producers wait while a large sync has the disk.
    ///
    /// Logs that grow evenly are all due at once, so the small write-backs of a light load keep a distance.
    func startWriteBack(after growths: [SegmentGrowth]) {
        let (light, heavy) = Self.writeBackBytes
        var minBytes: Int = state.withLock { $0.mayWriteBack(after: light / 2) } ? light : heavy
        for growth in growths
        where growth.segment.takeWriteBack(after: growth.range, minBytes: minBytes) {
            try? growth.file.startWriteBack()
            state.withLock { $0.noteWriteBack() }
            minBytes = heavy
        }
    }

    // MARK: Writing

    /// - Returns: false if no file can take the entry now.
    private func makeRoom(for growth: SegmentGrowth, _ writer: inout JournalWriter) throws(Errno)
        -> Bool
    {
        guard isOn else { return false }
        if !writer.hasRoom(for: growth) {
            try confirm(&writer)
            seal(&writer, isFull: true)
        }
        if !writer.hasFile { try beginLap(&writer) }
        return writer.hasFile
    }

    private func beginLap(_ writer: inout JournalWriter) throws(Errno) {
        try writer.raiseFormat()
        var file = state.withLock { $0.free.takeCleared() }
        if file == nil, !writer.freeNames.isEmpty {
            state.withLock { $0.hasFiles = true }
            file = try writer.createFile(lap: state.withLock { $0.random.next() })
        }
        if let file { writer.begin(lap: state.withLock { $0.random.next() }, in: file) }
    }

    /// Makes some of the entries durable, and tells their segments.
    ///
    /// - Returns: how many; none if the first segment cannot be read.
    private func write(
        _ growths: ArraySlice<SegmentGrowth>, maxOpen: Int, _ writer: inout JournalWriter
    ) throws(Errno) -> Int {
        guard let written = try writer.write(growths) else { return 0 }
        var entryEnd: Int = written.start
        let maxShared: Int = limits.sharedSegments()
        var open: (own: Int, all: Int) = state.withLock { $0.openCounts }
        for growth in growths.prefix(written.entryCount) {
            entryEnd += JournalEntry.byteCount(for: growth)
            let keepsFile = open.own < maxOpen || open.all < maxShared
            let isFirst = growth.segment.noteEntry(
                writer.buffer.bytes.extracting(entryEnd - growth.range.count..<entryEnd),
                at: growth.range.lowerBound, in: growth.file, lap: written.lap,
                keepsFile: keepsFile)
            guard isFirst else { continue }
            open = state.withLock { state in
                state.lap.add(growth.segment, keepsFile: keepsFile)
                if keepsFile { state.full.handOver(growth.segment.key) }
                busySegments.publish(max(busySegments.value, state.lap.segments.count))
                return state.openCounts
            }
        }
        state.withLock { $0.noteWrite(of: written.byteCount, maxOpen: max(maxOpen, maxShared)) }
        return written.entryCount
    }

    /// Writes an end mark alone, so that a start does not take damage in the last entries for a torn write (ST9).
    private func confirm(_ writer: inout JournalWriter) throws(Errno) {
        guard writer.hasFile, state.withLock({ $0.lap.isUnconfirmed }) else { return }
        try writer.writeEndMark()
        state.withLock { $0.lap.isUnconfirmed = false }
    }

    /// Ends the file's lap.
    private func seal(_ writer: inout JournalWriter, isFull: Bool = false) {
        guard let file = writer.takeFile() else { return }
        state.withLock { state in
            busySegments.publish(state.lap.segments.count)
            state.endLap(in: file, isFull: isFull)
        }
    }

    /// After a shortage the journal begins again when the logs need it; after another error it does not.
    private func pause(because error: Errno, _ writer: inout JournalWriter) {
        seal(&writer)
        let passes = error.passes || error.isFullDisk
        state.withLock { state in
            if state.mode == .on { state.mode = passes ? .waiting : .off }
            state.demand = JournalDemand()
        }
        guard !passes else { return }
        log.error(
            "cannot write the journal; each log is synced by itself until the next start",
            ["reason": "\(error)"])
    }
}

// MARK: - Background work

extension Journal: Syncable {
    package var syncedDisk: (any Disk)? { disk }

    /// Some of the segments with entries in a full file.
    package func takeSyncWork() -> SyncWork? {
        forgetVoidReplays()
        let (endsLap, confirms) = state.withLock { ($0.endsLap, $0.confirms) }
        if endsLap || confirms {
            writer.withLock { writer in
                do throws(Errno) { try confirm(&writer) } catch { pause(because: error, &writer) }
                if endsLap { seal(&writer) }
            }
        }
        return state.withLock { state in
            guard state.syncsSegments || state.clears else { return nil }
            var work = SyncWork(end: .zero, generation: 0, files: [], of: disk)
            work.journaled = state.full.beginSync(pacedBy: state.pace)
            return work
        }
    }

    /// Frees a file whose segments are all synced; what is postponed waits for the next ``tick(now:)``.
    package func synced(_ result: SyncResult) {
        guard !result.isPostponed else { return }
        guard let failure = result.failure else { return endSync() }
        let failed = state.withLock { $0.full }.pending.filter(\.hasFailed)
        state.withLock { $0.fail(failed) }
        for segment in failed {
            log.error(
                "cannot sync a segment; the journal keeps its records for the next start",
                ["file": segment.path, "reason": "\(failure)"])
        }
    }

    private func endSync() {
        state.withLock { state in
            if let emptied = state.full.endSync() { state.free.add(emptied) }
            state.isDue = state.syncsSegments
        }
        while clearFreeFile() {}
    }

    /// - Returns: whether there was a file to clear.
    private func clearFreeFile() -> Bool {
        let taken = state.withLock { state -> (JournalFile, UInt64, Bool)? in
            guard !state.keepsFiles, let file = state.free.takeUncleared() else { return nil }
            return (file, state.random.next(), state.free.isBusy)
        }
        guard case (var file, let lap, let isBusy)? = taken else { return false }
        do throws(Errno) {
            try file.clear(lap: lap, keepingRoom: isBusy)
            state.withLock { [file] in $0.free.add(file) }
        } catch {
            // The next lap makes the file anew.
            writer.withLock { [file] in $0.freeNames.append(file.name) }
        }
        return true
    }
}
