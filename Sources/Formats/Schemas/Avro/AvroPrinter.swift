import Encoding

/// Writes a schema as Java's `Schema.toString()` does.
///
/// A registry stores this text, so two spellings of one schema must print alike. A named type is
/// defined at its first use, and later uses have only its name.
struct AvroPrinter {
    private let types: [AvroType]
    private let names: [AvroName: Int]
    /// Whether properties, aliases and the members of their objects are sorted.
    private let sorts: Bool
    /// Whether the types of references are defined too.
    private let inlines: Bool
    private var defined: Set<Int> = []
    /// Whether the text would nest too deep to be read again: it defines each type at its first use.
    private(set) var isTooDeep: Bool = false

    init(types: [AvroType], names: [AvroName: Int], sorts: Bool, inlines: Bool = false) {
        self.types = types
        self.names = names
        self.sorts = sorts
        self.inlines = inlines
    }

    mutating func text(of root: Int) -> String {
        var text = Array(json(root, in: "", depth: 0).text(escaping: .minimal).utf8)
        // Java writes \u001F, not \u001f.
        var offset = 0
        while let slash = text[offset...].firstIndex(of: UInt8(ascii: "\\")) {
            if text[slash + 1] == UInt8(ascii: "u"), text[slash + 5] >= UInt8(ascii: "a") {
                text[slash + 5] -= 0x20
            }
            offset = slash + 2
        }
        return String(decoding: text, as: UTF8.self)
    }

    private mutating func json(_ index: Int, in namespace: String, depth: Int) -> JSON {
        guard hasRoom(at: depth) else { return .null }
        let type = types[index]
        if let name = type.name, type.isReferenced && !inlines || !defined.insert(index).inserted {
            // A bare name means the null namespace only while the one around it has no such type.
            let isHidden =
                name.namespace.isEmpty && !namespace.isEmpty
                && names[AvroName(name.simple, in: namespace)] != nil
            return .string(isHidden ? "." + name.simple : Self.text(of: name, in: namespace))
        }
        if type.kind == .union {
            return .array(type.parts.map { json($0, in: namespace, depth: depth + 1) })
        }
        var members = heading(of: type, in: namespace)
        let inner = type.name?.namespace ?? namespace
        switch type.kind {
        case .record:
            members.append(
                ("fields", .array(type.fields.map { json($0, in: inner, depth: depth + 2) })))
        case .enum:
            members.append(("symbols", .array(type.symbols.map(JSON.string))))
            if let symbol = type.defaultSymbol { members.append(("default", .string(symbol))) }
        case .fixed: members.append(("size", JSON(type.size)))
        case .array, .map:
            let part = json(type.parts[0], in: inner, depth: depth + 1)
            members.append((type.kind == .array ? "items" : "values", part))
        default: if type.properties.isEmpty { return .string(type.kind.rawValue) }
        }
        members += stored(type.properties, depth: depth + 1)
        members += member(
            aliases: type.aliases.map {
                $0.namespace.isEmpty && !inner.isEmpty
                    ? "." + $0.simple : Self.text(of: $0, in: inner)
            })
        return stored(object: members, depth: depth)
    }

    private func heading(of type: AvroType, in namespace: String) -> [(String, JSON)] {
        var members: [(String, JSON)] = [
            ("type", .string(type.isError ? "error" : type.kind.rawValue))
        ]
        guard let name = type.name else { return members }
        members.append(("name", .string(name.simple)))
        if name.namespace != namespace { members.append(("namespace", .string(name.namespace))) }
        if let doc = type.doc { members.append(("doc", .string(doc))) }
        return members
    }

    private mutating func json(_ field: AvroType.Field, in namespace: String, depth: Int) -> JSON {
        var members: [(String, JSON)] = [
            ("name", .string(field.name)),
            ("type", json(field.type, in: namespace, depth: depth + 1)),
        ]
        if let doc = field.doc { members.append(("doc", .string(doc))) }
        if let value = field.defaultValue {
            members.append(("default", stored(value, depth: depth + 1)))
        }
        if let order = field.order { members.append(("order", .string(order))) }
        members += member(aliases: field.aliases)
        return stored(object: members + stored(field.properties, depth: depth + 1), depth: depth)
    }

    private static func text(of name: AvroName, in namespace: String) -> String {
        name.namespace == namespace && AvroType.Kind(rawValue: name.simple) == nil
            ? name.simple : name.full
    }

    private func member(aliases: [String]) -> [(String, JSON)] {
        guard !aliases.isEmpty else { return [] }
        let ordered = sorts ? Self.sorted(aliases.map { ($0, .null) }).map(\.0) : aliases
        return [("aliases", .array(ordered.map(JSON.string)))]
    }

    private static func sorted(_ members: [(String, JSON)]) -> [(String, JSON)] {
        members.sorted { $0.0.utf16.lexicographicallyPrecedes($1.0.utf16) }
    }

    private mutating func hasRoom(at depth: Int) -> Bool {
        if depth >= JSON.maxDepth { isTooDeep = true }
        return !isTooDeep
    }

    /// The object of a type or a field, whose lists of symbols and aliases must have room too.
    private mutating func stored(object members: [(String, JSON)], depth: Int) -> JSON {
        let hasList = members.contains { $0.1.items?.isEmpty == false }
        return hasRoom(at: depth + (hasList ? 2 : 1)) ? .object(members) : .null
    }

    /// Removes duplicate members as Java does: a name keeps its first position and its last value.
    private mutating func stored(_ members: [(String, JSON)], depth: Int) -> [(String, JSON)] {
        var result: [(String, JSON)] = []
        var positions: [[UInt8]: Int] = [:]
        for (name, value) in members {
            if let position = positions[Array(name.utf8)] {
                result[position].1 = stored(value, depth: depth)
            } else {
                positions[Array(name.utf8)] = result.count
                result.append((name, stored(value, depth: depth)))
            }
        }
        return sorts ? Self.sorted(result) : result
    }

    private mutating func stored(_ value: JSON, depth: Int) -> JSON {
        guard hasRoom(at: depth) else { return .null }
        switch value {
        case .array(let items): return .array(items.map { stored($0, depth: depth + 1) })
        case .object(let members): return .object(stored(members, depth: depth + 1))
        case .decimal(let text): return .decimal(Self.spelling(ofNumber: text))
        default: return value
        }
    }

    /// A number with a fraction or an exponent is a double for Java: `1.50` is `1.5`, and `1e7` is `1.0E7`.
    private static func spelling(ofNumber text: String) -> String {
        guard text.utf8.contains(where: { $0 == UInt8(ascii: ".") || $0 > UInt8(ascii: "9") })
        else {
            return text == "-0" ? "0" : text
        }
        guard let number = Double(text), number.isFinite else { return text }
        return number.javaText
    }
}
