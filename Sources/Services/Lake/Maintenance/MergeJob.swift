import Configuration
import LakeColumns
import Iceberg
import Parquet
import Syscalls

/// Copies the rows of small files into larger ones, without the deleted rows, and commits that as one change.
///
/// Each step copies at most one row group. They follow each other, so only one thread uses the job at a time.
final class MergeJob: @unchecked Sendable {
    /// A merge in the table, or in the draft's history with this index.
    typealias Piece = (merge: FileMerge, history: Int?)

    private var draft: TableDraft
    private let lake: Lake
    private let mustYield: @Sendable () -> Bool
    private let done: Upkeep.Done
    private var merges: ArraySlice<Piece>
    /// The file that the first merge writes, and where its next rows are.
    private var output: (destination: NewFiles, file: FileWriter)?
    private var input: LiveRows?
    private var nextFile: Int = 0
    /// How many rows it has of the input's present row group.
    private var copied: Int = 0
    private var change = TableChange()
    /// It does not yield before that time, which counts from its first merge.
    private var shareEnd: Instant?

    /// More merges, and those behind so many bytes, wait for the next commit.
    private static let mostMerges = 256
    private static let mostBytes: Int64 = 256 << 20
    private static let shareMs: Int64 = 300

    /// Does at least a quarter of the merges, and more until it must yield.
    ///
    /// So merging keeps up with commits that follow each other without a pause.
    static func begin(
        _ merges: [Piece], of draft: TableDraft, in lake: Lake,
        until mustYield: @escaping @Sendable () -> Bool, _ done: @escaping Upkeep.Done
    ) {
        let job = MergeJob(merges, of: draft, in: lake, until: mustYield, done)
        lake.jobs.take { job.step() }
    }

    private init(
        _ merges: [Piece], of draft: TableDraft, in lake: Lake,
        until mustYield: @escaping @Sendable () -> Bool, _ done: @escaping Upkeep.Done
    ) {
        (self.draft, self.lake, self.mustYield, self.done) = (draft, lake, mustYield, done)
        self.merges = merges.prefix(Self.mostMerges)
    }

    private func step() {
        guard let merge = merges.first else {
            lake.jobs.end()
            return draft.commit(change, done)
        }
        do throws(LakeFault) {
            if try copyRows(of: merge) { try finish(merge) }
            lake.work.run { [self] in step() }
        } catch {
            lake.jobs.end()
            draft.discard(change.added)
            done(false, error)
        }
    }

    /// Returns true when no rows are left.
    private func copyRows(of piece: Piece) throws(LakeFault) -> Bool {
        guard nextFile < piece.merge.files.count else { return true }
        let ((destination, file), source) = (try open(piece), piece.merge.files[nextFile])
        let deletes = piece.merge.deletes.first { $0.target == draft.metadata.url(of: source.name) }
        let folder = draft.folder.folder(of: history(of: piece))
        var input =
            if let input { input } else { try LiveRows(source, without: deletes, in: folder) }
        output = (destination, file)
        if !input.isAtEnd {
            // A null takes two bytes, and the table may have many more columns than the file.
            let leastRowBytes: Int = 2 * file.rows.leaves.count
            let left: ArraySlice<Int> = input.numbers[copied...]
            let chosen: [Int] = Array(left.prefix(1 + lake.rowBytes / leastRowBytes))
            let byteCount: Int = max(input.byteCount, leastRowBytes * chosen.count)
            if file.rows.byteCount + byteCount > lake.rowBytes {
                try file.endRowGroup(keepingMemory: true)
            }
            // The new rows, their stored chunk, and a page of that.
            destination.memory.byteCount += 3 * byteCount
            try input.copy(chosen, into: &file.rows)
            destination.memory.byteCount = file.rows.memoryByteCount
            copied = chosen.count < left.count ? copied + chosen.count : 0
            if copied == 0 { input.advance() }
        }
        (nextFile, self.input) = input.isAtEnd ? (nextFile + 1, nil) : (nextFile, input)
        return false
    }

    private func history(of piece: Piece) -> TableHistory? {
        piece.history.map { draft.histories[$0].history }
    }

    private func fields(of piece: Piece) -> [Field] {
        history(of: piece)?.fields(for: draft.columns.fields) ?? draft.columns.fields
    }

    private func open(_ piece: Piece) throws(LakeFault) -> (destination: NewFiles, file: FileWriter)
    {
        if let output { return output }
        let destination = try NewFiles(
            at: draft.dataLocation, instant: draft.instant, in: lake)
        return (destination, destination.newFile(fields(of: piece)))
    }

    private func finish(_ piece: Piece) throws(LakeFault) {
        let ((destination, file), merge) = (try open(piece), piece.merge)
        let (name, summary) = try destination.upload(
            file, into: history(of: piece)?.subfolder ?? "")
        change.added.append(merge.result(named: name, summary: summary))
        if let index = piece.history {
            draft.histories[index].change.removed += merge.files
        } else {
            change.removed += merge.files
            change.removedDeletes += merge.deletes
        }
        (output, nextFile) = (nil, 0)
        let isEnough = change.added.reduce(0) { $0 + $1.byteCount } >= Self.mostBytes
        let end = shareEnd ?? lake.work.next(Self.shareMs).upperBound
        (shareEnd, merges) = (end, merges.dropFirst())
        let mayYield = lake.work.now >= end && 3 * change.added.count >= merges.count
        if isEnough || mayYield && (mustYield() || lake.jobs.isWanted) { merges = [] }
    }
}
