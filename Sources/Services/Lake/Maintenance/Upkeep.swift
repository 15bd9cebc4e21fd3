import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Iceberg
import ObjectStorage
import Syscalls
import Telemetry

/// A committer's maintenance of its table, while no round runs; each change is a commit like any other.
///
/// The steps follow each other, so only one thread uses it at a time.
final class Upkeep: @unchecked Sendable {
    /// Hears whether any chore was due, and why one has failed.
    typealias Done = @Sendable (_ hasWorked: Bool, LakeFault?) -> Void

    private enum Chore: CaseIterable {
        case expiry, retention, merges, sweep
    }

    private let topicID: Uuid
    private let lake: Lake
    private let notes: Lock<TableNotes>
    /// When each chore has last found nothing more to do, and when each has failed.
    private var finished: [Chore: Instant]
    private var failed: [Chore: (time: Instant, fault: LakeFault)] = [:]
    /// Commits of rows since no merge was due; a new committer does not know.
    private var commits = Upkeep.commitsPerPlan
    /// When the oldest deleted row of an upsert table was deleted, as of the last plan.
    private var oldestDelete: Timestamp?
    private var isBetweenRounds: Bool = false
    private var sweep: OrphanSweep?
    /// The version that the sweep has seen last, and in how many passes.
    private var swept: (version: Int64, passes: Int) = (0, 0)

    static let commitsPerPlan: Int64 = 4
    private static let retryMs: Int64 = 30_000

    init(of topicID: Uuid, in lake: Lake, _ notes: Lock<TableNotes>) {
        (self.topicID, self.lake, self.notes) = (topicID, lake, notes)
        finished = [.sweep: lake.work.now]
    }

    /// Does the chores that are due: one piece of each, and more until somebody waits or the next filling is due.
    func run(
        after newCommits: Int64, onlyDeleting: Bool, isAwaited: @escaping @Sendable () -> Bool,
        done: @escaping Done
    ) {
        commits += newCommits
        guard let led = try? LedTable(topicID, on: lake.broker), led.table != nil else {
            return done(false, nil)
        }
        guard led.settings.isMaintained else {
            notes.withLock { $0.hasDeleteFiles = false }
            return done(true, nil)
        }
        let due = Chore.allCases.filter { isDue($0, led) && !(onlyDeleting && $0 == .merges) }
        guard !due.isEmpty else { return done(false, nil) }
        let end = lake.work.next(led.settings.commitIntervalMs).upperBound
        proceed(with: due[...], until: { [lake] in isAwaited() || lake.work.now >= end }, done)
    }

    /// The same amid a backlog of upserts, each of whose rounds would else change the files of all rounds before it.
    ///
    /// A later run tells of a chore that has failed.
    func runBetweenRounds(_ resume: @escaping LakeWork.Step) {
        isBetweenRounds = true
        run(after: Self.commitsPerPlan, onlyDeleting: false) {
            false
        } done: { [self] _, _ in
            isBetweenRounds = false
            resume()
        }
    }

    private func isDue(_ chore: Chore, _ led: LedTable) -> Bool {
        let (now, settings) = (lake.work.now, led.settings)
        if let failure = failed[chore] {
            return now.milliseconds(since: failure.time) >= Self.retryMs
        }
        let age = finished[chore].map { now.milliseconds(since: $0) } ?? .max
        switch chore {
        case .expiry: return notes.withLock { $0.expiry }.map { $0 <= trustedTime } ?? false
        case .retention:
            return settings.retentionMs >= 0
                && age >= min(settings.retentionMs / 8, OrphanSweep.intervalMs)
        case .merges where led.shape.isUpsert:
            return commits > 0
                || oldestDelete.map { $0 <= time(before: settings.deleteLagMs) } ?? false
        case .merges: return commits >= Self.commitsPerPlan
        case .sweep:
            let isSwept = swept.version == led.table?.pointer.version && swept.passes >= 2
            // The folder of an outside table has objects of the catalog and of other writers.
            return age >= OrphanSweep.intervalMs && !isSwept && led.table?.outsideName == nil
        }
    }

    private var trustedTime: Timestamp { lake.trustedTime.withLock { $0 } }

    private func time(before milliseconds: Int64) -> Timestamp {
        Timestamp(rawValue: trustedTime.rawValue - milliseconds)
    }

    private func proceed(
        with chores: ArraySlice<Chore>, until mustYield: @escaping @Sendable () -> Bool,
        _ done: @escaping Done
    ) {
        guard let chore = chores.first else {
            return done(true, Chore.allCases.lazy.compactMap { self.failed[$0]?.fault }.first)
        }
        let end: Done = { [self] hasCommitted, fault in
            lake.rounds.end()
            failed[chore] = fault.map { (lake.work.now, $0) }
            if !hasCommitted, fault == nil {
                finished[chore] = lake.work.now
                if chore == .merges { commits = 0 }
            }
            let repeats = hasCommitted && fault == nil && !mustYield()
            proceed(with: repeats ? chores : chores.dropFirst(), until: mustYield, done)
        }
        lake.rounds.take { [self] in
            do throws(LakeFault) {
                let draft = try TableDraft(of: topicID, in: lake, notes)
                do throws(TableError) {
                    try perform(chore, on: draft, until: mustYield, end)
                } catch {
                    throw LakeFault(error)
                }
            } catch {
                end(false, error)
            }
        }
    }

