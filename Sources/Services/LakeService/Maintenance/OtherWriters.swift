import Bytes
import ClusterBroker
import ClusterMetadata
import ObjectStorage
import ServiceToolkit
import Syscalls

/// Finds out whether a copy of this cluster, or its original, runs and has the same tables.
///
/// ``CommitMarkers`` show that only after the other cluster has committed. So the broker that deletes dropped tables renews an
/// empty object, its mark, as long as its cluster has tables in a store. A mark of another process is either that of a
/// predecessor, and grows old, or that of another cluster.
final class OtherWriters: Sendable {
    enum Verdict {
        case absent
        /// The marks of predecessors may still be fresh.
        case unknown
        case running
    }

    private struct State {
        /// The version of each table when this process first saw the metadata.
        var firstVersions: [Uuid: Int64]?
        /// Since when this broker is the one that leaves marks.
        var since: Instant?
        var due: Instant?
        var isMarking = false
    }

    private let state = Lock(State())

    private static let intervalMs: Int64 = 300_000
    /// How long a mark stays fresh, which is long enough for one renewal to fail.
    private static let freshMs: Int64 = 3 * intervalMs

    /// Renews the mark if that is due; `isResponsible` says whether this broker deletes dropped tables.
    func proceed(in lake: Lake, isResponsible: Bool) {
        let image = lake.broker.image
        let now = lake.now
        let marks = isResponsible && !lake.store.isServed && !image.lakeTables.isEmpty
        let isDue = state.withLock { state in
            state.firstVersions =
                state.firstVersions
                ?? Dictionary(image.lakeTables.all.map { ($0.id, $0.pointer.version) }) { $1 }
            state.since = marks ? state.since ?? now : nil
            guard marks, !state.isMarking, state.due ?? now <= now else { return false }
            state.due = now.advanced(byMilliseconds: Self.intervalMs)
            state.isMarking = true
            return true
        }
        guard isDue else { return }
        lake.runner.run { [self] in
            // A store that fails is reported by the tables, and the next renewal tries again.
            if image.lakeTables.all.contains(where: {
                $0.outsideName == nil && $0.state != .inherited
            }) {
                _ = try? renewMark(in: lake)
            }
            state.withLock { $0.isMarking = false }
        }
    }

    /// Whether a table may belong to a cluster of which this one is a copy; nothing shows that while the other is stopped.
    ///
    /// A table to which this cluster has committed since this broker's start is its own: the first to commit keeps it.
    /// No other cluster shares a table in the data directory.
    func mayShare(_ table: LakeTable, in lake: Lake) -> Bool {
        !lake.store.isServed
            && state.withLock { $0.firstVersions?[table.id] } == table.pointer.version
    }

    /// Whether another cluster may need the files of a table; it waits for the store.
    func verdict(on table: LakeTable, in lake: Lake) throws(LakeError) -> Verdict {
        guard mayShare(table, in: lake) else { return .absent }
        let waitedMs = state.withLock { $0.since }.map { lake.now.milliseconds(since: $0) } ?? 0
        guard try renewMark(in: lake) else { return .absent }
        return waitedMs > Self.freshMs + Self.intervalMs ? .running : .unknown
    }

    /// Stores the mark, and deletes old ones; all ages are by the store's clock.
    ///
    /// - Returns: whether another process has a fresh mark.
    private func renewMark(in lake: Lake) throws(LakeError) -> Bool {
        // Copies of a cluster share its birth id, while unrelated clusters with the same cluster id do not.
        let prefix = "strom-writers/\((lake.broker.image.birth?.id ?? .zero).hyphenated)/"
        let store = lake.store.objects
        let key = prefix + lake.broker.incarnation.hyphenated
        do throws(ObjectStoreError) {
            try store.putAndCheck(key, [UInt8]())
            let marks = try store.listAll(prefix)
            guard let now = marks.first(where: { $0.key == key })?.modified else {
                throw .unavailable("the store does not list \(key)")
            }
            let old = marks.filter { now.rawValue - $0.modified.rawValue > Self.freshMs }
            // An old mark that cannot be deleted does no harm.
            if !old.isEmpty { try? store.delete(old.map(\.key)) }
            return marks.count - old.count > 1
        } catch {
            throw LakeError(error, at: prefix)
        }
    }
}
