import Encoding

/// What the JSON values at one place in some records have in common, as the proposal for their JSON Schema.
struct JSONShape {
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

    mutating func add(_ value: JSON) { merge(JSONShape(value), maxNames: Self.maxNames) }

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

    /// Only the spellings of RFC 3339 count, because any other becomes null in a column of dates.
    private static func format(of text: String) -> String {
        let outline: String = String(
            decoding: text.utf8.prefix(40).map { 0x30...0x39 ~= $0 ? 0x30 : $0 }, as: UTF8.self)
        if outline == "0000-00-00" { return "date" }
        guard outline.hasPrefix("0000-00-00T00:00:00") else { return "" }
        let zone: Substring = outline.dropFirst(19).drop { $0 == "." || $0 == "0" }
        return ["Z", "+00:00", "-00:00"].contains(zone) ? "date-time" : ""
    }

    /// The schema, which leaves mixed types open and lets every value be null or missing, since a sample cannot rule that out.
    var schema: JSON {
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
