import ClusterMetadata
import Iceberg
import ObjectStorage
import Syscalls
import Telemetry

/// Carries out the `Purge`s of a table and its histories; a purge stays noted until its last object is deleted.
extension TableDraft {
    /// The folders in which the other formats keep bounds of columns.
    private static let logFolders: [String: String] = [
        "_delta_log": "delta", "manifest": "paimon", "snapshot": "paimon",
    ]
    /// So often an idle table looks whether the tags are gone that hold up its purge.
    private static let recheckMs: Int64 = 60_000

    var nextPurge: Timestamp? { members.flatMap { self[$0].purges }.map(\.due).min() }

    /// Takes the next step of the purges that are due.
    ///
    /// Orphans go whatever their age. They are listed before a commit and deleted after it, so the round that has
    /// stored them can never commit.
    mutating func purge(at now: Timestamp, in lake: Lake, _ notes: Lock<TableNotes>) async throws
        -> Outcome
    {
        var ready: [(member: Int?, purge: Purge)] = []
        var hasExpired = false
        var isKept = false
        for member in members {
            guard let purge = self[member].purges.last(where: { $0.due <= now }) else { continue }
            if try folder(of: member).expire(
                &self[member], before: purge.sequenceNumber, at: now, id: lake.context.newID())
            {
                hasExpired = true
            } else if self[member].snapshots.contains(where: {
                $0.sequenceNumber < purge.sequenceNumber
            }) {
                isKept = true
            } else {
                ready.append((member, purge))
            }
        }
        if isKept {
            notes.withLock { $0.purge = Timestamp(rawValue: now.rawValue + Self.recheckMs) }
        }
        guard !hasExpired, !ready.isEmpty else {
            return hasExpired ? try await commit(TableChange()) : Outcome()
        }
        var change = TableChange()
        for (member, purge) in ready {
            if let member {
                histories[member].change.purge = .trim(purge)
            } else {
                change.purge = .trim(purge)
            }
        }
        let listed: [[String]] = try ready.map { try objects(of: $0.member) }
        if let fault = try await commit(change).fault { throw fault }
        self = try TableDraft(of: led.topic.id, in: lake, notes)
        for ((member, purge), keys) in zip(ready, listed) {
            try folder(of: member).deleteExpired(&self[member])
            try deleteUnused(among: keys, of: member)
            self[member].purges.removeAll { $0.sequenceNumber <= purge.sequenceNumber }
        }
        if !isKept {
            lake.context.log.info(
                "deleted the files of erased rows", ["table": led.table?.name ?? ""])
        }
        return try await commit(TableChange())
    }

    /// Lists none for an external table, whose folder may have the objects of other writers and tables.
    private func objects(of member: Int?) throws(LakeError) -> [String] {
        guard external == nil || member != nil else { return [] }
        let folder = folder(of: member)
        do throws(ObjectStoreError) {
            try folder.store.deleteUploads(under: folder.prefix, before: instant)
            return try folder.store.listAll(folder.prefix).map(\.key)
        } catch {
            throw LakeError(error, at: folder.prefix)
        }
    }

    /// Deletes the orphans, and the logs of the formats that were turned off.
    private func deleteUnused(among keys: [String], of member: Int?) throws {
        let folder = folder(of: member)
        let used: Set<String> = try folder.references(among: keys, in: self[member])
        let off = Self.logFolders.filter { !self[member].formatNames.contains($0.value) }.map {
            folder.prefix + $0.key + "/"
        }
        let unused: [String] = keys.filter {
            !used.contains($0) || off.contains(where: $0.hasPrefix)
        }
        do throws(ObjectStoreError) {
            if !unused.isEmpty { try folder.store.delete(unused) }
        } catch {
            throw LakeError(error, at: folder.prefix)
        }
    }
}

extension TableMetadata {
    /// Why a purge is not finished that was due at `now`; without a known cause it gets an hour.
    func purgeWarning(at now: Timestamp) -> String? {
        guard let due = purges.map(\.due).min(), due <= now else { return nil }
        let isLate: Bool = now.milliseconds(since: due) > 3_600_000
        return keeperOfSnapshots
            ?? (isLate
                ? "earlier snapshots still have the erased rows that were due at \(due.iso8601)"
                : nil)
    }
}
