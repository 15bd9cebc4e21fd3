package import Encoding
import Fields

/// What the JSON values at one place in some records have in common, as the proposal for their JSON Schema.
package struct JSONShape {
    /// The types of JSON Schema that were seen, without null.
    private var types: Set<String> = []
    /// The formats of the strings; an empty one stands for any other text.
    private var formats: Set<String> = []
    private var names: [String] = []
    private var members: [String: JSONShape] = [:]
    /// The one shape of all items, or of all members of a map; a struct cannot hold itself directly.
    private var element: [JSONShape] = []
    /// Whether the names of its members are data, such as ids.
    private var isMap: Bool = false

    /// An inner object with more names than this, in all records together, counts as a map.
    private static let maxInnerNames: Int = 200
    /// A table has no more columns.
    private static let maxNames: Int = 2000

    package init() {}

    /// Takes one more value, whose numbers were read exactly.
    package mutating func add(_ value: JSON) { merge(JSONShape(value), maxNames: Self.maxNames) }

    private mutating func merge(_ other: JSONShape, maxNames: Int = maxInnerNames) {
        types.formUnion(other.types)
        formats.formUnion(other.formats)
        for name in other.names {
            if members[name] == nil { names.append(name) }
            members[name, default: JSONShape()].merge(other.members[name] ?? JSONShape())
        }
        other.element.forEach { merge(element: $0) }
        isMap = isMap || other.isMap || names.count > maxNames
        guard isMap else { return }
        for member in members.values { merge(element: member) }
        (names, members) = ([], [:])
    }

    private mutating func merge(element other: JSONShape) {
        if element.isEmpty { element = [JSONShape()] }
        element[0].merge(other)
    }

    /// A text counts as a date or a time exactly if readers can decode it as one.
    private static func format(of text: String) -> String {
        let bytes: [UInt8] = Array(text.utf8.prefix(64))
        guard bytes.count < 64, unsafe TimeText.instant(bytes.span.bytes) != nil else { return "" }
        return bytes.count == 10
            ? "date" : bytes.count > 15 && bytes[13] == UInt8(ascii: ":") ? "date-time" : ""
    }

    /// Returns the next version of a schema, which keeps all its members and widens their types where the values need that.
    package func schema(extending old: JSON?) -> JSON {
        guard let old else { return schema }
        let given: [String] = (old["type"]?.items ?? [old["type"] ?? .null]).compactMap(\.string)
        let known: [String] = given.filter { $0 != "null" }
        guard known.count == 1, !types.isEmpty else { return old }
        guard types.union(known) != ["integer", "number"] else {
            let widened: [JSON] = given.map { .string($0 == "integer" ? "number" : $0) }
            return known == ["number"]
                ? old : old.setting("type", to: .array(widened)).setting("format", to: nil)
        }
        guard types == Set(known) else { return .object([]) }
        if let format = old["format"]?.string, ["date", "date-time"].contains(format),
            !formats.isSubset(of: [format, "date"])
        {
            return old.setting("format", to: formats.contains("") ? nil : "date-time")
        }
        if let items = old["items"], let each = element.first {
            return old.setting("items", to: each.schema(extending: items))
        }
        guard types == ["object"] else { return old }
        guard var properties = old["properties"] else {
            guard let values = old["additionalProperties"], values.members != nil else {
                return old
            }
            var all: JSONShape = element.first ?? JSONShape()
            for member in members.values { all.merge(member) }
            return old.setting("additionalProperties", to: all.schema(extending: values))
        }
        for name in names {
            properties = properties.setting(
                name, to: members[name]?.schema(extending: properties[name]))
        }
        let isClosed: Bool = old["additionalProperties"]?.boolean == false
        return (isClosed ? old.setting("additionalProperties", to: nil) : old).setting(
            "properties", to: properties)
    }

    /// Returns the type of each member that a schema declares, with dots in the names of inner ones.
    package static func memberTypes(in schema: JSON, under prefix: String = "") -> [(
        name: String, type: String
    )] {
        (schema["properties"]?.members ?? []).flatMap { name, property in
            let kind: DeclaredColumn.Kind = SchemaGenerator.plainJSON.column(name, ofType: property)
                .kind
            return [(name: prefix + name, type: (kind == .int ? .long : kind).rawValue)]
                + memberTypes(in: property, under: "\(prefix)\(name).")
        }
    }

    /// The schema, which leaves mixed types open and lets every value be null or missing, since a sample cannot rule that out.
    private var schema: JSON {
        let found: Set<String> = types == ["integer", "number"] ? ["number"] : types
        guard found.count == 1, let type = found.first else { return .object([]) }
        var keywords: [(String, JSON)] = [("type", .array(["null", .string(type)]))]
        if formats.count == 1, let format = formats.first, !format.isEmpty {
            keywords.append(("format", .string(format)))
        }
        if let each = element.first {
            keywords.append((isMap ? "additionalProperties" : "items", each.schema))
        } else if type == "object" {
            let properties: [(String, JSON)] = names.map { ($0, members[$0]?.schema ?? .null) }
            keywords.append(("properties", .object(properties)))
        }
        return .object(keywords)
    }
}

extension JSONShape {
    /// The shape of one value, whose numbers were read exactly.
    fileprivate init(_ value: JSON) {
        switch value {
        case .null: break
        case .bool: types = ["boolean"]
        case .int: types = ["integer"]
        // Neither a long nor a double holds such an id, but an open type keeps its digits.
        case .decimal(let digits)
        where digits.count > 2 && digits.dropFirst().allSatisfy(\.isNumber):
            types = ["integer", "string"]
        case .double, .decimal: types = ["number"]
        case .string(let text): (types, formats) = (["string"], [Self.format(of: text)])
        case .array(let items):
            (types, element) = (["array"], [JSONShape()])
            for item in items { merge(element: JSONShape(item)) }
        case .object(let given):
            types = ["object"]
            for (name, member) in given
            where members.updateValue(JSONShape(member), forKey: name) == nil {
                names.append(name)
            }
        }
    }
}
