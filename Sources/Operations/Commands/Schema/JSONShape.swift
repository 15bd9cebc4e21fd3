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

    mutating func add(_ value: JSON, isInner: Bool = false) {
        switch value {
        case .null: return
        case .bool: types.insert("boolean")
        case .int: types.insert("integer")
        case .double, .decimal: types.insert("number")
        case .string(let text):
            types.insert("string")
            formats.insert(Self.format(of: text))
        case .array(let items):
            types.insert("array")
            add(elements: items)
        case .object(let given):
            types.insert("object")
            names += given.map(\.0).filter { !isMap && members[$0] == nil }
            isMap = isMap || names.count > (isInner ? Self.maxInnerNames : Self.maxNames)
            guard !isMap else { return add(elements: given.map(\.1)) }
            for (name, member) in given {
                members[name, default: JSONShape()].add(member, isInner: true)
            }
        }
    }

    private mutating func add(elements: [JSON]) {
        if element.isEmpty { element = [JSONShape()] }
        for each in elements { element[0].add(each, isInner: true) }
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

    /// The schema. It lets every value be null or missing, since a sample cannot rule that out, and leaves mixed types open.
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
            var rest: [String: JSONShape] = members
            let properties: [(String, JSON)] = names.compactMap { name in
                rest.removeValue(forKey: name).map { (name, $0.schema) }
            }
            keywords.append(("properties", .object(properties)))
        }
        return .object(keywords)
    }
}
