import Configuration
import Fields
import SchemaClient
import SchemaCore
import SchemaFormats
import SchemaRegistry

/// The schemas of a merged table's values.
///
/// Schemas come from the last snapshot of the registry. A schema counts as missing only if that snapshot was taken after the
/// change was read; otherwise `Outdated` is thrown.
final class ValueSchemas: SchemaSupplier {
    /// The registry must catch up first.
    struct Outdated: Error {}

    private let topic: String
    private let strategy: SchemaValidation.Strategy
    private var known: PartSchemas?
    private var isCurrent: Bool = false
    private var knownType: SchemaType??

    init(of topic: String, _ strategy: SchemaValidation.Strategy) {
        self.topic = topic
        self.strategy = strategy
    }

    func schemas(in registry: RecordSchemas) -> PartSchemas {
        PartSchemas(.value, of: topic, strategy, registry.catalog)
    }

    func use(_ latest: PartSchemas) {
        known = latest
        isCurrent = true
        knownType = nil
    }

    /// Notes that further changes have been read.
    func expire() { isCurrent = false }

    /// Returns `error` if the known schemas are up to date, and otherwise `Outdated`, since a newer schema may allow the change.
    func refusal(_ error: DataError) -> any Error { isCurrent ? error : Outdated() }

    private var schemas: PartSchemas {
        get throws {
            guard let known else { throw Outdated() }
            return known
        }
    }

    func compiled(_ identifier: SchemaIdentifier) throws -> CompiledSchema {
        let schemas: PartSchemas = try schemas
        do throws(RegistryError) { return try schemas.schema(identifier) } catch {
            throw error.isUnusable ? refusal(DataError(.unusableSchema)) : Outdated()
        }
    }

    /// Whether a schema is a version of one of the table's subjects.
    func owns(_ identifier: SchemaIdentifier) throws -> Bool { try schemas.owns(identifier) }

    /// The known versions of the subject that is named after the table, the oldest first; none under another strategy.
    var ownVersions: [CompiledSchema] { (try? listVersions()) ?? [] }

    /// The language of the last of those.
    var newestType: SchemaType? {
        if let knownType { return knownType }
        guard let versions = try? listVersions() else { return nil }
        knownType = .some(versions.last?.type)
        return versions.last?.type
    }

    private func listVersions() throws -> [CompiledSchema] {
        guard strategy == .topicName, let known else { return [] }
        do throws(RegistryError) { return try known.versions() } catch {
            guard error.isMissing else { throw error }
            return []
        }
    }

    /// See `PartSchemas.shrink()`.
    func shrink() -> Int { known?.shrink() ?? 0 }

    /// The versions of a schema's subject, the newest first.
    func versions(of identifier: SchemaIdentifier) throws -> [CompiledSchema] {
        try schemas.lineage(of: identifier).reversed()
    }

    // MARK: SchemaSupplier

    func schema(_ identifier: SchemaIdentifier, mustBelong: Bool) throws -> SchemaLookup {
        let found: SchemaLookup = try schemas.schema(identifier, mustBelong: mustBelong)
        if case .missing = found, !isCurrent { throw Outdated() }
        return found
    }

    func belongsToTopic(_ identifier: SchemaIdentifier, recordName: String?) throws -> Bool {
        try schemas.owns(identifier)
    }

    func lineage(of identifier: SchemaIdentifier, recordName: String?) throws -> Lineage? {
        try schemas.lineage(of: identifier, recordName: recordName)
    }
}