    /// Unless it throws, `done` hears whether there was a commit.
    private func perform(
        _ chore: Chore, on draft: TableDraft, until mustYield: @escaping @Sendable () -> Bool,
        _ done: @escaping Done
    ) throws(TableError) {
        var draft = draft
        let (folder, settings) = (draft.folder, draft.led.settings)
        switch chore {
        case .expiry:
            var hasChanged = try folder.expire(
                &draft.metadata, keepingMs: settings.snapshotRetentionMs, at: trustedTime,
                id: lake.work.newID())
            for (index, history) in draft.histories.enumerated() {
                let hasExpired = try history.folder.expire(
                    &draft.histories[index].metadata, keepingMs: settings.snapshotRetentionMs,
                    at: trustedTime, id: lake.work.newID())
                hasChanged = hasChanged || hasExpired
            }
            if hasChanged { return draft.commit(TableChange(), done) }
            draft.keep()
        case .retention where settings.retentionMs >= 0:
            let old = try takeOld(of: &draft.metadata, in: folder, ageMs: settings.retentionMs)
            for (index, var history) in draft.histories.enumerated() {
                history.change.removed = try takeOld(
                    of: &history.metadata, in: history.folder, ageMs: settings.retentionMs)
                draft.histories[index] = history
            }
            if !old.isEmpty || draft.histories.contains(where: { !$0.change.removed.isEmpty }) {
                return draft.commit(TableChange(removed: old), done)
            }
        case .retention: break
        case .merges:
            let merges = try dueMerges(in: draft)
            let hasDeleteFiles = try folder.hasDeleteFiles(in: draft.metadata)
            notes.withLock { $0.hasDeleteFiles = hasDeleteFiles }
            if !merges.isEmpty {
                return MergeJob.begin(merges, of: draft, in: lake, until: mustYield, done)
            }
        case .sweep: try sweep(draft)
        }
        done(false, nil)
    }

    /// The files that retention removes; it counts their rows.
    private func takeOld(of table: inout TableMetadata, in folder: TableFolder, ageMs: Int64)
        throws(TableError) -> [DataFile]
    {
        guard !table.isUpsert else { return [] }
        let old = try folder.files(of: table, before: time(before: ageMs), by: "__timestamp")
        table[.expiredRows] &+= old.reduce(0) { $0 &+ $1.rowCount }
        return old
    }

    /// Those of the histories come first: they are few, and a job may not get to the last ones.
    private func dueMerges(in draft: TableDraft) throws(TableError) -> [MergeJob.Piece] {
        guard draft.led.shape.isUpsert else {
            return try draft.folder.dueMerges(in: draft.metadata).map { ($0, nil) }
        }
        var pieces: [MergeJob.Piece] = []
        for (index, history) in draft.histories.enumerated() {
            for merge in try history.folder.dueMerges(in: history.metadata) {
                pieces.append((merge, index))
            }
        }
        var files: [UpsertFile] = try draft.folder.upsertFiles(of: draft.metadata)
        if isBetweenRounds {
            // The index lacks each partition's newest file, and would read all that is merged with it.
            files = zip(files, files.dropFirst()).compactMap { file, next in
                file.partition == next.partition ? file : nil
            }
        }
        let rewrites = Rewrites(
            of: files, in: draft.metadata,
            deletedUpTo: time(before: draft.led.settings.deleteLagMs))
        oldestDelete = rewrites.oldestDelete
        for merge in rewrites.merges { pieces.append((merge, nil)) }
        return pieces
    }

    /// Deletes the orphans that are a day older than the table's last commit.
    ///
    /// So a committer that does not know of its successor deletes nothing of that one's.
    private func sweep(_ draft: TableDraft) throws(TableError) {
        let (folder, version) = (draft.folder, draft.led.table?.pointer.version ?? 0)
        var sweep = sweep ?? OrphanSweep(folder.store, prefix: folder.prefix)
        defer { self.sweep = sweep }
        do throws(ObjectStoreError) {
            let result = try sweep.pass(at: min(trustedTime, draft.metadata.updated)) {
                keys throws(ObjectStoreError) in
                do throws(TableError) {
                    // Each takes all keys outside its own folder as used.
                    var used = try folder.references(among: keys, in: draft.metadata)
                    for history in draft.histories {
                        used = try history.folder.references(
                            among: Array(used), in: history.metadata)
                    }
                    return used
                } catch {
                    throw .unavailable(error.reason)
                }
            }
            if result.deleted > 0 {
                lake.work.log.info(
                    "deleted objects that a table does not refer to",
                    ["topic": draft.led.topic.name, "objects": "\(result.deleted)"])
            }
            if let reason = result.firstFailure { throw .refused(reason) }
        } catch {
            throw .store(error, key: folder.prefix)
        }
        swept = (version, swept.version == version ? swept.passes + 1 : 1)
    }
}
