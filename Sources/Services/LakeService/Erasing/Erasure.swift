import Bytes
import ClusterMetadata
import Configuration
import Fields
import Iceberg
import KafkaMessages
import KafkaProtocol
import LakeColumns
import ServiceToolkit
import Syscalls

/// One `strom lake delete`: it searches all files, writes those with matching rows again, and ends with the seal of a `Purge`.
///
/// It is a job of the table's maintenance, so commits of rows go on between its pieces, but no merge moves a row. No
/// file changes before all are searched, because only then a misspelt field shows. The condition is personal data, so
/// it stays in memory: after a crash the client asks again, and a new erasure finds what is left.
struct Erasure: Sendable {
    /// What was found in a file, or in the table or a history.
    typealias Report = AskLakeResponse.Deletions

    let request: AskLakeRequest.Deletion
    /// By their names: the files that were listed, those that are not searched yet, and those with matching rows.
    private var known: Set<String> = []
    private var unsearched: Set<String> = []
    private var hits: [String: Report] = [:]
    /// The table comes first, and then its histories.
    private var reports: [Report] = []
    private var unknownFields: Set<String>?
    private var epoch: LeaderEpoch?
    /// The joined columns at the last listing; a join replaces all files.
    private var joinedIDs: [Int] = []
    /// Whether the table has no more rows that an update could copy into a history.
    private var isTableClean: Bool = false

    /// A longer grace would overflow a time.
    private static let maxGraceMs: Int64 = 1 << 45

    init(_ request: AskLakeRequest.Deletion) { self.request = request }

    /// Makes at most one commit, and returns the reports when all is done.
    mutating func proceed(
        with draft: TableDraft, in lake: Lake, until mustYield: @escaping () -> Bool
    ) async throws -> [Report]? {
        let matcher = try await RowMatcher(request, for: draft, in: lake)
        let files: [MergeJob.Piece] = try list(draft)
        let rows = try TableRows(of: draft.metadata, in: draft.folder)
        let minEnd = lake.runner.next(MergeJob.minRunMs).upperBound
        for file in files where unsearched.contains(Self.name(of: file)) {
            try await lake.jobs.withPermit {
                try await search(file, in: rows, of: draft, matcher, lake)
            }
            if lake.now >= minEnd, mustYield() { break }
        }
        unknownFields = matcher.unknownFields.intersection(unknownFields ?? matcher.unknownFields)
        guard unsearched.isEmpty else { return nil }
        if let field = unknownFields?.min() {
            throw LakeError(.invalidRequest, "no column and no row has the field \(field)")
        }
        let found = files.filter { hits[Self.name(of: $0)] != nil }
        if request.isDryRun {
            count(found)
        } else if !found.isEmpty {
            func matching(_ input: LiveRows, _ member: Int?) throws(LakeError) -> MergeJob.Choice {
                try matcher.matches(in: input, of: member).choice
            }
            let job = MergeJob(
                of: draft, in: lake, omitting: (.erasedRows, matching), until: mustYield)
            if let fault = try await job.run(found).fault { throw fault }
            known.formUnion(
                job.change.added.compactMap { $0.name.split(separator: "/").last.map(String.init) })
            count(Array(found.prefix(job.finishedCount)))
            return nil
        } else {
            guard isTableClean else { return nil }
            try await seal(draft, in: lake)
        }
        if let keeper = draft.metadata.keeperOfSnapshots { reports[0].problems.append(keeper) }
        return reports
    }

    private static func name(of file: MergeJob.Piece) -> String { file.merge.files[0].name }

    /// Returns all files, and notes the new ones that may have rows from before the erasure.
    private mutating func list(_ draft: TableDraft) throws -> [MergeJob.Piece] {
        guard epoch ?? draft.led.epoch == draft.led.epoch else {
            throw LakeError.transient("the table has had another committer")
        }
        let files: [MergeJob.Piece] = try draft.rewrites { _, _ in true }
        let names = Set(files.map(Self.name))
        let open: Set<String> = unsearched.union(hits.keys)
        // Upserts remove a file whose rows are all replaced. Otherwise another writer has moved the rows.
        let joined: [Int] = draft.columns.joinedColumns.map(\.column.id)
        let hasMoved: Bool =
            exchange(&joinedIDs, with: joined) != joined
            || !names.isSuperset(of: open) && (!draft.led.shape.isUpsert || draft.led.isResting)
        for file in files
        where epoch == nil || hasMoved || open.isEmpty && !isTableClean && file.history != nil {
            if known.insert(Self.name(of: file)).inserted { unsearched.insert(Self.name(of: file)) }
        }
        if epoch != nil, open.isEmpty { isTableClean = true }
        for view in draft.led.table?.views ?? [] where epoch == nil {
            reports.append(Report())
            reports[reports.count - 1].table = view.name
        }
        epoch = draft.led.epoch
        unsearched.formIntersection(names)
        hits = hits.filter { names.contains($0.key) }
        return files
    }

    private mutating func search(
        _ file: MergeJob.Piece, in rows: TableRows, of draft: TableDraft, _ matcher: RowMatcher,
        _ lake: Lake
    ) async throws {
        let index: Int = (file.history ?? -1) + 1
        var found = Report()
        unsearched.remove(Self.name(of: file))
        do {
            var input = try draft.open(file.merge.files[0], of: file, in: rows)
            while !input.isAtEnd {
                let (matching, undecoded) = try matcher.matches(in: input, of: file.history)
                let live: Int = input.numbers.count(where: matching.rows.contains)
                found.rows += Int64(live)
                found.hiddenRows += Int64(matching.rows.union(matching.fields.keys).count - live)
                reports[index].undecodedRows += undecoded
                input.advance()
                try await lake.runner.yield()
            }
            if found.rows + found.hiddenRows > 0 { hits[Self.name(of: file)] = found }
        } catch let error as LakeError where error.isForeignForm {
            reports[index].problems = [
                "some files of another writer were not searched: \(error.reason)"
            ]
        }
    }

    private mutating func count(_ files: [MergeJob.Piece]) {
        for file in files {
            guard let found = hits.removeValue(forKey: Self.name(of: file)) else { continue }
            let index: Int = (file.history ?? -1) + 1
            reports[index].rows += found.rows
            reports[index].hiddenRows += found.hiddenRows
            reports[index].files += 1
        }
    }

    /// It is needed without a matching row too, because earlier snapshots may have some.
    private mutating func seal(_ draft: TableDraft, in lake: Lake) async throws {
        var draft = draft
        let graceMs: Int64 = min(max(request.graceMs, 0), Self.maxGraceMs)
        let due = Timestamp(rawValue: lake.trustedTime.withLock { $0 }.rawValue + graceMs)
        for member in draft.members {
            let sequenceNumber: Int64 = draft[member].lastSequenceNumber + 1
            draft[member][.lastErasure] = sequenceNumber
            draft[member].addPurge(due: due)
        }
        for index in draft.histories.indices { draft.histories[index].change.purge = .seal }
        var change = TableChange(summary: ["strom.erasure": request.id.hyphenated])
        change.purge = .seal
        if let fault = try await draft.commit(change).fault { throw fault }
        for index in reports.indices { reports[index].purgeTimeMs = due.rawValue }
    }
}
