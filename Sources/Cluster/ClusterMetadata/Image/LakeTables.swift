package import Bytes
import Configuration

/// The tables of a cluster, by their own ids and by those of their topics.
package struct LakeTables: Sendable {
    private var byID = ShardedTable<Uuid, LakeTable>()
    private var active = ShardedTable<Uuid, Uuid>()
    /// About what all of them take, in bytes.
    package private(set) var byteCount = 0

    package var isEmpty: Bool { byID.isEmpty }

    /// All tables, also dropped ones, by ascending id.
    package var all: [LakeTable] { byID.values.sorted { $0.id < $1.id } }

    /// The table with this id.
    package subscript(id: Uuid) -> LakeTable? { byID[id] }

    /// The active table of a topic.
    package subscript(topic id: Uuid) -> LakeTable? { active[id].flatMap { byID[$0] } }

    /// Finds a table or a history view by name, with a linear scan of all tables.
    package func named(_ name: String) -> LakeTable? {
        let similar = byID.values.filter { name.hasPrefix($0.name) && $0.state != .dropped }
        return similar.first { $0.name == name }
            ?? similar.flatMap { $0.views }.first { $0.name == name }
    }

    /// Adds, replaces or removes a table.
    mutating func set(_ id: Uuid, to table: LakeTable?) {
        if let old = byID[id] {
            byteCount -= old.byteCount
            if active[old.topicID] == id { active[old.topicID] = nil }
        }
        byID[id] = table
        guard let table else { return }
        byteCount += table.byteCount
        if table.state == .active { active[table.topicID] = id }
    }
}

extension MetadataImage {
    /// Whether a topic has ever had a setting for tables.
    package var hasLake: Bool { features[SupportedFeature.lakeVersion] != nil }

    /// Whether all nodes know upsert tables, and a topic has asked for one.
    package var hasUpserts: Bool { features[SupportedFeature.lakeVersion] ?? 0 >= 2 }

    /// Whether a table gets no more rows, because its topic is gone or has no `strom.lake`, but still takes commits.
    package func isResting(_ table: LakeTable) -> Bool {
        guard table.state == .active else { return false }
        guard let topic = topics[table.topicID] else { return true }
        return topic.definition.lake == nil
    }

    /// The topic of a table; one without partitions stands for a deleted topic.
    package func topic(of table: LakeTable) -> TopicImage {
        topics[table.topicID] ?? TopicImage(name: table.baseName, id: table.topicID)
    }

    /// The topic whose settings ask for a history of this name.
    package func topic(withHistory name: String) -> String? {
        guard let history = TableHistory.allCases.first(where: { name.hasSuffix($0.suffix) }) else {
            return nil
        }
        let topic = String(name.dropLast(history.suffix.count))
        return definition(of: topic).lake?.histories.contains(history) == true ? topic : nil
    }
}
