import ClusterMetadata
import Configuration
import Iceberg
import LakeColumns
import Parquet
import ServiceToolkit
import Syscalls

/// Copies the rows of small files into larger ones, without the deleted rows and with the missing defaults, and commits that as one change.
///
/// Retention, deletions and erasures use it to write files again without some rows. Each step copies at most one row group, so other tables get the threads in between.
final class MergeJob {
    /// A merge in the table, or in the draft's history with this index.
    typealias Piece = (merge: FileMerge, history: Int?)

    /// What to leave out of a row group: whole rows, and by row the ids of fields that become null.
    typealias Choice = (rows: Set<Int>, fields: [Int: [Int]])
    /// How to choose that, and where the table or the history counts the rows.
    typealias Omission = (
        count: TableMetadata.Count, choose: (LiveRows, _ history: Int?) throws(LakeError) -> Choice
    )

    private typealias Output = (destination: NewFiles, file: FileWriter, defaults: DefaultFiller)

    /// How many of the merges it has done.
    private(set) var finishedCount: Int = 0
    private let omission: Omission?
    private var draft: TableDraft
    /// The columns in which it reads the files; for a ``ColumnJoin`` they include the former ones.
    private var stored: TableColumns
    /// Nil unless it carries out a join.
    private var formerLeaves: [Int: [Int]]?
    private let lake: Lake
    private let mustYield: () -> Bool
    /// The file that the present merge writes.
    private var output: Output?
    /// The file that it reads, with that file's index in the merge.
    private var input: LiveRows?
    private var tableRows: TableRows?
    private var nextFile: Int = 0
    /// How many rows of the input's present row group are copied.
    private var copied: Int = 0
    private var omittedFields: [Int: [Int]] = [:]
    private var keyVersions: KeyVersions?
    private var columnFillers: [ColumnFiller] = []
    private var hasRows: Bool = false
    private(set) var change = TableChange()

    /// These bound one commit, and thus the work that a failure wastes; further merges wait for the next one.
    private static let maxMerges = 256
    private static let maxBytes: Int64 = 256 << 20
    /// The job goes on for at least this long after its first merge, so that small merges share a commit.
    static let minRunMs: Int64 = 300

    init(
        of draft: TableDraft, in lake: Lake, omitting omission: Omission? = nil,
        until mustYield: @escaping () -> Bool
    ) {
        self.omission = omission
        self.draft = draft
        stored = draft.columns
        self.lake = lake
        self.mustYield = mustYield
    }

    /// Does at least a quarter of the merges, and more until it must yield.
    ///
    /// So merging keeps up with commits that follow each other without a pause.
    func run(_ merges: [Piece]) async throws -> TableDraft.Outcome {
        do {
            try await lake.jobs.withPermit { try await write(merges.prefix(Self.maxMerges)) }
        } catch let error as LakeError {
            draft.discard(change.added)
            throw error
        }
        return try await draft.commit(change)
    }

    /// Rewrites all files for the columns of a ``ColumnJoin``, however long that takes.
    func join() async throws -> TableDraft.Outcome {
        let files: [Piece]
        do throws(TableError) { files = try draft.rewrites { _, _ in true } } catch {
            throw LakeError(error)
        }
        stored = draft.columns.withFormer
        formerLeaves = draft.columns.formerLeaves
        _ = try await rewrite(files)
        // The copies have all defaults, and the property may name a former column.
        for member in draft.members { draft[member].properties[MissingDefaults.propertyName] = nil }
        return try await draft.commit(change)
    }

    /// Does all merges, however long that takes, and returns the draft to which the caller commits ``change``.
    func rewrite(_ merges: [Piece]) async throws -> TableDraft {
        do {
            while finishedCount < merges.count {
                try await lake.jobs.withPermit { try await write(merges[finishedCount...]) }
            }
        } catch let error as LakeError {
            draft.discard(change.added)
            throw error
        }
        return draft
    }

    private func write(_ merges: ArraySlice<Piece>) async throws {
        var left = merges
        var minEnd: Instant?
        let firstFile: Int = change.added.count
        let schemas = TableSchemas(of: draft.led.topic.id, for: stored, in: lake)
        while let piece = left.popFirst() {
            if keyVersions == nil {
                keyVersions = try await schemas.keyVersions(for: draft[piece.history])
            }
            columnFillers = try await schemas.columnFillers(for: draft[piece.history])
            if formerLeaves != nil,
                (try? MissingDefaults(of: draft[piece.history]))?.jsonSchemaIDs.count
                    != columnFillers.count
            {
                throw LakeError.transient("the schema of its plain JSON is changing")
            }
            while try !copyRows(of: piece) { try await lake.runner.yield() }
            try finish(piece)
            let end = minEnd ?? lake.runner.next(Self.minRunMs).upperBound
            minEnd = end
            let isEnough =
                change.added[firstFile...].reduce(0) { $0 + $1.byteCount } >= Self.maxBytes
            let mayYield =
                lake.now >= end && (formerLeaves != nil || 3 * finishedCount >= left.count)
            if isEnough || mayYield && (mustYield() || lake.jobs.hasWaiters) { left = [] }
            try await lake.runner.yield()
        }
    }

