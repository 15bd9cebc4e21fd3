package import Fields
package import LakeColumns
package import SchemaClient
import SchemaCore
package import SchemaFormats

/// Tells a table about the schemas of its topic's keys or values, from this broker's registry.
package final class SubjectSupplier: TableSupplier {
    /// What it throws until it has the registry.
    package struct NotFetched: Error {}

    package var schemas: Result<PartSchemas, any Error> = .failure(NotFetched())
    private var lineages = SharedLineages()

    package init() {}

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
