import ClusterBroker
import ClusterController
import ClusterMetadata
import Iceberg
import ObjectStorage
import ServiceToolkit
import Syscalls
import Telemetry

/// The live broker with the lowest id deletes the files of dropped tables, and then has the controller forget them.
///
/// Files stay that a copy of the cluster has written (``CommitMarkers``), or may still write (``OtherWriters``).
final class DroppedTables: Sendable {
    private let state = Lock<(isBusy: Bool, due: Instant?)>((false, nil))
    let others = OtherWriters()

    /// How often the broker checks for tables that were dropped through another broker.
    private static let intervalMs: Int64 = 5000

    /// Makes the next ``proceed(in:)`` check for dropped tables, whether or not that is due.
    func hurry() { state.withLock { $0.due = nil } }

    /// Starts to delete the dropped tables, unless that was tried a moment ago.
    func proceed(in lake: Lake) {
        let image = lake.broker.image
        let now = lake.now
        guard lake.broker.isServing else { return }
        let isResponsible = image.liveBrokers.first?.id == lake.broker.nodeID
        others.proceed(in: lake, isResponsible: isResponsible)
        let isDue = state.withLock { state in
            guard !state.isBusy, state.due ?? now <= now else { return false }
            state.due = now.advanced(byMilliseconds: Self.intervalMs)
            return true
        }
        guard isDue, isResponsible else { return }
        state.withLock { $0.isBusy = true }
        delete(image.lakeTables.all.filter { $0.state == .dropped }[...], in: lake)
    }

    /// Deletes one table after the other, each in a task of its own job.
    private func delete(_ tables: ArraySlice<LakeTable>, in lake: Lake) {
        guard let table = tables.first else { return state.withLock { $0.isBusy = false } }
        let job: TableJob = TableJob(.lake, of: lake.broker.image.topic(of: table))
        guard lake.obstacle(to: job) == nil else { return delete(tables.dropFirst(), in: lake) }
        lake.runner.start(as: job) { [self] in
            do {
                if try await deleteFiles(of: table, in: lake) { forget(table, in: lake) }
            } catch let error as LakeError {
                lake.context.log.warning(
                    "cannot delete the files of a dropped table; trying again later",
                    ["location": table.pointer.location, "reason": error.reason])
                postpone(in: lake)
            }
            delete(tables.dropFirst(), in: lake)
        }
    }

    /// Deletes a table's objects unless another cluster needs them, and returns whether the table may be forgotten.
    private func deleteFiles(of table: LakeTable, in lake: Lake) async throws -> Bool {
        // An external catalog keeps its table.
        guard table.outsideName == nil else { return true }
        let log = lake.context.log
        let location = table.pointer.location
        guard let prefix = try? lake.store.prefix(of: table) else {
            log.warning(
                "the files of a dropped table stay, because they are not in this broker's store",
                ["location": LakeStore.place(of: location)])
            return true
        }
        let folder = TableFolder(lake.store.objects, prefix: prefix)
        var last: String?
        while try CommitMarkers(in: folder).other(than: table.pointer) == nil {
            switch last == nil ? try others.verdict(on: table, in: lake) : .absent {
            case .absent:
                last = try deletePage(of: folder, after: last)
                guard last != nil else { return true }
                try await lake.runner.yield()
            case .unknown:
                log.info(
                    "the files of a dropped table stay until it is sure that no copy of this cluster runs",
                    ["location": location])
                postpone(in: lake)
                return false
            case .running:
                log.warning(
                    "the files of a dropped table stay, because a copy of this cluster runs",
                    ["location": location])
                return true
            }
        }
        log.warning(
            "the files of a dropped table stay, because a copy of this cluster has written it",
            ["location": location])
        return true
    }

    /// Delays the next attempt by a minute, so that a lasting cause does not fill the log.
    private func postpone(in lake: Lake) {
        let later = lake.now.advanced(byMilliseconds: 12 * Self.intervalMs)
        state.withLock { $0.due = later }
    }

    /// - Returns: the last key of the page; nil if it is empty.
    private func deletePage(of folder: TableFolder, after last: String?) throws(LakeError)
        -> String?
    {
        do throws(ObjectStoreError) {
            let keys = try folder.store.list(folder.prefix, after: last).map(\.key)
            try folder.store.delete(keys)
            return keys.last
        } catch {
            throw LakeError(error, at: folder.prefix)
        }
    }

    private func forget(_ table: LakeTable, in lake: Lake) {
        lake.broker.alterLake(.forget(table: table.id)) { [log = lake.context.log] verdict in
            guard verdict == .accepted else { return }
            log.info("dropped a table", ["table": table.name, "location": table.pointer.location])
        }
    }
}
