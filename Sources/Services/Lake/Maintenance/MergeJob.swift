import LakeColumns
import Iceberg
import Parquet
import Syscalls

/// Copies the rows of small files into larger ones, and commits that as one change.
///
/// Each step copies one row group. They follow each other, so only one thread uses the job at a time.
final class MergeJob: @unchecked Sendable {
    private let draft: TableDraft
    private let lake: Lake
    private let mustYield: @Sendable () -> Bool
    private let done: Upkeep.Done
    private var merges: ArraySlice<FileMerge>
    /// The file that the first merge writes, and where its next rows are.
    private var output: (destination: NewFiles, file: FileWriter)?
    private var input: StoredFile?
    private var next = (file: 0, rowGroup: 0)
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
        _ merges: [FileMerge], of draft: TableDraft, in lake: Lake,
        until mustYield: @escaping @Sendable () -> Bool, _ done: @escaping Upkeep.Done
    ) {
        let job = MergeJob(merges, of: draft, in: lake, until: mustYield, done)
        lake.jobs.take { job.step() }
    }

    private init(
        _ merges: [FileMerge], of draft: TableDraft, in lake: Lake,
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
    private func copyRows(of merge: FileMerge) throws(LakeFault) -> Bool {
        guard next.file < merge.files.count else { return true }
        let (destination, file) = try open()
        let input =
            if let input { input } else { try StoredFile(merge.files[next.file], in: draft.folder) }
        (output, self.input) = ((destination, file), input)
        if next.rowGroup < input.rowGroups.count {
            if file.rows.byteCount + input.rowGroups[next.rowGroup].byteCount > lake.rowBytes {
                try file.endRowGroup(keepingMemory: true)
            }
            // The new rows, their stored chunk, and a page of that.
            destination.memory.byteCount +=
                3 * input.rowGroups[next.rowGroup].byteCount
            try input.read(rowGroup: next.rowGroup, into: &file.rows)
            destination.memory.byteCount = file.rows.memoryByteCount
            next.rowGroup += 1
        }
        if next.rowGroup == input.rowGroups.count { (next, self.input) = ((next.file + 1, 0), nil) }
        return false
    }

    private func open() throws(LakeFault) -> (destination: NewFiles, file: FileWriter) {
        if let output { return output }
        let destination = try NewFiles(
            at: draft.dataLocation, instant: draft.instant, in: lake)
        return (destination, destination.newFile(draft.columns.fields))
    }

    private func finish(_ merge: FileMerge) throws(LakeFault) {
        let (destination, file) = try open()
        let (name, summary) = try destination.upload(file)
        change.added.append(merge.result(named: name, summary: summary))
        change.removed += merge.files
        (output, next) = (nil, (0, 0))
        let isEnough = change.added.reduce(0) { $0 + $1.byteCount } >= Self.mostBytes
        let end = shareEnd ?? lake.work.next(Self.shareMs).upperBound
        (shareEnd, merges) = (end, merges.dropFirst())
        let mayYield = lake.work.now >= end && 3 * change.added.count >= merges.count
        if isEnough || mayYield && (mustYield() || lake.jobs.isWanted) { merges = [] }
    }
}
