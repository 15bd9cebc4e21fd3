package import Bytes

/// A snapshot that was sent to an external catalog.
///
/// The table's list of snapshots cannot tell whether the catalog has taken it: others expire snapshots, and Nessie shows
/// only one. So each commit of a snapshot also appends its id to a property, ``TableMetadata/ownSnapshots``.
package struct SnapshotOffer: Sendable {
    /// What has become of an offer.
    package enum Fate: Sendable {
        case taken
        /// The catalog may still take it.
        case open
        /// The catalog has not taken it, and never will.
        case lost
        /// The table does not remember that far back.
        case forgotten
    }

    private let snapshot: Snapshot
    /// Strom's snapshot before it.
    private let previous: Int64?

    /// The number of own snapshot ids that the table keeps; it only has to cover other commits until the committer's next load.
    private static let maxRemembered: Int = 8

    /// Notes the new snapshot of a staged commit in its properties; nil if it has none.
    package init?(_ next: inout TableMetadata, after old: TableMetadata) {
        guard let new = next.currentSnapshot, new.id != old.currentSnapshotId else { return nil }
        snapshot = new
        previous = old.ownSnapshots.last
        next.ownSnapshots = (old.ownSnapshots + [new.id]).suffix(Self.maxRemembered)
    }

    /// Determines whether the catalog has accepted the snapshot, from any version of the table that the catalog has had.
    package func fate(in table: TableMetadata) -> Fate {
        let own = table.ownSnapshots
        if (own + table.snapshots.map(\.id)).contains(snapshot.id) { return .taken }
        guard table.currentSnapshotId != snapshot.parentId,
            table.lastSequenceNumber >= snapshot.sequenceNumber
        else { return .open }
        return previous.map(own.contains) ?? (own.count < Self.maxRemembered) ? .lost : .forgotten
    }
}

extension TableFolder {
    /// The keys of the metadata, the manifest list and the manifests that the commit `id` has stored for this version.
    package func keys(ofCommit id: Uuid, in table: TableMetadata) -> [String] {
        let snapshot = table.currentSnapshot
        let manifests: [Manifest] = (try? manifests(of: snapshot, in: table)) ?? []
        let urls: [String?] = [table.fileName, snapshot?.manifestList] + manifests.map { $0.path }
        let mark = id.hyphenated.utf8
        return urls.compactMap { $0.map(table.name(at:)) }.filter { name in
            name.utf8.indices.contains { name.utf8[$0...].starts(with: mark) }
        }.map { prefix + $0 }
    }
}

extension TableMetadata {
    /// The ids of the last snapshots that Strom has committed to an external catalog, the oldest first.
    package fileprivate(set) var ownSnapshots: [Int64] {
        get { (properties["strom.snapshots"] ?? "").split(separator: ",").compactMap { Int64($0) } }
        set { properties["strom.snapshots"] = newValue.map { String($0) }.joined(separator: ",") }
    }

    /// The table, rolled back to Strom's last snapshot; nil if that has expired, or others have changed rows since.
    package var beforeCompaction: TableMetadata? {
        let own = ownSnapshots.last
        var table = self
        for snapshot in snapshots.reversed() where snapshot.id == table.currentSnapshotId {
            if snapshot.id == own { return table }
            guard snapshot.summary["operation"] == "replace" else { break }
            table.currentSnapshotId = snapshot.parentId
        }
        return nil
    }
}
