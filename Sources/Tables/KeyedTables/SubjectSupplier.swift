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
    /// Chooses the last of the live versions that gives the table columns; nil stands for the newest.
    package var lastVersion: (([CompiledSchema]) -> CompiledSchema?)?
    private var lineages = SharedLineages()

    package init() {}

    /// See `PartSchemas.shrink()`.
    package func shrink() -> Int {
        guard case .success(let known) = schemas else { return 0 }
        let byteCount: Int = known.shrink()
        if byteCount == 0 { lineages = SharedLineages() }
        return byteCount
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

    /// Returns a schema's lineage without the versions of an earlier table; nil if the schema is one of those.
    package func currentLineage(of identifier: SchemaIdentifier) throws -> Lineage? {
        let schemas: PartSchemas = try schemas.get()
        return lineages.lineage(
            of: identifier, among: try schemas.lineage(of: identifier).filter(schemas.isCurrent))
    }

    package func versions() throws -> [SubjectVersion] {
        let live: [CompiledSchema] = try liveVersions()
        let last: CompiledSchema? = lastVersion?(live)
        return live[...(live.firstIndex { $0 === last } ?? live.count - 1)].map {
            ($0.schema, $0.registered.id ?? 0, $0.registered.timestamp ?? 0)
        }
    }

    /// The versions that are not deleted, the oldest first; it throws a `SchemaError` if there is none.
    package func liveVersions() throws -> [CompiledSchema] {
        let schemas = try schemas.get()
        do throws(RegistryError) {
            let latest = try schemas.latest()
            let id: Int32 = latest.registered.id ?? 0
            return try schemas.lineage(of: .id(id)).filter {
                $0.registered.id ?? id != id && $0.registered.timestamp != nil
            } + [latest]
        } catch {
            guard error.isUnusable else { throw error }
            throw SchemaError(error.description)
        }
    }
}
