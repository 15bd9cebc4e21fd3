import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import Iceberg
import LakeColumns
import Syscalls
import Telemetry

/// What makes an external table fit for a round: no commit is in doubt, and an upsert table is as Strom has left it.
extension ExternalTable {
    /// Loads or creates the table for its committer; nil if it is in no external catalog.
    static func open(_ led: LedTable, id: Uuid, in lake: Lake, _ notes: Lock<TableNotes>)
        throws(LakeError) -> ExternalTable?
    {
        func load() throws(LakeError) -> ExternalTable? {
            if let table = led.table { return try ExternalTable(table, in: lake.store.catalog) }
            guard let catalog = lake.store.catalog else { return nil }
            let image = lake.broker.image
            let location = lake.store.location(of: led.topic.name, id)
            return try make(for: led.topic, of: image, in: catalog, orAt: location)
        }
        guard var table = try load() else { return nil }
        if try table.repeatDoubtfulCommit(notes) { table = try load() ?? table }
        notes.observe(table.metadata, in: lake)
        // The index and the deletes need files of one partition each, which a compaction does not keep.
        if led.shape.isUpsert, let own = table.metadata.beforeCompaction,
            let request = RestCommit.change(from: table.metadata, to: own)
        {
            try table.catalog.commit(table.name, request)
            lake.context.log.warning(
                "undid another writer's compaction of an upsert table; turn that job off",
                ["topic": led.topic.name])
            table = try load() ?? table
        }
        do throws(LakeError) {
            try table.checkShape(of: led)
            if led.shape.isUpsert { try table.metadata.checkOnlyWriter() }
        } catch {
            // Even without new records the next sync then loads the table, so the failure lasts until it is repaired.
            notes.withLock { $0.version = 0 }
            throw error
        }
        return table
    }

    /// What tells the leaders of an upsert round on which snapshot it rests.
    var roundKey: String { "\(pointerKey)@\(metadata.currentSnapshot?.id ?? -1)" }

    /// Loads the table for a leader; nil if the key is no ``roundKey``.
    init?(roundKey key: String, in catalog: CatalogClient?) throws(LakeError) {
        guard key.hasPrefix(LakeTable.externalMark), let end = key.lastIndex(of: "@") else {
            return nil
        }
        guard let catalog else { throw Self.noCatalog }
        let name = String(key[..<end].dropFirst(LakeTable.externalMark.count))
        try self.init(name, catalog.load(name) ?? .null, in: catalog)
        guard roundKey == key else { throw .transient("the table has another commit since") }
    }

    /// A table outlasts `strom lake drop`, after which its topic may ask for another shape.
    private func checkShape(of led: LedTable) throws(LakeError) {
        guard positions != nil, led.shape.isUpsert || metadata.isUpsert else { return }
        let histories = TableHistory.allCases.filter { metadata.properties[$0.propertyName] != nil }
        let columns = try TableColumns(of: metadata)
        guard metadata.isUpsert == led.shape.isUpsert, Set(histories) == Set(led.shape.histories),
            columns?.unwraps == led.shape.unwraps
        else {
            throw .permanent(
                "the catalog's table \(name) has another strom.lake.mode, .history or .unwrap; "
                    + "go back to those settings, or drop the table in the catalog")
        }
        guard let location = led.table?.pointer.location, location != metadata.location else {
            return
        }
        throw .permanent("another writer has moved the upsert table; it must lie in \(location)")
    }
}

extension TableMetadata {
    /// Throws if the current snapshot of this outside upsert table is not Strom's last one.
    func checkOnlyWriter() throws(LakeError) {
        guard currentSnapshot?.id != ownSnapshots.last else { return }
        let since = ownSnapshots.last.map { " since Strom's snapshot \($0)" } ?? ""
        throw .permanent(
            "another writer has committed to the upsert table\(since): "
                + "see \"Upsert tables\" in docs/how-to/lake-catalog.md")
    }
}
