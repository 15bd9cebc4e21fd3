import Iceberg

/// The position of a commit in the log of Delta, Hudi or Paimon.
///
/// All three formats keep a sequence of commits, which must not grow for ever. Every 100th entry is a
/// checkpoint: it describes the whole table, so the entries before it can be deleted. A format that is
/// new, or was turned off for a while, starts with a *fresh* entry that lists all files.
struct LogEntry: Equatable {
    let version: Int
    /// Whether the format is new, or has missed commits, so that the entry adds all files.
    let isFresh: Bool
    let isCheckpoint: Bool
    let hasNewColumns: Bool
    /// The versions to delete, the first of which is a checkpoint.
    let trimmed: Range<Int>
    /// The checkpoints before this entry.
    fileprivate let checkpoints: [Int]

    /// The distance between checkpoints, which bounds the entries that a reader must replay.
    static let checkpointInterval: Int = 100
    /// A log keeps at least so many entries, unless a purge deletes them.
    private static let keptCount: Int = 1_000

    /// The next entry of a log that begins at `first`; nil if the commit changes nothing that the log has.
    ///
    /// The state holds the last version, its highest field id, and the versions of the checkpoints.
    static func next(for commit: FormatCommit, first: Int, state: inout String?) throws(TableError)
        -> LogEntry?
    {
        let change = commit.change
        let fieldId = commit.table.highestLeafId
        guard let text = state else {
            state = "\(first) \(fieldId) \(first)"
            return LogEntry(version: first, freshAfter: first..<first, [])
        }
        let numbers: [Int] = text.split(separator: " ").map { Int($0) ?? -1 }
        let checkpoints = Array(numbers.dropFirst(2))
        guard let oldest = checkpoints.first, let newest = checkpoints.last, oldest >= 0,
            checkpoints == checkpoints.sorted(), newest <= numbers[0], numbers[0] < 1 << 56,
            numbers[0] - oldest <= keptCount + checkpointInterval
        else { throw .unreadable("the state of a table format is damaged: \(text)") }
        let version = numbers[0] + 1
        guard commit.hasSeenAll else {
            // One version is skipped, so that a reader that follows the log cannot add the full list of files to the files that it
            // already knows.
            state = "\(version + 1) \(fieldId) \(version + 1)"
            return LogEntry(version: version + 1, freshAfter: oldest..<version, checkpoints)
        }
        let hasFiles: Bool = !change.added.isEmpty || !change.removed.isEmpty
        guard hasFiles || change.offsets != nil || change.purge != nil || fieldId != numbers[1]
        else { return nil }
        let isCheckpoint: Bool = version - newest >= checkpointInterval || change.purge == .seal
        var kept: [Int] = isCheckpoint ? checkpoints + [version] : checkpoints
        while kept.count > 1, kept[0] <= commit.purgedVersion || version - kept[1] >= keptCount {
            kept.removeFirst()
        }
        state = ([version, fieldId] + kept).map { String($0) }.joined(separator: " ")
        return LogEntry(
            version: version, isFresh: false, isCheckpoint: isCheckpoint,
            hasNewColumns: fieldId != numbers[1], trimmed: oldest..<kept[0],
            checkpoints: checkpoints)
    }
}

extension LogEntry {
    private init(version: Int, freshAfter trimmed: Range<Int>, _ checkpoints: [Int]) {
        self.init(
            version: version, isFresh: true, isCheckpoint: true, hasNewColumns: true,
            trimmed: trimmed, checkpoints: checkpoints)
    }

    /// Whether a version among ``trimmed`` is a checkpoint.
    func trims(checkpoint version: Int) -> Bool { checkpoints.contains(version) }

    /// Gives `body` each file that the entry adds.
    func forEachAdded(in commit: FormatCommit, _ body: (DataFile) -> Void) throws(TableError) {
        guard isFresh else { return commit.change.added.forEach(body) }
        try commit.folder.forEachFile(of: commit.table, body)
    }

    /// The files that the entry removes.
    func removed(in commit: FormatCommit) -> [DataFile] { isFresh ? [] : commit.change.removed }

    /// Whether the entry merges files, and so leaves the rows as they are.
    func isMerge(_ commit: FormatCommit) -> Bool { !isFresh && commit.change.operation == .replace }
}
