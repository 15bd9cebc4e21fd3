import ClusterBroker
import ClusterMetadata
package import SchemaClient
import SchemaFormats
package import SchemaRegistry
import SchemaService

/// Finds the created tables that are older than their mark: their subject has a live version named `strom.table.Value`.
///
/// The leader of `_schemas` does that only while the controller asks for it. A deleted table leaves its subjects, so a
/// later search would also find a topic that Kafka's protocol has created under the same name.
package enum UnmarkedTables {
    private static let recordName: String = "strom.table.Value"
    /// Each table takes a request, so a round reports only so many.
    private static let maxReports: Int = 200

    /// Reports some of the tables, or that none is left; it does not wait.
    static func report(on broker: BrokerCore) {
        let image: MetadataImage = broker.image
        guard image.hasUnmarkedTables,
            let stored = image.topics[SchemasTopic.name],
            stored.partition(0)?.leader == broker.nodeID,
            let registry = broker.service(RegistryService.self)
        else { return }
        guard let schemas = registry.currentSchemas(on: broker) else {
            // The question makes the registry read its topic.
            return registry.schemas(on: broker) { _ in }
        }
        var count: Int = 0
        for topic in image.topics.all where topic.mayBeUnmarkedTable && count < maxReports {
            guard let isTable = try? hasGeneratedSchema(topic.name, in: schemas) else { return }
            guard isTable else { continue }
            broker.report(.unmarkedTable(keepsRetention: broker.namesRetention), of: topic.id)
            count += 1
        }
        if count == 0 { broker.report(.allTablesMarked, of: stored.id) }
    }

    /// Whether the subject of a topic shows that it is a created table.
    package static func hasGeneratedSchema(_ topic: String, in schemas: RecordSchemas)
        throws(RegistryError) -> Bool
    {
        // A deleted version has no timestamp. The text is searched first, so that other schemas are not parsed.
        try schemas.history(of: RecordPart.value.subject(of: topic)).contains { version in
            version.timestamp != nil && version.text.contains("strom.table")
                && (try? schemas.catalog.compile(version, named: topic).recordName) == recordName
        }
    }
}
