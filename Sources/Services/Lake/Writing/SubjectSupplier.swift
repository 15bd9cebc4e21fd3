package import ClusterBroker
package import ClusterMetadata
import Configuration
package import Fields
package import LakeColumns
package import SchemaClient
import SchemaCore
package import SchemaFormats
package import SchemaRegistry

/// Tells a table about the schemas of its topic's keys or values, from this broker's registry.
package final class SubjectSupplier: TableSupplier {
    /// What it throws until it has the registry.
    struct NotFetched: Error {}

    package internal(set) var schemas: Result<PartSchemas, any Error> = .failure(NotFetched())
    private var lineages = SharedLineages()

    package init() {}

    /// Takes the registry, after it has caught up; only tables of mapping 2 follow a subject name strategy.
    package func use(
        _ registry: RecordSchemas, for part: RecordPart, of topic: TopicImage, mapping: Int,
        on broker: BrokerCore
    ) {
        let settings = broker.configuration(of: topic).validation
        let wanted = part == .key ? settings.keyStrategy : settings.valueStrategy
        let strategy = mapping > 1 && TableSchemas.follows(wanted, on: broker) ? wanted : .topicName
        schemas = .success(
            PartSchemas(
                part, of: broker.image.mergedTable(of: topic.name) ?? topic.name, strategy,
                registry.catalog))
    }

    package func schema(_ identifier: SchemaIdentifier, mustBelong: Bool) throws -> SchemaLookup {
        try schemas.get().schema(identifier, mustBelong: mustBelong)
    }

    package func belongsToTopic(_ identifier: SchemaIdentifier, recordName: String?) throws -> Bool
    {
        try schemas.get().owns(identifier)
    }

    package func lineage(of identifier: SchemaIdentifier, recordName: String?) throws -> Lineage? {
        lineages.lineage(of: identifier, among: try schemas.get().lineage(of: identifier))
    }

    package func versions() throws -> [SubjectVersion] {
        let schemas = try schemas.get()
        do throws(RegistryError) {
            let latest = try schemas.latest()
            let id: Int32 = latest.registered.id ?? 0
            let earlier: [SubjectVersion] = try schemas.lineage(of: .id(id)).compactMap {
                guard let own = $0.registered.id, own != id, let time = $0.registered.timestamp
                else { return nil }
                return ($0.schema, own, time)
            }
            return earlier + [(latest.schema, id, latest.registered.timestamp ?? 0)]
        } catch {
            guard error.isUnusable else { throw error }
            throw SchemaError(error.description)
        }
    }
}
