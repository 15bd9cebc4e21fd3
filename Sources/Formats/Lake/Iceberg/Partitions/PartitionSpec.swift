package import Configuration
package import Encoding
package import Parquet

/// What all rows of a file have in common: a value for each field of a ``PartitionSpec``, or nil for null.
package typealias PartitionValue = [Bound?]

/// How a table's rows are divided among files.
package struct PartitionSpec: Equatable, Sendable {
    /// A transform of one column.
    package struct Part: Equatable, Sendable {
        package let id: Int
        package let name: String
        package let transform: PartitionTerm.Transform
        /// The column.
        ///
        /// It lies in no list or map.
        package let source: Field
        /// The type of the values.
        let type: ColumnType

        /// The partition value of a row, from the value of its column.
        package func value(for source: Bound?) -> Bound? {
            source.map { transform.apply(to: $0, of: self.source.type) }
        }
    }

    package let id: Int
    /// None if the table is not partitioned.
    package let parts: [Part]

    /// The spec as table metadata has it.
    package var json: JSON {
        let fields: [JSON] = parts.map { part in
            .object([
                ("name", .string(part.name)), ("transform", .string(part.transform.name)),
                ("source-id", JSON(part.source.id)), ("field-id", JSON(part.id)),
            ])
        }
        return .object([("spec-id", JSON(id)), ("fields", .array(fields))])
    }
}

extension PartitionSpec {
    /// Reads what ``json`` writes, for a table with these fields.
    package init(json: JSON, fields: [Field]) throws(TableError) {
        let sources = Self.sources(in: fields)
        let items = json["fields"]?.items ?? []
        parts = items.compactMap { item in
            guard let id = item["field-id"]?.smallInteger, let name = item["name"]?.string,
                let text = item["transform"]?.string,
                let transform = PartitionTerm.Transform(name: text),
                let sourceId = item["source-id"]?.smallInteger,
                let source = sources.first(where: { $0.field.id == sourceId })?.field,
                let type = transform.result(for: source.type)
            else { return nil }
            return Part(id: id, name: name, transform: transform, source: source, type: type)
        }
        guard let id = json["spec-id"]?.smallInteger, parts.count == items.count,
            Set(parts.map(\.id)).count == parts.count, Set(parts.map(\.name)).count == parts.count
        else { throw .unreadable("Strom cannot write the partition spec \(json.text)") }
        self.id = id
    }

    /// The parts for those terms that have a fitting column, and why each of the others is left out.
    ///
    /// A part keeps the id that it has in one of the `known` specs, or gets the one after `lastId`.
    static func parts(
        for terms: [PartitionTerm], of fields: [Field], known: [PartitionSpec], lastId: inout Int
    ) -> (parts: [Part], problems: [String]) {
        let sources = sources(in: fields)
        let old = known.flatMap(\.parts)
        var parts: [Part] = []
        var problems: [String] = []
        for term in terms {
            let transform = term.transform
            guard let source = sources.first(where: { $0.path == term.column })?.field else {
                problems.append("the table has no column \(term.column)")
                continue
            }
            guard let type = transform.result(for: source.type) else {
                problems.append("\(transform.name) does not take the type of \(term.column)")
                continue
            }
            func isSame(_ part: Part) -> Bool {
                part.source.id == source.id && part.transform == transform
            }
            // Iceberg's Java library refuses two time transforms of the same column.
            if transform.isPeriod,
                parts.contains(where: { $0.source.id == source.id && $0.transform.isPeriod })
            {
                problems.append("\(term.column) has two transforms of time")
                continue
            }
            if let part = old.last(where: isSame) {
                parts.append(part)
                continue
            }
            var name = term.column + transform.suffix
            let columns: [String] = transform == .identity ? [] : sources.map(\.path)
            while columns.contains(name) || (old + parts).contains(where: { $0.name == name }) {
                name += "_"
            }
            lastId += 1
            parts.append(
                Part(id: lastId, name: name, transform: transform, source: source, type: type))
        }
        return (parts, problems)
    }

    /// All fields outside lists and maps, with dots between the names that lead to them.
    private static func sources(
        in fields: [Field], under prefix: String = ""
    ) -> [(path: String, field: Field)] {
        fields.flatMap { field -> [(path: String, field: Field)] in
            let path = prefix + field.name
            guard case .struct(let inner) = field.type else { return [(path, field)] }
            return [(path, field)] + sources(in: inner, under: path + ".")
        }
    }
}

extension TableMetadata {
    /// The names of the decimal columns that these terms would truncate.
    package func truncatedDecimals(among terms: [PartitionTerm]) -> [String] {
        var lastId: Int = 0
        return PartitionSpec.parts(for: terms, of: fields, known: [], lastId: &lastId).parts
            .compactMap {
                guard case .truncate = $0.transform, case .decimal = $0.source.type else {
                    return nil
                }
                return $0.source.name
            }
    }
}

extension PartitionTerm.Transform {
    fileprivate var isPeriod: Bool { [.year, .month, .day, .hour].contains(self) }
}
