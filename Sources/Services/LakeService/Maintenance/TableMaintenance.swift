import Bytes
import ClusterMetadata
import Configuration
import Iceberg
import ObjectStorage
import ServiceToolkit
import Syscalls
import Telemetry

/// Keeps a table small and quick to read: it expires snapshots, applies retention, merges files, deletes orphans and erases rows.
///
/// The committer runs it while no round does. Each change is a commit like any other, so a crash leaves only orphans.
struct TableMaintenance: Sendable {
    /// The result of a run in which some job was due.
    struct Report {
        /// The first fault of a job that has not succeeded since.
        var fault: LakeError?
    }

    private enum Job: CaseIterable {
        case expiry, retention, merges, sweep, erasure, purge

        /// Whether it runs with `strom.lake.maintenance=false` too.
        var isOrdered: Bool { self == .erasure || self == .purge }
    }

    let erasures = Erasures()
    private let topicID: Uuid
    private let lake: Lake
    private let notes: Lock<TableNotes>
    /// When each job has last found nothing more to do, and when each has failed.
    private var finished: [Job: Instant]
    private var failed: [Job: (time: Instant, fault: LakeError)] = [:]
    /// The commits of rows since no merge was due; a new committer assumes enough of them to plan merges.
    private var commits = TableMaintenance.commitsPerPlan
    /// When the oldest deleted row of an upsert table was deleted, as of the last plan.
    private var oldestDelete: Timestamp?
    private var isBetweenRounds: Bool = false
    private var sweep: OrphanSweep?
    /// The version that the sweep has seen last, and in how many passes.
    private var swept: (version: Int64, passes: Int) = (0, 0)
    /// When all that the last pass may have spared for its age is a day old; nil once that was looked at.
    private var sweepAgain: Timestamp?

    /// Planning merges reads the table's manifests, so it waits for this many commits.
    static let commitsPerPlan: Int64 = 4
    /// A job that has failed pauses as long as the committer's longest back-off.
    private static let retryMs: Int64 = 30_000

    init(of topicID: Uuid, in lake: Lake, _ notes: Lock<TableNotes>) {
        self.topicID = topicID
        self.lake = lake
        self.notes = notes
        finished = [.sweep: lake.now]
    }

    /// Runs the jobs that are due: one piece of each, and more until a flush waits or the next sync is due.
    ///
    /// - Returns: nil if no job was due.
    mutating func run(
        after newCommits: Int64, onlyDeleting: Bool, isAwaited: @escaping () -> Bool
    ) async throws -> Report? {
        commits += newCommits
        let lake = lake
        guard
            var led = try? LedTable(
                topicID, on: lake.broker, isResting: notes.withLock { $0.isResting }),
            led.table != nil
        else {
            return nil
        }
        if led.isEnded, let settings = notes.withLock({ $0.settings }) { led.settings = settings }
        if !led.settings.isMaintained {
            notes.withLock { $0.mergeWarning = nil }
            failed = failed.filter(\.key.isOrdered)
        }
        let due = Job.allCases.filter { isDue($0, led) && !(onlyDeleting && $0 == .merges) }
        guard !due.isEmpty || !led.settings.isMaintained else { return nil }
        let end = lake.runner.next(led.settings.commitIntervalMs).upperBound
        let mustYield = { isAwaited() || lake.now >= end }
        for job in Job.allCases where due.contains(job) || job == .purge && isDue(job, led) {
            while try await runPiece(of: job, until: mustYield), !mustYield() {}
        }
        return Report(fault: Job.allCases.compactMap { failed[$0]?.fault }.first)
    }

    /// Runs amid a backlog of upserts, each of whose rounds would otherwise change the files of all rounds before it.
    ///
    /// A later run reports a job that has failed.
    mutating func runBetweenRounds() async throws {
        isBetweenRounds = true
        defer { isBetweenRounds = false }
        _ = try await run(after: Self.commitsPerPlan, onlyDeleting: false) { false }
    }

