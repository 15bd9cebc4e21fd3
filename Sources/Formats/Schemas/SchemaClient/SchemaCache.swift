package import SchemaCore
package import SchemaFormats
import Syscalls

/// The parsed schemas of a broker, which the registry, validation, the HTTP API, indexes and tables share.
///
/// A schema is found by its text and the texts that it refers to. An entry therefore never goes stale, and gives
/// nobody a schema whose text they could not read.
package final class SchemaCache: Sendable {
    private struct Key: Hashable {
        let type: SchemaType
        /// These are bytes, because Swift takes some different strings for equal.
        let texts: [[UInt8]]
    }

    private let entries = Lock(BoundedCache<Key, any Schema>(limit: maxBytes))

    /// The limit on `memory`, which is enough for some hundred schemas of a usual size.
    private static let maxBytes: Int = 8 << 20

    package init() {}

    /// The bytes that it holds, roughly.
    package var memory: Int { entries.withLock { $0.sum } }

    /// Parses a schema unless the cache has it; no lock is held meanwhile.
    package func parse(_ text: String, as type: SchemaType, references: [SchemaSource])
        throws(SchemaError) -> any Schema
    {
        let texts = ([text] + references.flatMap { [$0.name, $0.text] }).map { Array($0.utf8) }
        let key = Key(type: type, texts: texts)
        if let known = entries.withLock({ $0[key] }) { return known }
        let schema = try type.parse(text, references: references)
        let cost = texts.reduce(2048) { $0 + 16 * $1.count }
        if cost <= Self.maxBytes { entries.withLock { $0.keep(schema, for: key, cost: cost) } }
        return schema
    }
}
