import Configuration
import Encoding
import Fields
import KafkaMessages
import KafkaProtocol
import KeyedTables
import LakeColumns
import RowPages
import SchemaClient
import SchemaFormats
import ServiceMessages

/// A filter that lists the keys of all rows that can pass it, so that the index can find them.
///
/// The filter is still applied to those rows. So a lookup may find too many, but it must miss none.
struct KeyCondition {
    private let table: OpenTable
    private let names: [String]
    private let keys: [[JSON]]
    /// The versions of the key's subject; each is asked by itself, because keys of different types can have equal columns.
    private var schemaIDs: [Int32] = []

    private static let maxVersions: Int = 16

    /// Nil if the topic has no index, or its filter does not fix the whole key.
    init?(of table: OpenTable) throws {
        // A mistake in the filter is reported with the page.
        guard table.hasIndex, !table.query.filter.isEmpty,
            let filter = try? RowSelection(of: table).filter()
        else {
            return nil
        }
        self.table = table
        if let literals = filter.fixedValues(ofField: RecordColumn.key.id) {
            guard literals.count <= LookUpKeysRequest.maxKeys else { return nil }
            names = ["__key"]
            keys = literals.compactMap {
                if case .bytes(let bytes) = $0 { [.string(Base64.text(bytes))] } else { nil }
            }
            return
        }
        var keys: [[JSON]] = [[]]
        for (_, column) in table.keyColumns {
            guard [.long, .string].contains(column.kind),
                let literals = filter.fixedValues(ofField: column.id),
                keys.count * literals.count <= LookUpKeysRequest.maxKeys
            else { return nil }
            keys = keys.flatMap { key in literals.compactMap(Self.json).map { key + [$0] } }
        }
        self.keys = keys
        names = table.keyColumns.map(\.name)
        guard !names.isEmpty else { return nil }
        guard table.modes.key != .string else { return }
        let versions: [CompiledSchema] = try table.supplier(of: .key).schemas.get().versions()
        guard table.modes.key == .auto, versions.count <= Self.maxVersions,
            versions.allSatisfy(Self.hasOnlyColumns),
            table.configuration.validation.keyStrategy == .topicName
        else { return nil }
        schemaIDs = versions.compactMap(\.registered.id)
    }

    private static func json(_ literal: ColumnFilter.Literal) -> JSON? {
        switch literal {
        case .integer(let number, let isExact): isExact ? Int64(exactly: number).map(JSON.int) : nil
        case .bytes(let bytes): String(validating: bytes, as: UTF8.self).map(JSON.string)
        case .floating: nil
        }
    }

    /// Whether two keys of this schema cannot differ outside their columns.
    private static func hasOnlyColumns(_ version: CompiledSchema) -> Bool {
        guard version.type == .json else { return TableColumns.hasOneRoot(version.schema) }
        let schema: JSON? = JSON(reading: Array(version.registered.text.utf8))
        return schema?["additionalProperties"] == .bool(false)
            && schema?["patternProperties"] == nil
    }

    /// Returns the sorted offsets of the keys' rows in a partition; nil if the index cannot tell what they were at `snapshot`.
    func offsets(
        before snapshot: Offset, in partition: Int32,
        ask: @escaping (LookUpKeysRequest) throws -> LookUpKeysResponse
    )
        throws -> [Int64]?
    {
        let finder: KeyFinder = KeyFinder(in: table) { pattern in
            var request: LookUpKeysRequest = pattern
            request.partitions = [partition]
            return [try ask(request)]
        }
        var hits: [LookUpKeysResponse.Hits] = []
        do {
            // Keys without a frame are asked for in any case, since producers may have changed their converter.
            for encoding in [KeyFinder.KeyEncoding.plain]
                + schemaIDs.map(KeyFinder.KeyEncoding.schema)
            {
                try finder.find(Array(keys.enumerated()), by: names, as: encoding) { _, found in
                    hits += found.hits.map { hit in
                        var small: LookUpKeysResponse.Hits = hit
                        small.body = Array(hit.body.prefix(1))
                        return small
                    }
                }
            }
        } catch {
            // The index may be unfinished, and the snapshot has the same rows.
            try table.call.proceed()
            return nil
        }
        guard hits.allSatisfy({ $0.offset < snapshot.rawValue && !$0.isAmbiguous }) else {
            return nil
        }
        return Set(hits.filter { !$0.body.isEmpty }.map(\.offset)).sorted()
    }
}
