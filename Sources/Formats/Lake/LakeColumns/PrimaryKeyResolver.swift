import Encoding
package import Fields
package import KafkaProtocol
import SchemaCore
import SchemaFormats

/// Decides which keys of an upsert table are equal, by decoding them with `TopicKeys` and the schemas that the table lists.
///
/// The table's index stores hashes of keys, so a key's identity must not change unnoticed when the registry does. The table
/// therefore lists the schemas of its keys, a new one is committed before its first row, and ``mark`` is a digest of the list.
/// A schema that is the only one of its name, and encodes each key in only one way, is left out, so its keys are not decoded.
package struct PrimaryKeyResolver {
    /// Changes whenever the identity of a key may change; empty while all keys are their bytes.
    package private(set) var mark: String = ""
    private let schemas: ListedSchemas = ListedSchemas()
    private let keys: TopicKeys
    private let headerName: [UInt8] = Array(RecordPart.key.header.utf8)

    private final class ListedSchemas: SchemaSupplier {
        var all: [(identifier: SchemaIdentifier, schema: any Schema, lineage: Lineage?)] = []

        func schema(_ identifier: SchemaIdentifier, mustBelong: Bool) -> SchemaLookup {
            all.first { $0.identifier == identifier }.map { .found($0.schema, id: nil) }
                ?? .missing(reason: "")
        }

        func belongsToTopic(_ identifier: SchemaIdentifier, recordName: String?) -> Bool { true }

        func lineage(of identifier: SchemaIdentifier, recordName: String?) -> Lineage? {
            all.first { $0.identifier == identifier }?.lineage
        }
    }

    /// Creates an instance that compares keys by their bytes alone.
    package init() { keys = TopicKeys(schemas) }

    /// Compiles the table's key schemas, and throws what the supplier throws.
    package init(of table: TableColumns, _ supplier: any TableSupplier) throws {
        self.init()
        let changed: [KeySchema] = table.changedKeySchemas
        let listed: [KeySchema] = table.keySchemas ?? []
        keys.firstName = listed.first { $0.use.identifier == nil && !$0.name.isEmpty }?.name ?? ""
        var known: [JSON] = [JSON(keys.firstName)]
        for key in listed {
            guard let identifier = key.use.identifier,
                let schema = try supplier.schema(for: key.use)
            else { continue }
            let lineage: Lineage? = try table.lineage(for: key.use, from: supplier)
            guard
                let identity = try? KeyIdentity(schema, message: key.use.message, lineage: lineage),
                changed.contains(key) || !identity.hasOneEncoding
            else { continue }
            schemas.all.append((identifier, schema, lineage))
            known.append(key.json)
        }
        mark = "/" + KeySchema.digest(of: JSON.array(known).text)
    }

    /// Whether the header that names a key's schema matters.
    package var readsHeaders: Bool { !schemas.all.isEmpty }

    /// The encoding of the last key; nil if it was not decoded.
    package var form: KeyForm? { keys.form == .bytes ? nil : keys.form }

    /// Returns bytes that are equal for the same key.
    package func identity(of key: RawSpan, in record: borrowing Record) -> [UInt8] {
        var header: [UInt8]?
        if readsHeaders {
            record.forEachHeader { if $0.name.equals(headerName) { header = $0.value?.array } }
        }
        return identity(of: key, header: header)
    }

    /// Returns bytes that are equal for the same key, given the value of the header that names the key's schema.
    package func identity(of key: RawSpan, header: [UInt8]?) -> [UInt8] {
        let bytes: [UInt8] = key.array
        guard !mark.isEmpty, let identity = try? keys.identity(of: bytes, header: header) else {
            return bytes
        }
        return keys.rowKey(of: key, identity)
    }
}
