import Bytes
import Encoding
import KafkaProtocol
import LakeColumns
import SchemaRegistry
import Syscalls
package import Telemetry

/// The columns of the topics that were read last, since finding them costs more than a small page.
package final class ColumnsCache: Sendable {
    /// All that the columns of a topic depend on, except for its records.
    struct Origin: Equatable {
        let settings: [String: String]
        let answers: RegistryAnswers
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
        /// The columns of the lake table, with which ``columns`` have begun.
        let stored: TableColumns?
        let columns: TableColumns
        let learned: Learned

        /// Returns its columns if they hold for another version of the lake table too, as they do after most commits.
        func columns(from stored: TableColumns?, _ origin: Origin, _ learned: Learned)
            -> TableColumns?
        {
            var own: Origin = self.origin
            own.lakeVersion = origin.lakeVersion
            return own == origin && self.stored == stored && self.learned.schemas == learned.schemas
                ? columns : nil
        }
    }

    private struct Counted {
        let entry: Entry
        /// The memory of its columns, and that of the registry's answers when it was last counted.
        let ownBytes: Int
        let answerBytes: Int

        init(_ entry: Entry, ownBytes: Int) {
            self.entry = entry
            self.ownBytes = ownBytes
            answerBytes = entry.origin.answers.byteCount
        }

        var byteCount: Int { ownBytes + answerBytes }
    }

    private let entries: Lock<[Uuid: Counted]> = Lock([:])
    private let account: ServiceAccount

    private static let maxBytes: Int = 4 << 20

    package init(_ account: ServiceAccount) { self.account = account }

    func entry(of topic: Uuid) -> Entry? { entries.withLock { $0[topic]?.entry } }

    func keep(_ entry: Entry, of topic: Uuid) {
        let texts: [JSON] =
            [entry.columns, entry.stored].compactMap { $0?.json }
            + entry.learned.schemas.map(\.json)
        let byteCount: Int = texts.reduce(1024 + 32 * entry.learned.ends.count) {
            $0 + 4 * $1.text.utf8.count
        }
        keep(Counted(entry, ownBytes: byteCount), of: topic)
    }

    /// Counts an entry again if its readers have asked the registry further questions.
    func recount(_ topic: Uuid) {
        guard let known = entries.withLock({ $0[topic] }),
            known.answerBytes != known.entry.origin.answers.byteCount
        else { return }
        keep(Counted(known.entry, ownBytes: known.ownBytes), of: topic)
    }

    /// Makes room by dropping arbitrary others, because readers of many topics take turns.
    private func keep(_ new: Counted, of topic: Uuid) {
        let growth: Int = entries.withLock { entries in
            let before: Int = entries.values.reduce(0) { $0 + $1.byteCount }
            var total: Int =
                before + new.byteCount - (entries.removeValue(forKey: topic)?.byteCount ?? 0)
            while total > Self.maxBytes, let (_, dropped) = entries.popFirst() {
                total -= dropped.byteCount
            }
            entries[topic] = new
            return total - before
        }
        account.enter(growth)
    }
}
