import Avro
import SchemaClient
import SchemaCore
import Syscalls

/// The work on the versions of a subject that is the same for the plans of all of them.
///
/// Threads share it. They work under its locks, because each would otherwise hold its own copy of the same result.
final class LineageCache: Sendable {
    /// Which fields are the same in the versions of one record.
    struct Matches {
        fileprivate let records: [[SourceField]]
        /// For each version, which field of the history each of its fields is.
        fileprivate(set) var places: [[Int]] = []
        /// For each version, how many fields the history has after it.
        fileprivate(set) var counts: [Int] = []
        fileprivate(set) var history: FieldHistory = FieldHistory()
    }

    private struct Key: Hashable {
        let version: Int
        let types: [Int]
        var name: [UInt8] = []
    }

    let schemas: [MappedSchema]
    let mapping: MappingVersion
    private let levels: Lock<BoundedCache<Key, SourceField>>
    private let matches: Lock<BoundedCache<[Int], Matches>>
    private let defaults: Lock<BoundedCache<Key, SourceField?>>

    /// About the memory of a mapped leaf.
    private static let leafBytes: Int = 512
    private static let minLeaves: Int = (32 << 20) / leafBytes
    /// A plan holds a record in all its versions at once, so a limit that ignored their number would save no memory.
    ///
    /// The widest table fits, together with its records.
    private static let leavesPerVersion: Int = 2 * ColumnBudget.table.maxLeaves

    init(_ versions: [any Schema], mapping: MappingVersion) {
        schemas = versions.map { MappedSchema($0, version: mapping) }
        self.mapping = mapping
        let limit = max(Self.minLeaves, versions.count * Self.leavesPerVersion)
        levels = Lock(BoundedCache(limit: limit))
        matches = Lock(BoundedCache(limit: limit))
        defaults = Lock(BoundedCache(limit: Self.minLeaves / 8))
    }

    /// Maps one level of a type's records.
    func level(_ type: Int, of version: Int) throws(SchemaError) -> SourceField {
        let key = Key(version: version, types: [type])
        return try levels.withLock { levels throws(SchemaError) in
            if let known = levels[key] { return known }
            let field = try schemas[version].field(type, .oneLevel)
            levels.keep(field, for: key, cost: 1 + field.leafCount)
            return field
        }
    }

    /// Matches the versions of a record, the oldest first.
    func match(_ versions: [SourceField]) -> Matches {
        let key: [Int] = versions.map(\.step.type)
        let records: [[SourceField]] = versions.map(\.parts)
        return matches.withLock { matches in
            if let known = matches[key],
                known.records.elementsEqual(records, by: FieldHistory.areAlike)
            {
                return known
            }
            var new = Matches(records: records)
            for fields in records {
                new.places.append(new.history.add(fields))
                new.counts.append(new.history.names.count)
            }
            matches.keep(new, for: key, cost: versions.reduce(0) { $0 + 1 + $1.leafCount })
            return new
        }
    }

    /// A field of the last of `records` with its default; nil if that is missing or null, or if no column could hold it.
    func initial(_ name: String, inside records: [Int], of version: Int) -> SourceField? {
        let key = Key(version: version, types: records, name: Array(name.utf8))
        return defaults.withLock { defaults in
            if let known = defaults[key] { return known }
            let field = Self.initial(name, inside: records, of: schemas[version])
            let bytes: Int = field?.initial?.payload.count ?? 0
            defaults.keep(
                field, for: key, cost: 1 + (field?.leafCount ?? 0) + bytes / Self.leafBytes)
            return field
        }
    }

    private static func initial(_ name: String, inside records: [Int], of schema: MappedSchema)
        -> SourceField?
    {
        guard let record = records.last,
            let (type, payload) = (schema.schema as? AvroSchema)?.encodedDefault(name, of: record),
            var field = try? schema.field(type, depth: 1, inside: records, .reading)
        else { return nil }
        var cells = Cells(fields: [])
        let plan = Plan(field, of: schema)
        do { try unsafe plan.fill(payload.span.bytes, &cells) } catch { return nil }
        field.initial = (schema, payload)
        return field.named(name)
    }
}
