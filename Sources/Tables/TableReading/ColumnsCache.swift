import Bytes
import Encoding
import KafkaProtocol
import LakeColumns
import Syscalls

/// The columns of the topics that were read last, since finding them costs more than a small page.
package final class ColumnsCache: Sendable {
    /// All that the columns of a topic depend on, except for its records.
    struct Origin: Equatable {
        let settings: [String: String]
        let registryRevision: Int
        let joinsColumns: Bool
        var lakeVersion: Int64?
    }

    /// What was learned from the records themselves; it stays true when settings, registry or lake table change.
    struct Learned {
        /// The schemas that have added columns, such as those of Connect's JSON.
        private(set) var schemas: [SchemaUse] = []
        /// Whether some were too large to be kept, so that a new origin must read the records again.
        private(set) var lacksSchemas: Bool = false
        /// For each partition, the offset below which no record has another such schema.
        var ends: [Int32: Offset] = [:]
        /// The fields of the key that have differed from the value's column of their name.
        var apartFields: Set<String> = []

        mutating func add(_ use: SchemaUse) {
            guard !schemas.contains(use) else { return }
            lacksSchemas =
                schemas.reduce(0) { $0 + $1.json.text.utf8.count } > ColumnsCache.maxBytes / 16
            if !lacksSchemas { schemas.append(use) }
        }
    }

    struct Entry {
        let origin: Origin
        let columns: TableColumns
        let learned: Learned
    }

    private let entries: Lock<[Uuid: (entry: Entry, byteCount: Int)]> = Lock([:])

    private static let maxBytes: Int = 4 << 20

    package init() {}

    func entry(of topic: Uuid) -> Entry? { entries.withLock { $0[topic]?.entry } }

    /// Makes room by dropping arbitrary others, because readers of many topics take turns.
    func keep(_ entry: Entry, of topic: Uuid) {
        let texts: [JSON] = [entry.columns.json] + entry.learned.schemas.map(\.json)
        let byteCount: Int = texts.reduce(1024 + 32 * entry.learned.ends.count) {
            $0 + 4 * $1.text.utf8.count
        }
        entries.withLock { entries in
            entries[topic] = nil
            var total: Int = entries.values.reduce(byteCount) { $0 + $1.byteCount }
            while total > Self.maxBytes, let (_, dropped) = entries.popFirst() {
                total -= dropped.byteCount
            }
            entries[topic] = (entry, byteCount)
        }
    }
}