    private func isDue(_ job: Job, _ led: LedTable) -> Bool {
        let now = lake.now
        let settings = led.settings
        guard settings.isMaintained || job.isOrdered else { return false }
        if job == .merges || job == .retention, !erasures.isEmpty { return false }
        if let failure = failed[job] {
            return now.milliseconds(since: failure.time) >= Self.retryMs
        }
        let age = finished[job].map { now.milliseconds(since: $0) } ?? .max
        switch job {
        case .expiry where !settings.expiresSnapshots: return false
        case .expiry: return notes.withLock { $0.expiry }.map { $0 <= trustedTime } ?? false
        case .retention:
            return settings.retentionMs >= 0
                && age >= min(settings.retentionMs / 8, OrphanSweep.intervalMs)
        case .merges where commits > 0 && notes.withLock({ $0.lacksDefaults }): return true
        case .merges where led.shape.isUpsert:
            return commits > 0
                || oldestDelete.map { $0 <= time(before: settings.deleteLagMs) } ?? false
        case .merges: return commits >= Self.commitsPerPlan
        case .erasure: return !erasures.isEmpty
        case .purge: return notes.withLock { $0.purge }.map { $0 <= trustedTime } ?? false
        case .sweep:
            let isSwept = swept.version == led.table?.pointer.version && swept.passes >= 2
            let hasOwnFolder = led.table?.outsideName == nil || !led.shape.histories.isEmpty
            return age >= OrphanSweep.intervalMs && (!isSwept || isIdleSweepDue) && hasOwnFolder
        }
    }

    private var isIdleSweepDue: Bool { sweepAgain.map { $0 <= trustedTime } ?? false }

    private var trustedTime: Timestamp { lake.trustedTime.withLock { $0 } }

    private func time(before milliseconds: Int64) -> Timestamp {
        trustedTime.earlier(byMilliseconds: milliseconds)
    }

    /// Makes at most one commit for a job, and returns whether the job may have more to do.
    private mutating func runPiece(of job: Job, until mustYield: @escaping () -> Bool) async throws
        -> Bool
    {
        let rounds = lake.rounds
        guard job != .erasure else {
            try await rounds.withPermit { [self] in
                try await erasures.proceed(in: lake, until: mustYield) {
                    try TableDraft(of: topicID, in: lake, notes)
                }
            }
            return !erasures.isEmpty
        }
        var outcome = TableDraft.Outcome()
        do {
            outcome = try await rounds.withPermit { try await perform(job, until: mustYield) }
        } catch let error as LakeError {
            outcome.fault = error
        } catch let error as TableError {
            outcome.fault = LakeError(error)
        }
        let now = lake.now
        failed[job] = outcome.fault.map { (now, $0) }
        if !outcome.hasCommitted, outcome.fault == nil {
            finished[job] = now
            if job == .merges { commits = 0 }
        }
        return outcome.hasCommitted && outcome.fault == nil
    }

    private mutating func perform(_ job: Job, until mustYield: @escaping () -> Bool) async throws
        -> TableDraft.Outcome
    {
        var draft = try TableDraft(of: topicID, in: lake, notes)
        let folder = draft.folder
        let settings = draft.led.settings
        switch job {
        case .expiry where !settings.expiresSnapshots: break
        case .expiry:
            var hasChanged = try folder.expire(
                &draft.metadata, keepingMs: settings.snapshotRetentionMs, at: trustedTime,
                id: lake.context.newID())
            for (index, history) in draft.histories.enumerated() {
                let hasExpired = try history.folder.expire(
                    &draft.histories[index].metadata, keepingMs: settings.snapshotRetentionMs,
                    at: trustedTime, id: lake.context.newID())
                hasChanged = hasChanged || hasExpired
            }
            if hasChanged { return try await draft.commit(TableChange()) }
            draft.keep()
        case .retention:
            return try await draft.applyRetention(at: trustedTime, in: lake, until: mustYield)
        case .erasure: preconditionFailure("an erasure loads its own draft")
        case .purge: return try await draft.purge(at: trustedTime, in: lake, notes)
        case .merges:
            var rows = try TableRows(of: draft.metadata, in: folder)
            var merges = try dueMerges(in: draft, &rows)
            let lackedDefaults: Bool = draft.lacksDefaults
            if !isBetweenRounds {
                merges += try draft.planDefaults(beside: merges).filter {
                    rows.canRewrite($0.merge.files[0])
                }
            }
            let warning: String? = rows.obstacles.values.min().map {
                "some files are not merged: \($0)"
            }
            notes.withLock { $0.mergeWarning = warning }
            if !merges.isEmpty || lackedDefaults != draft.lacksDefaults {
                return try await MergeJob(of: draft, in: lake, until: mustYield).run(merges)
            }
        case .sweep where isIdleSweepDue && swept.version == draft.led.table?.pointer.version:
            // A commit proves that this committer has no successor, and dates the table after its orphans.
            let hasOrphans: Bool = try hasOrphans(draft)
            sweepAgain = nil
            if hasOrphans {
                var outcome = try await draft.commit(TableChange())
                outcome.hasCommitted = false
                return outcome
            }
        case .sweep: try sweep(draft)
        }
        return TableDraft.Outcome()
    }

