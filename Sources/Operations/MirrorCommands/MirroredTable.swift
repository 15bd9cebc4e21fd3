import Administration
import ClusterMetadata
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Mirroring

/// Finds what a table has beside the records of its topic, and what its copy therefore lacks.
enum MirroredTable {
    /// A sentence for each gap, by topic, and the entries that record copies which lack rows.
    typealias Gaps = (sentences: [String: [String]], entries: MirrorCheckpoints.Changes)

    /// Returns the gaps of the copies of these topics, which may not exist yet.
    ///
    /// A copy's own lake table has the oldest rows only if it began before the log lost them. No table knows where it
    /// began, so a copy that was once seen without them is recorded.
    ///
    /// `copiesSchemas` says that this run of the command, or another one, copies the schemas' topic.
    static func gaps(
        of topics: [MetadataResponse.Topics], originals: ConfigBatch, copies: ConfigBatch,
        in source: KafkaClient, _ standby: StandbyState, copiesSchemas: Bool
    ) throws(ClientError) -> Gaps {
        func unrecorded(_ name: String) -> MirrorCheckpoints.Changes {
            let id: String? = standby.topics[name].map { "\($0.topicId)" }
            return standby.entries["rows/\(name)"] == id ? [:] : ["rows/\(name)": id]
        }
        func has(_ key: String, _ name: String, _ configs: ConfigBatch) -> Bool {
            configs.found[name]?.contains { $0.name == key && $0.value ?? "" != "" } == true
        }
        var gaps: [String: [String]] = [:]
        var entries: MirrorCheckpoints.Changes = [:]
        var ofLake: [PartitionName] = []
        for topic in topics {
            let name: String = topic.name ?? ""
            gaps[name] = []
            if has(TopicSettings.createdName, name, originals), !copiesSchemas {
                gaps[name] = [
                    "the copy of table \(name) gets no columns, or those of another table, unless \(SchemasTopic.name) is copied too"
                ]
            }
            if has(TopicSettings.lakeName, name, originals),
                !has(TopicSettings.lakeName, name, copies) || unrecorded(name).isEmpty
            {
                ofLake += topic.partitions.map { PartitionName(name, $0.partitionIndex) }
            }
        }
        let starts: [PartitionName: FoundOffset] = try source.offsets(.beginning, of: ofLake)
        for (name, trimmed) in Dictionary(
            grouping: starts.filter { $1.offset > .zero }, by: \.key.topic)
        {
            // After a TRUNCATE, the lake table has no such rows either.
            let deleted: OffsetRuns = try source.deletedRows(of: name).runs
            guard
                trimmed.contains(where: {
                    deleted.offsets(of: $0.index).firstGap(from: 0) < $1.offset.rawValue
                })
            else { continue }
            entries.merge(unrecorded(name)) { $1 }
            gaps[name, default: []].append(
                "the log of topic \(name) has lost its oldest records, so its copy lacks the rows that only its lake table has"
            )
        }
        return (gaps, entries)
    }
}
