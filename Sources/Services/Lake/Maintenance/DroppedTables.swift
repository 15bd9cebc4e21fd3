import ClusterBroker
import ClusterController
import ClusterMetadata
import Iceberg
import ObjectStorage
import Syscalls
import Telemetry

/// The live broker with the lowest id deletes the files of dropped tables, and then has the controller forget them.
final class DroppedTables: Sendable {
    private let state = Lock<(isBusy: Bool, due: Instant?)>((false, nil))

    private static let intervalMs: Int64 = 5000

    /// Makes the next ``proceed(in:)`` look.
    func hurry() { state.withLock { $0.due = nil } }

    /// Begins with one of them, unless that was tried a moment ago.
    func proceed(in lake: Lake) {
        let now = lake.work.now
        let isDue = state.withLock { state in
            guard !state.isBusy, state.due ?? now <= now else { return false }
            state.due = now.advanced(byMilliseconds: Self.intervalMs)
            return true
        }
        let image = lake.broker.image
        guard isDue, image.liveBrokers.first?.id == lake.broker.nodeID else { return }
        let tables = image.lakeTables.all.filter { $0.state == .dropped }
        guard !tables.isEmpty else { return }
        state.withLock { $0.isBusy = true }
        lake.work.run { [self] in delete(tables[...], after: nil, in: lake) }
    }

    /// Deletes a page of the first table's objects.
    private func delete(_ tables: ArraySlice<LakeTable>, after last: String?, in lake: Lake) {
        guard let table = tables.first else { return state.withLock { $0.isBusy = false } }
        // An outside catalog keeps its table.
        guard table.outsideName == nil else {
            forget(table, in: lake)
            return lake.work.run { [self] in delete(tables.dropFirst(), after: nil, in: lake) }
        }
        var next: String?
        do throws(LakeFault) {
            if let prefix = try? lake.store.prefix(of: table) {
                let folder = TableFolder(lake.store.objects, prefix: prefix)
                if try Receipts(in: folder).other(than: table.pointer) == nil {
                    next = try deletePage(of: folder, after: last)
                } else {
                    lake.work.log.warning(
                        "the files of a dropped table stay, because a copy of this cluster has written it",
                        ["location": table.pointer.location])
                }
            } else {
                lake.work.log.warning(
                    "the files of a dropped table stay, because they are not in this broker's store",
                    ["location": LakeStore.place(of: table.pointer.location)])
            }
            if next == nil { forget(table, in: lake) }
        } catch {
            lake.work.log.warning(
                "cannot delete the files of a dropped table; trying again later",
                ["location": table.pointer.location, "reason": error.reason])
            let later = lake.work.now.advanced(byMilliseconds: 12 * Self.intervalMs)
            state.withLock { $0.due = later }
        }
        lake.work.run { [self, next] in
            delete(next == nil ? tables.dropFirst() : tables, after: next, in: lake)
        }
    }

    /// - Returns: the last key of the page; nil if it is empty.
    private func deletePage(of folder: TableFolder, after last: String?) throws(LakeFault)
        -> String?
    {
        do throws(ObjectStoreError) {
            let keys = try folder.store.list(folder.prefix, after: last).map(\.key)
            try folder.store.delete(keys)
            return keys.last
        } catch {
            throw LakeFault(error, at: folder.prefix)
        }
    }

    private func forget(_ table: LakeTable, in lake: Lake) {
        lake.broker.alterLake(.forget(table: table.id)) { [log = lake.work.log] verdict in
            guard verdict == .accepted else { return }
            log.info("dropped a table", ["table": table.name, "location": table.pointer.location])
        }
    }
}
