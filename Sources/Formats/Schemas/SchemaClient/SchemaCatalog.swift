import SchemaCore
package import SchemaFormats
import Syscalls

/// The schemas of a registry, ready for records.
///
/// Each is fetched once while the catalog has it.
package final class SchemaCatalog {
    private struct Key: Hashable {
        let identifier: SchemaIdentifier
        let subject: String
    }

    private enum Entry {
        case usable(CompiledSchema)
        case unusable(reason: String, since: Instant)
    }

    let directory: any SchemaDirectory
    private let cache: SchemaCache
    private var references: ReferenceResolver
    /// The cache, whose limit counts bytes of schema text.
    private var entries = BoundedCache<Key, Entry>(limit: maxTextBytes)
    /// At most so much memory is kept alive by its entries.
    private(set) var byteCount: Int = 0

    private static let maxTextBytes: Int = 32 << 20
    /// The minimum cost of an entry, which bounds the number of small and failed entries.
    private static let minCost = 4096
    /// After this time the registry is asked again for a schema that was not usable: a server may have lagged.
    private static let retryMs: Int64 = 60_000

    /// Creates a catalog for one call or job; in a broker, `cache` is the broker's.
    package init(_ directory: any SchemaDirectory, cache: SchemaCache = SchemaCache()) {
        self.directory = directory
        self.cache = cache
        references = ReferenceResolver(directory)
    }

    /// The schema that a record of this subject names.
    ///
    /// Throws ``RegistryError/unusable(_:)`` if the fault is the schema's, and not the registry's.
    package func schema(
        _ identifier: SchemaIdentifier, near subject: String
    ) throws(RegistryError) -> CompiledSchema {
        let key = Key(identifier: identifier, subject: subject)
        switch entries[key] {
        case .usable(let schema): return schema
        case .unusable(let reason, let since)
        where Instant.now().milliseconds(since: since) < Self.retryMs:
            throw .unusable(reason)
        default: break
        }
        do throws(RegistryError) {
            let schema = try compile(fetch(identifier, near: subject), named: "\(identifier)")
            entries.keep(.usable(schema), for: key, cost: Self.minCost + schema.size)
            byteCount += schema.byteCount
            return schema
        } catch {
            if case .unusable(let reason) = error {
                entries.keep(
                    .unusable(reason: reason, since: .now()), for: key, cost: Self.minCost)
                byteCount += Self.minCost
            }
            throw error
        }
    }

    /// Lets go of all schemas.
    func removeAll() {
        entries = BoundedCache(limit: Self.maxTextBytes)
        references = ReferenceResolver(directory)
        byteCount = 0
    }

    /// A version of a subject, or the latest for nil.
    ///
    /// The registry is asked each time.
    package func schema(of subject: String, version: Int?) throws(RegistryError) -> CompiledSchema {
        try compile(
            directory.schema(of: subject, version: version, deleted: false),
            named: "subject \(subject)")
    }

    private func fetch(
        _ identifier: SchemaIdentifier, near subject: String
    ) throws(RegistryError) -> RegisteredSchema {
        do throws(RegistryError) {
            return try directory.schema(identifier, near: subject)
        } catch {
            guard error.isMissing else { throw error }
            throw .unknown(identifier)
        }
    }

    /// Parses a schema, which need not be registered; errors call it by `name`.
    package func compile(
        _ schema: RegisteredSchema, named name: String
    ) throws(RegistryError) -> CompiledSchema {
        let sources: [SchemaSource]
        do throws(RegistryError) {
            sources = try references.sources(for: schema.references, of: schema.subject)
        } catch {
            guard case .unusable(let reason) = error else { throw error }
            throw .unusable("the schema of \(name) cannot be used: \(reason)")
        }
        do throws(SchemaError) {
            return try CompiledSchema(schema, sources: sources, cache)
        } catch {
            throw .unusable("the schema of \(name) cannot be used: \(error)")
        }
    }
}

extension RegistryError {
    /// The error for an id or a GUID that the registry has not given.
    package static func unknown(_ identifier: SchemaIdentifier) -> RegistryError {
        .unusable("the registry has no schema with \(identifier)")
    }
}
