import Bytes
import Encoding
import LakeColumns
import Syscalls

/// The columns of the topics that were read last, since finding them costs more than a small page.
final class ColumnsCache: Sendable {
    /// All that the columns of a topic depend on, except for its records.
    struct Origin: Equatable {
        let settings: [String: String]
        let registryRevision: Int
        let lakeVersion: Int64?
    }

    private let entries: Lock<[Uuid: (origin: Origin, columns: TableColumns, byteCount: Int)]> =
        Lock([:])

    private static let maxBytes: Int = 4 << 20

    func columns(of topic: Uuid, from origin: Origin) -> TableColumns? {
        entries.withLock { $0[topic] }.flatMap { $0.origin == origin ? $0.columns : nil }
    }

    /// Makes room by dropping arbitrary others, because readers of many topics take turns.
    func keep(_ columns: TableColumns, of topic: Uuid, from origin: Origin) {
        let byteCount: Int = 1024 + 4 * columns.json.text.utf8.count
        entries.withLock { entries in
            var total: Int = entries.values.reduce(byteCount) { $0 + $1.byteCount }
            while total > Self.maxBytes, let (_, dropped) = entries.popFirst() {
                total -= dropped.byteCount
            }
            entries[topic] = (origin, columns, byteCount)
        }
    }
}
