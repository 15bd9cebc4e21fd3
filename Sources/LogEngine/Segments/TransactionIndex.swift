import Syscalls

/// The `.txnindex` of a closed segment: the transactions whose markers it holds, and which were
/// aborted.
///
/// A segment without such a marker has no such file, and most have none.
final class TransactionIndex: Sendable {
    let file: SegmentFile
    private let state: Lock<State>

    private struct State {
        var mayHaveRows: Bool
        /// How many rows there must be, where that is known.
        var count: Int?
        /// Nil until they are read.
        var rows: StoredIndex<AbortedTransaction>?
        /// Whether the rows are known to match the batches.
        var isVerified = false
        /// Whether `rows` are provisional and may differ from the file, until they are rebuilt from the batches.
        var hasOtherRows = false
    }

    /// The index in a file, where there may be one.
    init(_ file: SegmentFile, mayHaveRows: Bool) {
        self.file = file
        state = Lock(State(mayHaveRows: mayHaveRows))
    }

    /// The index of a segment that is closed now, whose rows are all in the file.
    init(_ file: SegmentFile, of rows: GrowingList<AbortedTransaction>, isVerified: Bool) {
        self.file = file
        state = Lock(State(mayHaveRows: !rows.isEmpty, count: rows.count, isVerified: isVerified))
    }

    var mayHaveRows: Bool { state.withLock { $0.mayHaveRows } }

    var isVerified: Bool { state.withLock { $0.isVerified } }

    /// Records that the rows were verified against the batches.
    func markVerified() {
        state.withLock { $0.isVerified = true }
    }

    /// The rows, read and checked at the first call; nil where they are bad.
    func load(of segment: ClosedSegment) throws(Errno) -> StoredIndex<AbortedTransaction>? {
        let known = state.withLock { $0 }
        if !known.mayHaveRows { return StoredIndex([]) }
        if let rows = known.rows { return rows }
        let bounds = segment.baseOffset..<segment.endOffset
        do throws(Errno) {
            let stored = try StoredIndex<AbortedTransaction>(reading: file) {
                $0.isPossible && bounds.contains($0.lastOffset)
            }
            guard let stored, stored.count > 0, known.count.map({ $0 == stored.count }) ?? true
            else { return nil }
            state.withLock { $0.rows = stored }
            return stored
        } catch .noSuchFile {
            return nil
        }
    }

    /// Whether the rows are those of ``hold(_:)``.
    var hasOtherRows: Bool { state.withLock { $0.hasOtherRows } }

    /// Keeps the plausible rows of the file in memory, until recovery has rebuilt the rest from the batches.
    func hold(_ rows: [AbortedTransaction]) {
        state.withLock {
            $0 = State(mayHaveRows: true, rows: StoredIndex(rows), hasOtherRows: true)
        }
    }

    /// Keeps trusted rows in memory, because the file is damaged or its path is about to be reused.
    func keep(_ rows: [AbortedTransaction]) {
        state.withLock {
            $0 = State(mayHaveRows: !rows.isEmpty, rows: StoredIndex(rows), isVerified: true)
        }
    }

    /// Records that the rebuilt rows were written to the file.
    func noteStored(count: Int) {
        state.withLock { $0 = State(mayHaveRows: count > 0, count: count, isVerified: true) }
    }
}

extension [AbortedTransaction] {
    /// Durably replaces the file with these rows; without rows it removes the file, and does not sync the directory.
    func replace(_ path: String, on disk: any Disk) throws(Errno) {
        guard !isEmpty else { return try disk.remove(path) }
        var bytes: [UInt8] = []
        for row in self { row.append(to: &bytes) }
        var files = Replacements(on: disk)
        try files.add(path, bytes)
        try files.place()
    }
}
