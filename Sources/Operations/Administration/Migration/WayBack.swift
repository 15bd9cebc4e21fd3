import enum ClusterMetadata.SchemasTopic
import Configuration
package import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security

/// What a cluster has, as far as it matters for a copy to Apache Kafka by MirrorMaker 2.
package struct WayBack {
    /// A topic of users.
    struct Topic {
        let name: String
        /// The settings that it has or implies with another value than the default, and Kafka's that it inherits so.
        var settings: [String: String] = [:]
        /// Whether consumers still get the records that a rescaling has moved, in their old partitions.
        var servesMovedKeys: Bool = false
        /// Whether its lake table has older rows than its log.
        var hasRowsOnlyInLake: Bool = false
        /// Whether rows were deleted from its table, whose records consumers may still get.
        var hasDeletedRows: Bool = false
    }

    package var clusterID: String = ""
    var topics: [Topic] = []
    var hasSchemas: Bool = false
    var hidesTopics: Bool = false
    /// The names of the settings that are not at their default in some broker.
    var brokerSettings: Set<String> = []
    var groups: [GroupListing] = []
    /// The names of the settings that share groups have set.
    var groupSettings: Set<String> = []
    var acls: [Acl] = []
    var users: [String] = []
    /// The ids of the prepared transactions.
    var prepared: [String] = []
}

extension WayBack {
    /// Asks the cluster; a refusal is thrown, because the findings would then be incomplete.
    package init(of client: KafkaClient) throws(ClientError) {
        let metadata: MetadataResponse = try client.metadata(of: nil)
        clusterID = metadata.clusterId ?? ""
        hasSchemas = metadata.topics.contains { $0.name == SchemasTopic.name }
        hidesTopics = try client.mayHideTopics()
        topics = try Self.topics(metadata.topics.filter(\.isListed), by: client)
        for broker in metadata.brokers {
            brokerSettings.formUnion(try Self.changed(in: .broker(broker.nodeId), by: client))
        }
        groups = try client.groups()
        for group in groups where group.isShare {
            groupSettings.formUnion(try Self.changed(in: .group(group.id), by: client))
        }
        do throws(ClientError) {
            acls = try client.acls(matching: AclFilter())
        } catch {
            guard case .refused(.securityDisabled, _, _) = error else { throw error }
        }
        users = try client.users().map(\.name)
        prepared = try client.transactions().filter { $0.preparedTimeMs != nil }.map(\.id)
    }

    private static func changed(in resource: ConfigResource, by client: KafkaClient)
        throws(ClientError) -> [String]
    {
        try client.configs(of: resource).filter {
            $0.configSource != ConfigSource.fallback.rawValue
        }.map(\.name)
    }

    private static func topics(_ all: [MetadataResponse.Topics], by client: KafkaClient)
        throws(ClientError) -> [Topic]
    {
        let reports: [String: [SettingReport]] = try client.configs(
            nil, ofTopics: all.compactMap(\.name), requiringAll: true)
        let deletions: [String: [SettingReport]] = try client.configs(
            [DeletedRows.revisionName], ofTopics: Array(reports.keys))
        var topics: [Topic] = []
        for described in all {
            guard let name = described.name, name != SchemasTopic.name else { continue }
            var topic: Topic = Topic(name: name)
            for report in reports[name] ?? []
            where !report.hasDefaultValue && (report.isOfTopic || Setting.isKafkas(report.name)) {
                topic.settings[report.name] = report.value
            }
            topic.hasDeletedRows = deletions[name]?.isEmpty == false
            topic.servesMovedKeys = described.isRescaled && !described.hidesMovedKeys
            if topic.settings[TopicSettings.lakeName] != nil {
                let starts: [PartitionName: FoundOffset] = try client.offsets(
                    .beginning,
                    of: described.partitions.map { PartitionName(name, $0.partitionIndex) })
                topic.hasRowsOnlyInLake = starts.contains { $1.offset > .zero }
            }
            topics.append(topic)
        }
        return topics
    }
}