    /// Copies some rows of a merge, and returns true when none are left.
    private func copyRows(of piece: Piece) throws(LakeError) -> Bool {
        guard nextFile < piece.merge.files.count else { return true }
        let (destination, file, defaults) = try open(piece)
        let source = piece.merge.files[nextFile]
        var input = if let input { input } else { try open(source, of: piece) }
        output = (destination, file, defaults)
        if !input.isAtEnd {
            if copied == 0 { try omitRows(of: &input, in: piece.history) }
            let numbers: [Int] = input.numbers
            hasRows = hasRows || !numbers.isEmpty
            let growth: Int = defaults.growth(ofRow: input.byteCount / max(1, numbers.count))
            // A null takes two bytes, and the table may have many more columns than the file.
            let minRowBytes: Int = 2 * file.rows.leaves.count + growth
            let left: ArraySlice<Int> = numbers[copied...]
            let chosen: [Int] = Array(left.prefix(1 + lake.rowBytes / minRowBytes))
            let byteCount: Int = max(input.byteCount, minRowBytes * chosen.count)
            if file.rows.byteCount + byteCount > lake.rowBytes {
                try file.endRowGroup(keepingMemory: true)
            }
            // Three copies are in memory at once: the new rows, their stored chunk, and a page of that chunk.
            destination.memory.byteCount += 3 * byteCount
            try copy(chosen, of: input, in: piece, to: file, defaults)
            destination.memory.byteCount = file.rows.memoryByteCount
            copied = chosen.count < left.count ? copied + chosen.count : 0
            if copied == 0 { input.advance() }
        }
        if input.isAtEnd { nextFile += 1 }
        self.input = input.isAtEnd ? nil : input
        return false
    }

    private func copy(
        _ chosen: [Int], of input: LiveRows, in piece: Piece, to file: FileWriter,
        _ defaults: DefaultFiller
    ) throws(LakeError) {
        guard !omittedFields.isEmpty || !columnFillers.isEmpty || formerLeaves != nil else {
            try input.copy(chosen, into: &file.rows)
            return defaults.fill(&file.rows)
        }
        let fields: [Field] = fields(of: piece, stored)
        let held = HeldRows(fields: fields)
        try input.copy(chosen, into: &held.rows)
        for filler in columnFillers { filler.fill(&held.rows, of: fields) }
        guard let formerLeaves else {
            for (number, row) in chosen.enumerated() {
                file.rows.append((held, number), without: omittedFields[row] ?? [])
            }
            return defaults.fill(&file.rows)
        }
        defaults.fill(&held.rows)
        var leaves: [Int: [Int]] = [:]
        for copy in FieldNumbering.all(in: draft[piece.history]) {
            for (id, others) in formerLeaves { leaves[copy.id(id)] = others.map(copy.id) }
        }
        do throws(JoinError) { try file.rows.append(held.rows, joining: leaves) } catch {
            throw .inexact(error.column)
        }
    }

    private func open(_ source: DataFile, of piece: Piece) throws(LakeError) -> LiveRows {
        let all =
            if let tableRows { tableRows } else {
                try TableRows(of: draft.metadata, in: draft.folder)
            }
        tableRows = all
        let rows: LiveRows = try draft.open(source, of: piece, in: all)
        if piece.merge.deletes.isEmpty { change.droppedRows += Int64(rows.deleted.count) }
        return rows
    }

    /// Marks the rows of the present group as deleted that the job leaves out.
    private func omitRows(of input: inout LiveRows, in member: Int?) throws(LakeError) {
        guard let omission else { return }
        let choice: Choice = try omission.choose(input, member)
        let rows: Set<Int> = choice.rows.intersection(input.numbers)
        omittedFields = choice.fields
        guard !rows.isEmpty || input.numbers.contains(where: { choice.fields[$0] != nil }) else {
            return
        }
        for row in rows.sorted() { input.delete(row) }
        draft[member][omission.count] &+= Int64(rows.count)
        if let member {
            draft.histories[member].change.replacesRows = true
        } else {
            change.replacesRows = true
        }
    }

    private func history(of piece: Piece) -> TableHistory? {
        piece.history.map { draft.histories[$0].history }
    }

    private func fields(of piece: Piece, _ columns: TableColumns) -> [Field] {
        history(of: piece)?.fields(for: columns.fields) ?? columns.fields
    }

    private func open(_ piece: Piece) throws(LakeError) -> Output {
        if let output { return output }
        let destination = try NewFiles(
            at: draft.dataLocation, instant: draft.instant, in: lake)
        let defaults = try DefaultFiller(
            of: draft[piece.history], fields: stored.fields, keys: keyVersions)
        return (destination, destination.newFile(fields(of: piece, draft.columns)), defaults)
    }

    private func upload(_ piece: Piece) throws(LakeError) {
        let (destination, file, _) = try open(piece)
        let (name, summary) = try destination.upload(
            file, into: history(of: piece)?.subfolder ?? "")
        var result = piece.merge.result(named: name, summary: summary)
        do throws(TableError) {
            try draft[piece.history].correctPartition(of: &result)
        } catch {
            throw LakeError(error)
        }
        change.added.append(result)
    }

    private func finish(_ piece: Piece) throws(LakeError) {
        let merge = piece.merge
        if hasRows { try upload(piece) }
        if let index = piece.history {
            draft.histories[index].change.removed += merge.files
        } else {
            change.removed += merge.files
            change.removedDeletes += merge.deletes
        }
        output = nil
        nextFile = 0
        hasRows = false
        finishedCount += 1
    }
}
