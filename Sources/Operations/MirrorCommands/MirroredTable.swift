import Administration
import ClusterMetadata
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// Finds what a table has beside the records of its topic, and what its copy therefore lacks.
enum MirroredTable {
    /// Returns a sentence for each gap of a topic's copy, which may not exist yet.
    ///
    /// Without `copiesSchemas`, another run of the command must be copying the schemas' topic.
    static func gaps(
        of topic: MetadataResponse.Topics, in source: KafkaClient, to target: KafkaClient,
        hasCopy: Bool, copiesSchemas: Bool
    ) throws(ClientError) -> [String] {
        let name: String = topic.name ?? ""
        func values(in client: KafkaClient) throws(ClientError) -> [String: String] {
            let keys: [String] = [TopicSettings.createdName, TopicSettings.lakeName]
            return try client.configs(of: .topic(name), keys: keys).reduce(into: [:]) {
                $0[$1.name] = $1.value == "" ? nil : $1.value
            }
        }
        let own: [String: String] = try MirrorSide.old.needing("DESCRIBE_CONFIGS on topic \(name)")
        { () throws(ClientError) in try values(in: source) }
        var gaps: [String] = []
        if own[TopicSettings.createdName] != nil, !copiesSchemas,
            (try? MirrorMark(of: SchemasTopic.name, in: target)) == nil
        {
            gaps.append(
                "the copy of table \(name) gets no columns, or those of another table, unless \(SchemasTopic.name) is copied too"
            )
        }
        guard own[TopicSettings.lakeName] != nil else { return gaps }
        if hasCopy, try values(in: target)[TopicSettings.lakeName] != nil { return gaps }
        let partitions: [PartitionName] = topic.partitions.map {
            PartitionName(name, $0.partitionIndex)
        }
        guard try source.offsets(.beginning, of: partitions).contains(where: { $1.offset > .zero })
        else { return gaps }
        return gaps + [
            "the log of topic \(name) has lost its oldest records, so its copy lacks the rows that only its lake table has"
        ]
    }
}
