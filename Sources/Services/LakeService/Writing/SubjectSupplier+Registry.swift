package import ClusterBroker
package import ClusterMetadata
import Configuration
package import KeyedTables
import SchemaClient
package import SchemaFormats
package import SchemaRegistry
import TableWriting

extension SubjectSupplier {
    /// Takes the registry, after it has caught up; only tables of mapping 2 follow a subject name strategy.
    package func use(
        _ registry: RecordSchemas, for part: RecordPart, of topic: TopicImage, mapping: Int,
        on broker: BrokerCore
    ) {
        if part == .value { follow(topic.definition) }
        let settings = broker.configuration(of: topic).validation
        let wanted = part == .key ? settings.keyStrategy : settings.valueStrategy
        let strategy = mapping > 1 && TableSchemas.follows(wanted, on: broker) ? wanted : .topicName
        let own: PartSchemas = PartSchemas(
            part, of: broker.image.mergedTable(of: topic.name) ?? topic.name, strategy,
            registry.catalog)
        own.firstVersion = topic.definition.firstVersions.dropFirst(part == .key ? 0 : 1).first ?? 1
        schemas = .success(own)
    }
}