    /// Plans merges, and puts those of the histories first: they are few, and a run may not get to the end of the list.
    private mutating func dueMerges(in draft: TableDraft, _ rows: inout TableRows)
        throws(TableError) -> [MergeJob.Piece]
    {
        let mergesFiles: Bool = draft.led.settings.mergesFiles
        guard draft.led.shape.isUpsert else {
            return mergesFiles ? try rows.dueMerges().map { ($0, nil) } : []
        }
        var pieces: [MergeJob.Piece] = []
        for (index, history) in draft.histories.enumerated() where mergesFiles {
            for merge in try history.folder.dueMerges(in: history.metadata) {
                pieces.append((merge, index))
            }
        }
        var files: [UpsertFile] = try draft.folder.upsertFiles(of: draft.metadata)
        if isBetweenRounds {
            // The index lacks each partition's newest files, and would read all that is merged with them.
            let newest: [Int32: Int64] = Dictionary(
                files.map { ($0.partition, $0.sequenceNumber) }, uniquingKeysWith: max)
            files.removeAll { $0.sequenceNumber == newest[$0.partition] }
        }
        let rewrites = Rewrites(
            of: files, in: draft.metadata,
            deletedUpTo: time(before: draft.led.settings.deleteLagMs), mergesFiles: mergesFiles)
        oldestDelete = rewrites.oldestDelete
        for merge in rewrites.merges { pieces.append((merge, nil)) }
        return pieces
    }

    /// Deletes the orphans that are a day older than the table's last commit.
    ///
    /// So a committer that does not know of its successor deletes none of the successor's files.
    private mutating func sweep(_ draft: TableDraft) throws(TableError) {
        let version = draft.led.table?.pointer.version ?? 0
        var sweep = sweep ?? OrphanSweep(draft.folder.store, prefix: draft.sweptPrefix)
        defer { self.sweep = sweep }
        do throws(ObjectStoreError) {
            let result = try sweep.pass(
                at: min(trustedTime, draft.metadata.updated), references: draft.references)
            if result.deleted > 0 {
                lake.context.log.info(
                    "deleted objects that a table does not refer to",
                    ["topic": draft.led.topic.name, "objects": "\(result.deleted)"])
            }
            if let reason = result.firstFailure { throw .refused(reason) }
        } catch {
            throw .store(error, key: draft.folder.prefix)
        }
        swept = (version, swept.version == version ? swept.passes + 1 : 1)
        sweepAgain = time(before: -OrphanSweep.graceMs)
    }

    private func hasOrphans(_ draft: TableDraft) throws(TableError) -> Bool {
        do throws(ObjectStoreError) {
            let keys: [String] = try draft.folder.store.listAll(draft.sweptPrefix).map(\.key)
            return try draft.references(among: keys).count < keys.count
        } catch {
            throw .store(error, key: draft.folder.prefix)
        }
    }
}

extension TableDraft {
    /// The folder of an external table has objects of the catalog and of other writers.
    fileprivate var sweptPrefix: String { folder.historiesPrefix(isExternal: external != nil) }

    /// Returns the keys that are no orphans.
    fileprivate func references(among keys: [String]) throws(ObjectStoreError) -> Set<String> {
        do throws(TableError) {
            // The table and each history count all keys outside their own folders as used.
            var used = try folder.references(among: keys, in: metadata)
            for history in histories {
                used = try history.folder.references(among: Array(used), in: history.metadata)
            }
            return used
        } catch {
            throw .unavailable(error.reason)
        }
    }
}
