import KafkaProtocol
import Syscalls

/// A segment whose newest bytes may be durable only in the journal.
///
/// Its log and the journal both sync it. Linux reports a lost page to one sync only, so they take turns and
/// share the failure (ST3). For the same reason the file stays open until then, or has ``UnwatchedBytes``.
final class JournaledSegment: Sendable {
    let key: JournalKey
    /// The directory of the log.
    let directory: String
    let baseOffset: Offset
    private let disk: any Disk
    private let state = Monitor(State())

    private struct State {
        /// The open file, as long as it has bytes that only the journal makes durable.
        var file: (any DiskFile)?
        /// Counts the entries that rely on that descriptor.
        var watchedEntries: Int = 0
        /// Other descriptors of the file, whose tails the disk has refused.
        var unflushed: [any DiskFile] = []
        /// The bytes for which the journal had no descriptor to spare.
        var unwatched: [UnwatchedBytes] = []
        /// The lap of its last entry, and whether it may keep the file open in that lap.
        var lap: (number: UInt64?, keepsFile: Bool) = (nil, false)
        /// Where the bytes of its last entry end.
        var size = 0
        /// Where its bytes ended when their last write-back was due; nil before the first entry.
        var writtenBack: Int?
        var isSyncing = false
        /// Whether a sync that has timed out may still run; only a sync with a timeout waits for its result.
        var hasTimedOut = false
        var failure: Errno?

        /// Writes the tail of a descriptor that the sync will not use.
        mutating func letGo(of file: any DiskFile) {
            if (try? file.flush()) == nil { unflushed.append(file) }
        }

        mutating func noteUnwatched(_ bytes: RawSpan, at position: Int) {
            let last: Range<Int> = unwatched.last?.range ?? -1 ..< -1
            if isSyncing || last.upperBound != position || last.count >= UnwatchedBytes.maxCount {
                unwatched.append(UnwatchedBytes(at: position))
            }
            unwatched[unwatched.count - 1].append(bytes)
        }
    }

    init(key: JournalKey, directory: String, baseOffset: Offset, on disk: any Disk) {
        self.key = key
        self.directory = directory
        self.baseOffset = baseOffset
        self.disk = disk
    }

    var path: String { "\(directory)/\(SegmentName.name(of: baseOffset, .log))" }

    var keyPath: String { "\(directory)/\(key.fileName)" }

    /// So many bytes of it are durable, in the file or in the journal.
    var size: Int { state.withLock { $0.size } }

    /// The segment's file, if it is kept open for bytes that are durable only in the journal.
    var unsyncedFile: (any DiskFile)? { state.withLock { $0.file } }

    var isSynced: Bool {
        state.withLock { $0.file == nil && $0.unwatched.isEmpty && $0.failure == nil }
    }

    /// Whether a sync has failed: then its entries must stay until the next start has replayed them.
    var hasFailed: Bool { state.withLock { $0.failure != nil } }

    /// Opens the file; nil if it or the key is gone, so that the entries are void.
    func open(_ mode: OpenMode = .write) throws(Errno) -> (any DiskFile)? {
        do throws(Errno) {
            let file: any DiskFile = try disk.open(path, mode)
            // Keys are never used again, so in this order the file cannot be a later log's.
            _ = try disk.open(keyPath, .read)
            return file
        } catch .noSuchFile, .notDirectory {
            return nil
        }
    }

    /// Notes a durable entry whose bytes `file` has at `position`; `keepsFile` counts for the first one of a lap.
    ///
    /// - Returns: whether it is that first one.
    @discardableResult
    func noteEntry(
        _ bytes: RawSpan, at position: Int, in file: any DiskFile, lap: UInt64, keepsFile: Bool
    ) -> Bool {
        state.withLock { state in
            let isFirst: Bool = state.lap.number != lap
            if isFirst { state.lap = (lap, keepsFile) }
            state.size = max(state.size, position + bytes.byteCount)
            if state.lap.keepsFile {
                state.watchedEntries += 1
                // An older descriptor learns of all errors that the newer one would.
                if state.file == nil { state.file = file }
                if state.file === file { return isFirst }
            } else {
                state.noteUnwatched(bytes, at: position)
            }
            state.letGo(of: file)
            return isFirst
        }
    }

