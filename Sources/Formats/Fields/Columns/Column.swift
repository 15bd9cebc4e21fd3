package import Parquet
package import Encoding

/// A column of a table at any depth, with what evolution remembers of it.
package struct Column: Equatable, Sendable {
    /// What its cells mean.
    ///
    /// Some kinds have the same type in a file, but never share a column.
    package enum Kind: String, Sendable {
        case boolean, long, float, double, decimal, string, binary
        case date, timestamp, timestamptz, variant
        case json, extra
        case timeMillis, timeMicros, timeNanos, timestampNanos, localNanos
        case record, union, list, map

        var hasFields: Bool { self == .record || self == .union }
        var isNested: Bool { hasFields || self == .list || self == .map }
    }

    /// The size of a decimal; zeros for other kinds.
    package struct Digits: Equatable, Sendable {
        package var precision: Int
        package var scale: Int

        /// The size with which a long counts among decimals.
        package static let long: Digits = Digits(precision: 19)

        package init(precision: Int = 0, scale: Int = 0) {
            (self.precision, self.scale) = (precision, scale)
        }

        /// The number of digits before the point.
        package var whole: Int { precision - scale }

        /// The decimal that takes the numbers of both; nil if their common type is a double.
        ///
        /// That is so if 38 digits leave no room for their whole digits or for those of a long.
        package func joined(with other: Digits) -> Digits? {
            let scale: Int = max(scale, other.scale)
            let whole: Int = max(whole, other.whole)
            guard scale + min(whole, Self.long.whole) <= 38 else { return nil }
            return Digits(precision: min(38, whole + scale), scale: scale)
        }
    }

    package let id: Int
    /// Empty for the parts of a list or a map.
    package internal(set) var name: String
    package var kind: Kind
    var digits: Digits = Digits()
    /// The names and Protobuf numbers of the schema fields that have used this column, the oldest first.
    package internal(set) var keys: [[UInt8]] = []
    /// Its fields, its element, or its key and value.
    package var parts: [Column] = []
    /// Whether older files may have a narrower type for it, or for one of its parts.
    package var isWidened: Bool = false
    /// The id of the column that its field would have taken, had their types fitted.
    var origin: Int?
    /// The columns that it has replaced in a join, the newest first.
    package internal(set) var former: [Column] = []
    /// Whether it has the common type of several types of numbers, and takes them all.
    var convertsNumbers: Bool = false
    /// Whether it is a double of plain JSON whose field has been a long, so that it must round no integer.
    var wasLong: Bool = false
    /// Whether a join must leave its field split; this is not stored.
    var isApart: Bool = false
    /// Whether it is a former column that is only there for reading old files; this is not stored.
    package internal(set) var isFormer: Bool = false

    /// The number of columns that a file has for it.
    package var leafCount: Int { kind.isNested ? parts.leafCount : kind == .variant ? 2 : 1 }

    /// The names among its keys, without the Protobuf numbers.
    package var sourceNames: [String] {
        keys.enumerated().filter { $0.offset == 0 || !$0.element.contains(UInt8(ascii: "#")) }
            .map { String(decoding: $0.element, as: UTF8.self) }
    }

    package var field: Field { Field(id: id, name: name, type: type) }

    private var type: ColumnType {
        switch kind {
        case .boolean: .boolean
        case .long, .timeMillis, .timeMicros, .timeNanos, .timestampNanos, .localNanos: .long
        case .float: .float
        case .double: .double
        case .decimal: .decimal(precision: digits.precision, scale: digits.scale)
        case .string, .json, .extra: .string
        case .binary: .binary
        case .date: .date
        case .timestamp: .timestamp
        case .timestamptz: .timestamptz
        case .variant: .variant
        case .record, .union: .struct(parts.map(\.field))
        case .list: .list(part(0, named: "element"))
        case .map:
            .map(key: part(0, named: "key", isRequired: true), value: part(1, named: "value"))
        }
    }

    private func part(_ index: Int, named name: String, isRequired: Bool = false) -> Field {
        Field(id: parts[index].id, name: name, type: parts[index].type, isRequired: isRequired)
    }
}

extension [Column] {
    package var leafCount: Int { reduce(0) { $0 + $1.leafCount } }

    /// The names and types at any depth, without their order and their ids.
    package var outline: [String] {
        map {
            "\($0.name) \($0.kind) \($0.digits.precision).\($0.digits.scale) \($0.parts.outline)"
        }
        .sorted()
    }

    /// Clears ``Column/isWidened`` at any depth.
    package mutating func forgetWidening() {
        for index in indices {
            self[index].isWidened = false
            self[index].parts.forgetWidening()
        }
    }
}

extension Column {
    /// Reads what `json` gives.
    package init?(_ json: JSON) {
        guard let id = json["id"]?.integer.flatMap(Int32.init(exactly:)),
            let kind = json["kind"]?.string.flatMap(Kind.init),
            let parts = [Column](json["parts"] ?? .array([])),
            let former = [Column](json["former"] ?? .array([]))
        else { return nil }
        let name = json["name"]?.string ?? ""
        self.init(id: Int(id), name: name, kind: kind, parts: parts)
        digits.precision = Int(json["precision"]?.integer ?? 0)
        digits.scale = Int(json["scale"]?.integer ?? 0)
        keys = (json["keys"]?.items?.compactMap(\.string) ?? [name]).map { Array($0.utf8) }
        isWidened = json["widened"]?.boolean ?? false
        origin = json["origin"]?.integer.map { Int($0) }
        self.former = former
        convertsNumbers = json["converts"]?.boolean ?? false
        wasLong = json["wasLong"]?.boolean ?? false
        let counts: ClosedRange<Int> =
            kind.hasFields ? 1...Int.max : kind == .list ? 1...1 : kind == .map ? 2...2 : 0...0
        let precisions: ClosedRange<Int> = kind == .decimal ? 1...38 : 0...0
        guard counts.contains(parts.count), precisions.contains(digits.precision),
            (0...digits.precision).contains(digits.scale)
        else { return nil }
    }

    /// The stored form, which omits the defaults: the name as the only key, no digits and no parts.
    package var json: JSON {
        var members: [(String, JSON)] = [("id", JSON(id)), ("kind", .string(kind.rawValue))]
        if !name.isEmpty { members.append(("name", .string(name))) }
        if kind == .decimal {
            members += [("precision", JSON(digits.precision)), ("scale", JSON(digits.scale))]
        }
        if keys != [Array(name.utf8)] {
            let texts = keys.map { JSON.string(String(decoding: $0, as: UTF8.self)) }
            members.append(("keys", .array(texts)))
        }
        if isWidened { members.append(("widened", .bool(true))) }
        if let origin { members.append(("origin", JSON(origin))) }
        if !former.isEmpty { members.append(("former", former.json)) }
        if convertsNumbers { members.append(("converts", .bool(true))) }
        if wasLong { members.append(("wasLong", .bool(true))) }
        if !parts.isEmpty { members.append(("parts", parts.json)) }
        return .object(members)
    }
}

extension [Column] {
    package init?(_ json: JSON) {
        guard let items = json.items else { return nil }
        self = items.compactMap { Column($0) }
        guard count == items.count else { return nil }
    }

    package var json: JSON { .array(map(\.json)) }
}
