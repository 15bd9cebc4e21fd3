internal import Bytes
internal import KafkaProtocol
internal import Scheduling
package import Syscalls
package import Telemetry

/// Makes the small appends of all logs of a data directory durable with one sync (decision 15).
///
/// The logs write their segments as always. In the place of a sync of each, the ``SyncQueue`` has the new bytes
/// copied into one of two files, and syncs that. When the file is full, its segments are synced in the background
/// while the other file takes the entries. Only a start after a crash reads the entries.
///
/// The journal begins when several logs need many small syncs. Whatever it cannot take is synced in its segment.
package final class Journal: Sendable {
    /// When a journal is used, and how much it holds.
    package struct Limits: Sendable {
        /// The largest size of each of its two files; with 0 it is not used.
        package var fileBytes = 512 << 20
        /// How many segments may have entries in a file just now: each keeps a descriptor.
        package var segments: @Sendable () -> Int = { 1024 }
        /// More bytes of a segment cost less to sync there than to write twice.
        package var largestEntry = 128 << 10
        /// It begins with so many small syncs in a second, each of another log than the one before.
        package var smallSyncs = 100

        package init() {}
    }

    /// What it has done since the start.
    package struct Counts: Sendable {
        package var syncs: Int64 = 0
        package var bytes: Int64 = 0
        /// The segments whose sync has failed.
        package var failedSegments = 0
    }

    private enum Mode {
        case waiting, on
        /// The disk has refused it, or it was closed.
        case off
    }

    private struct State {
        var mode = Mode.waiting
        var random: any RandomNumberGenerator & Sendable
        var hasFiles = false
        /// The segments with entries in the file that is being written.
        var segments: [JournalKey: JournaledSegment] = [:]
        var full = FullJournalFiles()
        var free: [JournalFile] = []
        /// What the start has replayed, until its log is opened, and the segments that cannot be synced.
        var others: [JournalKey: JournaledSegment] = [:]
        /// What the disk has refused at the start, and since.
        var unreplayed: [JournalKey: JournalReplay] = [:]
        /// Whether the start could not read the files, or not make them durable.
        var isUnreadable = false
        /// Whether the next start needs the files, whatever is synced until then.
        var hasFailed = false
        /// Whether the time was not told yet.
        var isStarting = true
        /// Whether there is background work for the queue.
        var isDue = false
        /// Whether somebody needs the descriptors of ``segments`` to be closed.
        var isReleasing = false
        var demand = JournalDemand()
        var counts = Counts()

        /// Whether no entry may be given up.
        var keepsFiles: Bool { hasFailed || !unreplayed.isEmpty }

        var isOn: Bool { mode == .on && !keepsFiles }

        /// Whether the lap should end before the file is full.
        var endsLap: Bool { (demand.isIdle || isReleasing) && !segments.isEmpty }
    }

    /// What belongs to the thread that writes; it waits for the disk with this lock.
    private struct Writer: ~Copyable {
        var file: JournalFile?
        var buffer = ByteBuffer()
        /// The names that have no file yet.
        var names: [String]
        var hasRaisedFormat = false
    }

    let disk: any Disk
    private let limits: Limits
    private let log: Log
    private let state: Lock<State>
    private let writer: Lock<Writer>

    // MARK: Start and stop

    /// Whether a data directory has a journal: its broker runs, or has not stopped in order.
    package static func exists(on disk: any Disk) -> Bool {
        JournalFile.names.contains { (try? disk.open($0, .read)) != nil }
    }

    /// Replays what a crash has left, into the page cache; no log of the disk may be open yet.
    ///
    /// The entries stay until their segments are synced in the background. A log whose entries the disk refuses
    /// cannot be opened, and does not hold up the others. If the disk refuses the journal's files, that is every log
    /// with a key.
    package init(
        recovering disk: any Disk, at path: String = "", limits: Limits,
        random: any RandomNumberGenerator & Sendable, log: Log = Logs.silent
    ) throws(Errno) {
        var limits = limits
        limits.fileBytes = min(limits.fileBytes, disk.largestFile)
        limits.largestEntry = min(limits.largestEntry, limits.fileBytes / 4)
        var state = State(mode: limits.fileBytes >= 4096 ? .waiting : .off, random: random)
        var found = JournalRecovery()
        do throws(Errno) {
            found = try JournalRecovery(
                on: disk, at: path, openSegments: 2 * limits.segments(), log: log)
        } catch {
            guard error != .notSupported, !error.passes else { throw error }
            (state.mode, state.isUnreadable, state.hasFailed) = (.off, true, true)
            log.error(
                "cannot read the journal; the partitions that may need it are offline",
                ["directory": path, "reason": "\(error)"])
        }
        (state.full, state.others, state.unreplayed) = (
            found.full, found.replayed, found.unreplayed
        )
        if !found.full.isEmpty {
            (state.hasFiles, state.isDue) = (true, true)
            if state.mode == .waiting { state.mode = .on }
        }
        writer = Lock(Writer(names: found.freeNames))
        (self.disk, self.limits, self.log) = (disk, limits, log)
        self.state = Lock(state)
    }

    /// The segment that has entries with the key in a log's directory; nil if none needs any.
    ///
    /// - Throws: why the segment lacks bytes of its entries.
    func segment(with key: JournalKey) throws(Errno) -> JournaledSegment? {
        guard !state.withLock({ $0.isUnreadable }) else { throw .inputOutput }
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
            return other ?? state.segments[key] ?? state.full.segment(with: key)
        }
        guard segment?.hasFailed != true else { throw .inputOutput }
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
        state.withLock { ($0.full, $0.free) = (FullJournalFiles(), []) }
        do throws(Errno) {
            if hasFiles {
                for name in JournalFile.names { try disk.remove(name) }
                try disk.syncDirectory("")
            }
            try MetaProperties.note(hasJournal: false, on: disk)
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
    func takes(_ byteCount: Int) -> Bool { byteCount <= limits.largestEntry }

    func makeKey() -> JournalKey { JournalKey(rawValue: state.withLock { $0.random.next() }) }

    /// Has its segments synced and closed soon: a deleted file keeps its room while it is open.
    func releaseSegments() { state.withLock { $0.isReleasing = !$0.segments.isEmpty } }

    package var counts: Counts { state.withLock { $0.counts } }

    // MARK: For the queue

    var isOn: Bool { state.withLock { $0.isOn } }

    /// Tells the time; a journal to which nothing is written has its segments synced.
    func tick(now: Instant) {
        state.withLock { state in
            state.demand.tick(now: now, writes: state.counts.syncs)
            state.isStarting = false
            state.isDue = !state.full.isEmpty || state.endsLap || !state.unreplayed.isEmpty
        }
    }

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
        let mostSegments = limits.segments()
        return writer.withLock { writer in
            var count = 0
            do throws(Errno) {
                while count < growths.count,
                    try makeRoom(for: growths[count], among: mostSegments, &writer)
                {
                    let written = try write(first(growths[count...], upTo: mostSegments), &writer)
                    guard written > 0 else { break }
                    count += written
                }
            } catch {
                pause(because: error, &writer)
            }
            return count
        }
    }

    // MARK: Writing

    /// - Returns: false if no file can take the entry now.
    private func makeRoom(
        for growth: SegmentGrowth, among mostSegments: Int, _ writer: inout Writer
    ) throws(Errno) -> Bool {
        let (isOn, segmentCount) = state.withLock { state in
            (state.isOn, state.segments.count + (state.segments[growth.segment.key] == nil ? 1 : 0))
        }
        guard isOn else { return false }
        let end = (writer.file?.position ?? 0) + JournalEntry.byteCount(for: growth)
        if end > limits.fileBytes || segmentCount > mostSegments { seal(&writer) }
        if writer.file == nil { writer.file = try nextFile(&writer) }
        return writer.file != nil
    }

    /// The first growths, with which the file has entries of at most so many segments.
    private func first(_ growths: ArraySlice<SegmentGrowth>, upTo mostSegments: Int) -> ArraySlice<
        SegmentGrowth
    > {
        state.withLock { state in
            var room = mostSegments - state.segments.count
            guard growths.count > room else { return growths }
            return growths.prefix { growth in
                if state.segments[growth.segment.key] == nil { room -= 1 }
                return room >= 0
            }
        }
    }

    private func nextFile(_ writer: inout Writer) throws(Errno) -> JournalFile? {
        if !writer.hasRaisedFormat {
            try checkSpace()
            try MetaProperties.note(hasJournal: true, on: disk)
            writer.hasRaisedFormat = true
        }
        var file = state.withLock { $0.free.popLast() }
        if file == nil, let name = writer.names.first {
            state.withLock { $0.hasFiles = true }
            file = try JournalFile(creating: name, on: disk)
            writer.names.removeFirst()
        }
        file?.begin(lap: state.withLock { $0.random.next() })
        return file
    }

    /// Writes and syncs as many entries as fit into one write.
    ///
    /// - Returns: how many; none if the first segment cannot be read.
    private func write(
        _ growths: ArraySlice<SegmentGrowth>, _ writer: inout Writer
    ) throws(Errno) -> Int {
        guard var file = writer.file else { return 0 }
        let room = file.prepare(&writer.buffer, limit: limits.fileBytes)
        var count = 0
        for growth in growths {
            guard writer.buffer.count + JournalEntry.byteCount(for: growth) <= room,
                (try? JournalEntry.append(for: growth, lap: file.lap, to: &writer.buffer)) != nil
            else { break }
            count += 1
        }
        guard count > 0 else { return 0 }
        if file.grows(with: writer.buffer.count) { try checkSpace() }
        let start = file.position
        try file.write(&writer.buffer, limit: limits.fileBytes)
        try sync(file)
        let byteCount = file.position - start
        writer.file = file
        let written = growths.prefix(count)
        for growth in written {
            growth.segment.noteEntry(endingAt: growth.range.upperBound, in: growth.file)
        }
        state.withLock { state in
            for growth in written { state.segments[growth.segment.key] = growth.segment }
            state.counts.syncs += 1
            state.counts.bytes += Int64(byteCount)
        }
        return count
    }

    /// After a failed sync the file's pages look clean and may be on no disk, so it is never used again (ST3).
    private func sync(_ file: JournalFile) throws(Errno) {
        do throws(Errno) {
            try file.file.syncWithoutTimeout()
        } catch {
            throw error == .inProgress ? error : .inputOutput
        }
    }

    /// The journal must not take the last room from the logs.
    private func checkSpace() throws(Errno) {
        guard try disk.space().available >= 4 * limits.fileBytes else { throw .noSpace }
    }

    /// Ends the file's lap.
    private func seal(_ writer: inout Writer) {
        guard let file = writer.file.take() else { return }
        state.withLock { state in
            state.full.add(file, with: state.segments)
            (state.segments, state.isDue, state.isReleasing) = ([:], true, false)
        }
    }

    /// After a shortage the journal begins again when the logs need it; after another error it does not.
    private func pause(because error: Errno, _ writer: inout Writer) {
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
        if state.withLock({ $0.endsLap }) { writer.withLock { seal(&$0) } }
        return state.withLock { state in
            guard !state.full.isEmpty else { return nil }
            var work = SyncWork(end: .zero, generation: 0, files: [], of: disk)
            work.journaled = state.full.beginSync()
            return work
        }
    }

    /// Frees a file whose segments are all synced; what is postponed waits for the next ``tick(now:)``.
    package func synced(_ result: SyncResult) {
        guard !result.isPostponed else { return }
        guard let failure = result.failure else { return endSync() }
        let failed = state.withLock { $0.full }.pending.filter(\.hasFailed)
        state.withLock { state in
            state.full.remove(failed)
            state.counts.failedSegments += failed.count
            for segment in failed { state.others[segment.key] = segment }
            (state.mode, state.hasFailed, state.isDue) = (.off, true, true)
        }
        for segment in failed {
            log.error(
                "cannot sync a segment; the journal keeps its records for the next start",
                ["file": segment.path, "reason": "\(failure)"])
        }
    }

    private func endSync() {
        let (emptied, keepsFiles) = state.withLock { state in
            let file = state.full.endSync()
            state.isDue = !state.full.isEmpty
            return (file, state.keepsFiles)
        }
        guard let emptied else { return }
        if !keepsFiles { emptied.eraseHeader() }
        state.withLock { $0.free.append(emptied) }
    }
}