    /// Whether `range` completes so many new bytes since the last call that returned true.
    func takeWriteBack(after range: Range<Int>, minBytes: Int) -> Bool {
        state.withLock { state in
            let start: Int = state.writtenBack ?? range.lowerBound
            let isDue: Bool = range.upperBound - start >= minBytes
            state.writtenBack = isDue ? range.upperBound : start
            return isDue
        }
    }

    /// Lets the kernel write what the next sync will wait for; an error is reported again by that sync.
    func startWriteBack() {
        _ = try? inTurn(withTimeout: false) { before throws(Errno) in try watch(before) }
        try? unsyncedFile?.startWriteBack()
    }

    /// Syncs the file, so that its current journal entries are no longer needed.
    ///
    /// - Returns: the file, unless there was nothing to sync.
    @discardableResult
    func sync(withTimeout: Bool) throws(Errno) -> (any DiskFile)? {
        try inTurn(withTimeout: withTimeout) { before throws(Errno) in
            guard let file = try watch(before) else { return nil }
            try withTimeout || before.hasTimedOut ? file.sync() : file.syncWithoutTimeout()
            state.withLock { state in
                state.hasTimedOut = false
                if state.watchedEntries == before.watchedEntries { state.file = nil }
            }
            return file
        }
    }

    /// Keeps the file open, and writes all that its sync must cover; returns nil if there is nothing to sync.
    private func watch(_ before: State) throws(Errno) -> (any DiskFile)? {
        for file in before.unflushed {
            do throws(Errno) { try file.flush() } catch { throw error.beforeSync }
            state.withLock { _ = $0.unflushed.removeFirst() }
        }
        guard !before.unwatched.isEmpty else { return before.file }
        let file: (any DiskFile)? = try before.file == nil ? open() : before.file
        if let file {
            for bytes in before.unwatched {
                do throws(Errno) { try bytes.writeAgain(in: file) } catch { throw error.beforeSync }
            }
        } else {
            // A power loss must not bring the file back without these bytes.
            do throws(Errno) { try disk.syncDirectory(directory) } catch .noSuchFile {}
            try disk.syncDirectory("")
        }
        return state.withLock { state in
            // A descriptor that an entry has brought meanwhile may be too young for these writes.
            if state.file !== file, let newer = state.file { state.letGo(of: newer) }
            state.unwatched.removeFirst(before.unwatched.count)
            state.file = file ?? state.file
            return file
        }
    }

    /// Runs `body` while nobody else syncs the segment, and keeps its error unless that passes.
    private func inTurn(withTimeout: Bool, _ body: (State) throws(Errno) -> (any DiskFile)?)
        throws(Errno) -> (any DiskFile)?
    {
        let before: State = try acquireSync(withTimeout: withTimeout)
        defer {
            state.withLock { $0.isSyncing = false }
            state.wakeAll()
        }
        do throws(Errno) {
            if let failure = before.failure { throw failure }
            return try body(before)
        } catch {
            state.withLock { state in
                if error == .inProgress { state.hasTimedOut = true }
                guard error != .inProgress, !error.isWantOfDescriptors else { return }
                state.failure = error
                state.file = nil
            }
            throw error
        }
    }

    private func acquireSync(withTimeout: Bool) throws(Errno) -> State {
        while true {
            let turn = state.wait(milliseconds: PendingCalls.maxCallMs) { state -> State? in
                guard !state.isSyncing else { return nil }
                state.isSyncing = true
                return state
            }
            if let turn { return turn }
            if withTimeout { throw .inProgress }
        }
    }
}

/// The bytes that a segment has got since its last sync.
struct SegmentGrowth: Sendable {
    let segment: JournaledSegment
    let file: any DiskFile
    let range: Range<Int>
}
