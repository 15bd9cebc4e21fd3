import ClusterBroker
package import ClusterMetadata
import Configuration
import KafkaProtocol
import KeyedTables
import LakeColumns
import SchemaCore
import SchemaFormats

/// The newest schemas of a topic without records, from which its table gets columns before it has rows.
struct FirstSchemas {
    private var versions: [(part: RecordPart, all: [any Schema])] = []

    var isEmpty: Bool { versions.isEmpty }

    init() {}

    /// Asks the registry, if the table can use its schemas.
    init(of led: LedTable, in lake: Lake) async throws {
        let columns = TableColumns(for: led)
        let schemas = TableSchemas(of: led.topic.id, for: columns, in: lake)
        for part in lake.broker.image.partsAwaitingSchemas(of: led.topic) {
            let all: [any Schema] = try await schemas.use {
                do {
                    return try schemas.supplier(of: part).versions().map(\.schema)
                } catch is SchemaError {
                    return []
                }
            }
            let modes = try ColumnModes(key: led.settings.key, value: led.settings.value)
            let followed: Int = modes[part].isPlainJSON(newest: all.last) ? 1 : all.count
            if !all.isEmpty { versions.append((part, all.suffix(followed))) }
        }
    }

    func addColumns(to draft: inout TableDraft, joinsColumns: Bool) {
        for (part, all) in versions {
            let taken = draft.takenNames
            let widens: Bool = draft.formats.isEmpty
            let joins: Bool = joinsColumns && draft.columns[part].isEmpty
            draft.evolve {
                $0.follow(all, of: part, beginningWith: all.count - 1, taken: taken, widens: widens)
                $0.begin(part, with: all[all.count - 1], taken: taken)
                if joins { $0.joinNumbers(of: part) }
            }
        }
    }
}

extension MetadataImage {
    /// Whether a topic's table has no rows yet, so that a flush may give it its first columns.
    package func awaitsColumns(_ topic: String) -> Bool {
        topics[topic].map { !partsAwaitingSchemas(of: $0).isEmpty } ?? false
    }

    fileprivate func partsAwaitingSchemas(of topic: TopicImage) -> [RecordPart] {
        let positions = lakeTables[topic: topic.id]?.pointer.positions ?? []
        guard topics[SchemasTopic.name] != nil,
            let settings = topic.definition.lake, positions.allSatisfy({ $0.lastEpoch == .none })
        else { return [] }
        return [RecordPart.value, .key].filter { part in
            let mode = ColumnMode(rawValue: part == .key ? settings.key : settings.value)
            return mode?.usesSchemas == true
        }
    }
}
