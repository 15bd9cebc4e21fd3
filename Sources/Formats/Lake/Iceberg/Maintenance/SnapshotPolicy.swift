package import Syscalls

/// Says when each snapshot may expire, by "Snapshot Retention Policy" in Iceberg's specification.
///
/// A tag keeps its snapshot. A branch keeps a number of its newest snapshots, and those up to an age. The branch's
/// settings come before the table's properties `history.expire.*`. Where neither gives an age, `main` follows the
/// topic's setting, and all other snapshots get Iceberg's default. A tag or a branch itself goes when its
/// snapshot is older than its `max-ref-age-ms`.
///
/// A snapshot's age counts from the next one, so that the table can be read as of any time within the retention.
struct SnapshotPolicy {
    /// A snapshot may stay this much longer than it must, so that several expire together.
    private static let maxSlackMs: Int64 = 300_000
    /// Iceberg's default of five days.
    private static let defaultAgeMs: Int64 = 432_000_000

    /// By the ids of snapshots.
    private var deadlines: [Int64: Timestamp] = [:]
    private let slackMs: Int64

    /// Applies the table's policy, except that `main` keeps no earlier snapshot with a sequence number below `first`.
    init(of table: TableMetadata, keepingMs retention: Int64, from first: Int64 = 0) {
        /// A value that is no number, or a negative one, keeps everything.
        func setting(_ name: String, _ own: [String: Int64]) -> Int64? {
            let value: Int64? =
                own[name] ?? table.properties["history.expire." + name].map { Int64($0) ?? -1 }
            return value.map { $0 < 0 ? .max : $0 }
        }
        let ageName: String = "max-snapshot-age-ms"
        func keep(
            _ line: [Snapshot], by own: [String: Int64], _ deadline: (_ depth: Int) -> Timestamp
        ) -> [Timestamp] {
            let minCount: Int64 = max(1, setting("min-snapshots-to-keep", own) ?? 1)
            return line.indices.map { $0 < minCount ? .distantFuture : deadline($0) }
        }
        let ownersAge: Int64? = setting(ageName, table.mainSettings)
        let mainAge: Int64 = ownersAge ?? retention
        slackMs = min(Self.maxSlackMs, mainAge / 8)

        let main: [Snapshot] = table.ancestors(from: table.currentSnapshotId)
        let isTooLong: Bool = ownersAge == nil && main.count >= table.snapshotLimit
        let maxDepth: Int = isTooLong ? table.snapshotLimit * 9 / 10 : .max
        let times: [Timestamp] = keep(main, by: table.mainSettings) {
            $0 < maxDepth ? main[$0 - 1].time.advanced(byMilliseconds: mainAge) : .distantPast
        }
        for (snapshot, time) in zip(main, times) {
            let isForced: Bool = snapshot.sequenceNumber < first && snapshot.id != main[0].id
            deadlines[snapshot.id] = isForced ? .distantPast : time
        }
        for reference in table.references {
            deadlines[reference.snapshotId] = .distantFuture
            guard reference.isBranch else { continue }
            let line: [Snapshot] = table.ancestors(from: reference.snapshotId)
            let age: Int64 = setting(ageName, reference.settings) ?? Self.defaultAgeMs
            let times: [Timestamp] = keep(line, by: reference.settings) {
                line[$0 - 1].time.advanced(byMilliseconds: age)
            }
            for (snapshot, time) in zip(line, times) {
                deadlines[snapshot.id] = max(time, deadlines[snapshot.id] ?? time)
            }
        }
        // The others are staged, were rolled back, or have lost their tag or branch.
        for snapshot in table.snapshots where deadlines[snapshot.id] == nil {
            let age: Int64 = setting(ageName, [:]) ?? Self.defaultAgeMs
            let isForced: Bool =
                snapshot.sequenceNumber < first && snapshot.summary["wap.id"] == nil
            deadlines[snapshot.id] =
                isForced ? .distantPast : snapshot.time.advanced(byMilliseconds: age)
        }
    }

    /// When the next snapshots are due to expire; nil for never.
    var due: Timestamp? {
        deadlines.values.min().flatMap {
            $0 < .distantFuture ? $0.advanced(byMilliseconds: slackMs) : nil
        }
    }

    func mayExpire(_ snapshot: Snapshot, at now: Timestamp) -> Bool {
        deadlines[snapshot.id] ?? .distantFuture <= now
    }
}

extension TableMetadata {
    /// When ``TableFolder/expire(_:keepingMs:at:id:)`` has work, if the table stays as it is; nil for never.
    package func nextExpiry(keepingMs retention: Int64) -> Timestamp? {
        guard !sharesFiles else { return nil }
        let due: Timestamp? = SnapshotPolicy(of: self, keepingMs: retention).due
        return ([due, expiredLists.first?.due] + references.map(end(of:))).compactMap { $0 }.min()
    }

    /// When a tag or a branch expires; nil for never.
    func end(of reference: SnapshotReference) -> Timestamp? {
        let name: String = "max-ref-age-ms"
        guard
            let age = reference.settings[name]
                ?? properties["history.expire." + name].flatMap({ Int64($0) }),
            1..<Int64.max ~= age,
            let snapshot = snapshots.last(where: { $0.id == reference.snapshotId })
        else { return nil }
        return snapshot.time.advanced(byMilliseconds: age)
    }

    /// A warning for the operator if the table's own policy prevents expiry or keeps too many snapshots; otherwise nil.
    package var expiryWarning: String? {
        if sharesFiles {
            return "no snapshot expires, because the table has gc.enabled=false; "
                + "remove that property, or set strom.lake.maintenance.expiry=false"
        }
        // 32 MiB is about half of the largest response that Strom accepts from a catalog.
        guard mayHaveOtherWriters, snapshots.count * (1_000 + offsetsByteCount) > 32 << 20 else {
            return nil
        }
        return "its policy keeps so many snapshots that their metadata will become too large; "
            + "lower history.expire.* in the catalog, or raise strom.lake.commit.interval.ms"
    }

    /// Whether the owner has set `gc.enabled=false`, because other tables may need the files.
    ///
    /// Where Strom is the only writer, the property only keeps other tools away.
    var sharesFiles: Bool {
        mayHaveOtherWriters && properties[Self.modeName] == nil
            && properties["gc.enabled"]?.lowercased() == "false"
    }

    private var offsetsByteCount: Int { properties[Self.offsetsName]?.utf8.count ?? 0 }

    /// The maximum number of snapshots: 1,000, or fewer if their offsets would exceed 4 MiB of metadata.
    fileprivate var snapshotLimit: Int { max(20, min(1_000, (4 << 20) / (offsetsByteCount + 1))) }

    /// A snapshot and its ancestors, the newest first.
    fileprivate func ancestors(from id: Int64?) -> [Snapshot] {
        var line: [Snapshot] = []
        for snapshot in snapshots.reversed()
        where snapshot.id == (line.isEmpty ? id : line.last?.parentId) {
            line.append(snapshot)
        }
        return line
    }
}
