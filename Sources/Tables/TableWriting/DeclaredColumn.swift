package import Encoding
package import Fields

/// A column as a statement declares it or a file needs it, or a part of one.
package struct DeclaredColumn: Equatable {
    /// The type of a column.
    package enum Kind: String, CaseIterable {
        case boolean, int, long, float, double, decimal, string, binary
        case date, timestamp, timestamptz, timeMillis, timestampNanos, localNanos
        case `struct`, list, map
        /// Any other type, which no schema is generated for; a statement that names it declares the struct that stores a Variant.
        case variant
        /// Only a producer's schema gives a column one of these types.
        case json, extra, union, timeMicros, timeNanos

        /// The types that a statement can give a column.
        static var declarable: ArraySlice<Kind> { allCases.prefix { $0 != .json } }
    }

    package var name: String
    package var kind: Kind
    package var isRequired: Bool = false
    package var precision: Int = 0
    package var scale: Int = 0
    /// The fields of a struct, the element of a list, or the key and the value of a map.
    package var fields: [DeclaredColumn] = []
    /// Its other names, in a field of Avro or in the schemas of a table.
    package var aliases: [String] = []
    var hasDefault: Bool = false

    package init(
        name: String, kind: Kind, isRequired: Bool = false, precision: Int = 0, scale: Int = 0,
        fields: [DeclaredColumn] = [], aliases: [String] = []
    ) {
        self.name = name
        self.kind = kind
        self.isRequired = isRequired
        self.precision = precision
        self.scale = scale
        self.fields = fields
        self.aliases = aliases
    }

    /// Its name, and those that it had in earlier versions.
    var names: [String] { [name] + aliases }

    /// A broker gives a wider schema no columns at all.
    package static let maxLeaves: Int = 2000

    /// Each object of plain JSON has a further column for the members that it does not declare.
    private func leafCount(in generator: SchemaGenerator) -> Int {
        let others: Int = generator == .plainJSON && kind == .struct ? 1 : 0
        return max(1, fields.reduce(others) { $0 + $1.leafCount(in: generator) })
    }

    /// Throws if a table cannot have all these columns.
    static func checkCount(of columns: [DeclaredColumn], in generator: SchemaGenerator)
        throws(TableWriteError)
    {
        let root: DeclaredColumn = DeclaredColumn(name: "", kind: .struct, fields: columns)
        guard root.leafCount(in: generator) > maxLeaves else { return }
        throw TableWriteError(
            .invalidRequest,
            "a table can have \(maxLeaves) columns, with the fields inside them"
                + (generator == .plainJSON
                    ? "; in plain JSON, the row and each object in it count as one more" : ""))
    }

    /// Its type for people, such as `decimal(18,2)` or `list<string>`.
    package var typeName: String {
        switch kind {
        case .decimal: "decimal(\(precision),\(scale))"
        case .list, .map: "\(kind.rawValue)<\(fields.map(\.typeName).joined(separator: ", "))>"
        case .struct, .union:
            "\(kind.rawValue)<\(fields.map { "\($0.name) \($0.typeName)" }.joined(separator: ", "))>"
        case .extra: "json"
        default: kind.rawValue
        }
    }
}

extension DeclaredColumn {
    /// Reads an object with `name` and `type`, and with `required`, `precision`, `scale` and `fields` where they apply.
    package init(_ json: JSON) throws(TableWriteError) {
        let name: String = json["name"]?.string ?? ""
        func invalid(_ reason: String) -> TableWriteError {
            TableWriteError(.invalidRequest, "the column \(name.prefix(200)) \(reason)")
        }
        let known: [String] = ["name", "type", "required", "precision", "scale", "fields"]
        guard !name.isEmpty else {
            throw TableWriteError(.invalidRequest, "each column must be an object with a name")
        }
        if let (other, _) = json.members?.first(where: { !known.contains($0.0) }) {
            throw invalid("has the member \(other.prefix(200)), which is not known")
        }
        guard let kind = json["type"]?.string.flatMap(Kind.init), Kind.declarable.contains(kind)
        else {
            throw invalid(
                "needs one of the types "
                    + Kind.declarable.map(\.rawValue).joined(separator: ", "))
        }
        self.init(
            name: name, kind: kind == .variant ? .struct : kind,
            isRequired: json["required"]?.boolean ?? false)
        // Every open object has this column for its other members.
        fields = try (json["fields"]?.items ?? []).map(DeclaredColumn.init).filter {
            kind != .struct || $0.name != "__extra"
        }
        for index in fields.indices { fields[index].isRequired = false }
        let counts: ClosedRange<Int> =
            kind == .struct ? 1...Int.max : kind == .list ? 1...1 : kind == .map ? 2...2 : 0...0
        guard counts ~= fields.count else {
            throw invalid("has the wrong number of fields for its type")
        }
        guard kind != .map || fields[0].kind == .string else {
            throw invalid("cannot be stored: it is a map whose keys are no strings")
        }
        if kind == .variant {
            fields = Variant.fieldNames.map { DeclaredColumn(name: $0, kind: .binary) }
        }
        guard kind == .decimal else { return }
        precision = Int(json["precision"]?.integer ?? 0)
        scale = Int(json["scale"]?.integer ?? 0)
        guard 1...38 ~= precision, 0...precision ~= scale else {
            throw invalid("needs a precision from 1 to 38, and a scale that is not greater")
        }
    }
}

extension DeclaredColumn {
    /// The field of a struct that a column stands for.
    package func field(of column: Column?) -> DeclaredColumn? {
        guard let name = column?.sourceNames.last else { return nil }
        return fields.first { $0.name == name }
    }
}
