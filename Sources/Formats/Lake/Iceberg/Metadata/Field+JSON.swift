package import Encoding
package import Parquet

/// Iceberg's JSON of schemas (Appendix C of its specification).
extension ColumnType {
    private static let primitives: [(name: String, type: ColumnType)] = [
        ("boolean", .boolean), ("int", .int), ("long", .long), ("float", .float),
        ("double", .double), ("date", .date), ("timestamp", .timestamp),
        ("timestamptz", .timestamptz), ("string", .string), ("binary", .binary),
        ("variant", .variant),
    ]

    /// The type as Iceberg writes it.
    ///
    /// A schema is a struct.
    package var icebergJSON: JSON {
        switch self {
        case .decimal(let precision, let scale): "decimal(\(precision), \(scale))"
        case .struct(let fields):
            .object([("type", "struct"), ("fields", .array(fields.map(Self.json(of:))))])
        case .list(let element):
            .object([
                ("type", "list"), ("element-id", JSON(element.id)),
                ("element", element.type.icebergJSON),
                ("element-required", .bool(element.isRequired)),
            ])
        case .map(let key, let value):
            .object([
                ("type", "map"), ("key-id", JSON(key.id)), ("key", key.type.icebergJSON),
                ("value-id", JSON(value.id)), ("value", value.type.icebergJSON),
                ("value-required", .bool(value.isRequired)),
            ])
        default: JSON(Self.primitives.first { $0.type == self }?.name)
        }
    }

    /// Reads what ``icebergJSON`` writes; nil for anything else, also for a type that Strom does not write.
    package init?(icebergJSON json: JSON) {
        func inner(_ name: String) -> Field? {
            guard let id = json[name + "-id"]?.smallInteger,
                let type = json[name].flatMap(ColumnType.init(icebergJSON:))
            else { return nil }
            return Field(
                id: id, name: name, type: type,
                isRequired: json[name + "-required"]?.boolean ?? true)
        }
        switch json["type"]?.string {
        case "struct":
            let items = json["fields"]?.items ?? []
            let fields = items.compactMap(Self.field(of:))
            guard !fields.isEmpty, fields.count == items.count else { return nil }
            self = .struct(fields)
        case "list":
            guard let element = inner("element") else { return nil }
            self = .list(element)
        case "map":
            guard let key = inner("key"), let value = inner("value") else { return nil }
            self = .map(key: key, value: value)
        default:
            guard let type = json.string.flatMap(Self.primitive(named:)) else { return nil }
            self = type
        }
    }

    var containsVariant: Bool { self == .variant || children.contains { $0.type.containsVariant } }

    private static func primitive(named name: String) -> ColumnType? {
        guard name.hasPrefix("decimal(") else { return primitives.first { $0.name == name }?.type }
        let numbers = name.split { !$0.isNumber }.compactMap { Int($0) }
        guard numbers.count == 2, 1...38 ~= numbers[0] else { return nil }
        return .decimal(precision: numbers[0], scale: numbers[1])
    }

    private static func json(of field: Field) -> JSON {
        .object([
            ("id", JSON(field.id)), ("name", .string(field.name)),
            ("required", .bool(field.isRequired)), ("type", field.type.icebergJSON),
        ])
    }

    private static func field(of json: JSON) -> Field? {
        guard let id = json["id"]?.smallInteger, let name = json["name"]?.string,
            let type = json["type"].flatMap(ColumnType.init(icebergJSON:))
        else { return nil }
        return Field(id: id, name: name, type: type, isRequired: json["required"]?.boolean == true)
    }
}

extension JSON {
    /// Returns the schema with the comments and identifier fields that other writers added to `old`.
    func keepingRemarks(of old: JSON?) -> JSON {
        guard let old else { return self }
        if let fields = items {
            let known: [JSON] = old.items ?? []
            let ids: [Int64?] = known.map { $0["id"]?.integer }
            return .array(
                fields.map {
                    $0.keepingRemarks(of: ids.firstIndex(of: $0["id"]?.integer).map { known[$0] })
                })
        }
        guard let members else { return self }
        let remarks = (old.members ?? []).filter { ["doc", "identifier-field-ids"].contains($0.0) }
        return .object(members.map { ($0.0, $0.1.keepingRemarks(of: old[$0.0])) } + remarks)
    }

    /// A number that fits Iceberg's `int`.
    var smallInteger: Int? { integer.flatMap(Int32.init(exactly:)).map(Int.init) }

    /// A count or a time.
    ///
    /// It is so small that sums of such numbers cannot overflow.
    var quantity: Int64? { integer.flatMap(Int64.init(quantity:)) }

    /// The members of an object that are strings.
    var texts: [String: String] {
        var texts: [String: String] = [:]
        for (name, value) in members ?? [] { texts[name] = value.string }
        return texts
    }

    /// An object with its members in the order of their names.
    init(texts: [String: String]) {
        self = .object(texts.keys.sorted().map { ($0, JSON(texts[$0])) })
    }
}

extension Int64 {
    /// Nil if the number is negative, or larger than any count, size or time of a table.
    init?(quantity: Int64) {
        guard 0..<(1 << 56) ~= quantity else { return nil }
        self = quantity
    }
}
