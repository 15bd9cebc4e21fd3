import Avro
import Protobuf
package import SchemaCore

/// The versions of a record's subject, from which its fields get their other names and their defaults.
package struct Lineage {
    package let versions: [any Schema]
    package let own: Int
    /// What it shares with other lineages of the same versions.
    var cache: LineageCache?

    /// Takes the versions, the oldest first, and the position of the record's schema among them.
    package init(versions: [any Schema], own: Int) {
        precondition(versions.indices.contains(own), "the record's schema is one of the versions")
        self.versions = versions
        self.own = own
    }

    /// The names of each renamed field at any depth; fields that have shared a name are in one group.
    package var synonyms: [[String]] {
        var groups: [Set<String>] = []
        func join(_ names: Set<String>) {
            guard names.count > 1 else { return }
            let all = groups.reduce(names) { $1.isDisjoint(with: names) ? $0 : $0.union($1) }
            groups = groups.filter { $0.isDisjoint(with: names) } + [all]
        }
        var messages: [String: FieldHistory] = [:]
        for schema in versions {
            for field in (schema as? AvroSchema)?.types.flatMap(\.fields) ?? [] {
                join(Set([field.name] + field.aliases))
            }
            let mapped = MappedSchema(schema)
            for (type, layout) in ((schema as? ProtobufSchema)?.types.messages ?? []).enumerated() {
                guard let record = try? mapped.field(type, .oneLevel), record.kind == .record
                else { continue }
                _ = messages[layout.fullName, default: FieldHistory()].add(record.parts)
            }
        }
        for names in messages.values.flatMap(\.names) {
            join(Set(names.map { String(decoding: $0, as: UTF8.self) }))
        }
        return groups.map { $0.sorted() }.sorted { $0[0] < $1[0] }
    }

    /// The renames and defaults by which these paths, passing through arrays, read the records of the own version.
    ///
    /// If a new version changes the result, the paths have other values in those records than before.
    package func inheritance(of paths: [[PathStep]]) -> [String] {
        let schema = MappedSchema(versions[own])
        let list = PathList(paths, entersArrays: true)
        let roots =
            (versions[own] as? ProtobufSchema).map { Array($0.types.messages.indices) }
            ?? (versions[own] as? AvroSchema).map { [$0.root] } ?? []
        return roots.flatMap { type in
            (try? Selection(list, from: list.starts, type, of: schema, self))?.inherited ?? []
        }
    }
}

/// Follows the fields of one record through its versions, by the rule by which they find their columns.
struct FieldHistory {
    private var columns: [Column] = []
    /// All names of each field, the oldest first.
    private(set) var names: [[[UInt8]]] = []

    /// Adds the next version, and returns which field of the history each of its fields is.
    mutating func add(_ fields: [SourceField]) -> [Int] {
        // A Protobuf number under another name and with another type is another field.
        let found = Evolution.match(fields, columns) { field, column in
            field.scope.isEmpty || column.keys.contains(field.key)
                || Self.kind(field) == column.kind
        }
        return zip(fields, found).map { field, found in
            let place = found ?? columns.count
            if found == nil {
                columns.append(Column(id: place, name: field.name, kind: Self.kind(field)))
                names.append([])
            }
            columns[place].kind = Self.kind(field)
            columns[place].keys += field.newKeys(for: columns[place])
            let own = [field.key] + (field.scope.isEmpty ? field.aliases : [])
            names[place] += own.filter { !names[place].contains($0) }
            return place
        }
    }

    /// Whether two versions are equal in all that `add` looks at.
    static func areAlike(_ some: [SourceField], _ others: [SourceField]) -> Bool {
        if some.span.isIdentical(to: others.span) { return true }
        return some.elementsEqual(others) {
            ($0.key, $0.aliases, $0.otherNames, $0.scope, kind($0))
                == ($1.key, $1.aliases, $1.otherNames, $1.scope, kind($1))
        }
    }

    private static func kind(_ field: SourceField) -> Column.Kind {
        // A `float` and a `double` share a column, so they count as one type.
        field.isCut ? .record : field.kind == .float ? .double : field.kind
    }
}
