import SchemaCore

/// Turns the statements of options into the bytes of their message, and back.
struct OptionCodec {
    private typealias Member = (name: String, value: OptionValue)

    /// Levels of messages in an option.
    ///
    /// With a list around each, the text stays within `SchemaLimits.depth`.
    private static let maxDepth: Int = 32

    let definitions: Definitions
    /// Where the search for the names of extensions starts.
    let scope: String

    /// Nil if the statement has a name that is unknown.
    func bytes(of statement: Options.Statement, in type: Int) throws(SchemaError) -> [UInt8]? {
        var value = statement.value
        for name in statement.path.reversed() { value = .message([(name, value)]) }
        var bytes: [UInt8] = []
        do {
            return try write(message: value, type, depth: 0, into: &bytes) ? bytes : nil
        } catch {
            throw SchemaError(error.reason, at: statement.location)
        }
    }

    /// In the order of their numbers.
    ///
    /// Unknown fields are left out.
    func statements(of bytes: [UInt8], in type: Int) throws(SchemaError) -> [Options.Statement] {
        var statements: [Options.Statement] = []
        for (name, value) in try members(bytes, [bytes.indices], type, depth: 0) {
            let name = try spelling(of: name)
            switch value {
            case .list(let items): statements += items.map { .init(path: [name], value: $0) }
            case .message(let features) where name == "features":
                statements += features.map { .init(path: [name, $0.name], value: $0.value) }
            case _ where ["map_entry", "default", "json_name"].contains(name): break
            default: statements.append(.init(path: [name], value: value))
            }
        }
        return statements
    }

    /// The name of an extension gets a dot if it would mean another one in this scope.
    private func spelling(of name: String) throws(SchemaError) -> String {
        guard name.hasPrefix("["), try fullName(of: name) != name else { return name }
        return "[." + name.dropFirst()
    }

    private func fullName(of name: String) throws(SchemaError) -> String? {
        guard name.hasPrefix("[") else { return name }
        let inner = String(name.dropFirst().dropLast())
        return try definitions.symbols.find(inner, from: scope, isExtension: true).map {
            "[\($0.full)]"
        }
    }

    /// Returns false if a name is unknown.
    private func write(
        message value: OptionValue, _ type: Int, depth: Int, into bytes: inout [UInt8]
    )
        throws(SchemaError) -> Bool
    {
        let layout = try layout(type, depth: depth)
        guard case .message(let members) = value else {
            throw SchemaError("the option needs a \(layout.fullName) in braces")
        }
        for (name, value) in members {
            // The text format names a group by its message.
            guard let name = try fullName(of: name),
                let slot = layout.slotsByName[name] ?? layout.slotsByName[name.lowercased()]
            else { return false }
            let field = layout.fields[slot]
            var items = [value]
            if case .list(let values) = value, field.isRepeated { items = values }
            for item in items {
                guard field.type.isMessage else {
                    try write(scalar: item, field, into: &bytes)
                    continue
                }
                let start = bytes.begin(field.number, field.type.wireType)
                guard try write(message: item, field.target, depth: depth + 1, into: &bytes) else {
                    return false
                }
                bytes.end(field.number, field.type.wireType, from: start)
            }
        }
        return true
    }

    private func write(scalar value: OptionValue, _ field: FieldLayout, into bytes: inout [UInt8])
        throws(SchemaError)
    {
        if case .string(let text) = value, !field.type.isPackable {
            return bytes.put(field.number, bytes: text)
        }
        if case .literal(let text) = value, field.type.isPackable {
            let named =
                field.type.isNamed ? definitions.types.enums[field.target].bits(of: text) : nil
            if let bits = named ?? field.type.bits(ofLiteral: text) {
                return bytes.put(field.number, bits: bits, as: field.type.wireType)
            }
        }
        throw SchemaError("the value does not fit the option \(field.name)")
    }

    private func layout(_ type: Int, depth: Int) throws(SchemaError) -> MessageLayout {
        guard depth <= Self.maxDepth else {
            throw SchemaError("an option has more than \(Self.maxDepth) levels of messages")
        }
        return definitions.types.messages[type]
    }

    private func members(_ bytes: [UInt8], _ parts: [Range<Int>], _ type: Int, depth: Int)
        throws(SchemaError) -> [Member]
    {
        let layout = try layout(type, depth: depth)
        var members: [Member] = []
        for (field, values) in try scan(bytes, parts, layout) {
            var items: [OptionValue] = []
            for value in values {
                try definitions.symbols.keep(bytes: field.name.utf8.count + 4 * depth)
                if field.type.isMessage {
                    let parts = value.map(\.content)
                    items.append(
                        .message(try self.members(bytes, parts, field.target, depth: depth + 1)))
                } else {
                    items.append(try scalar(field, value[0], bytes))
                }
            }
            guard let first = items.first else { continue }
            members.append((field.name, field.isRepeated ? .list(items) : first))
        }
        return members
    }

    /// The fields, each with its values, each value with its parts.
    private func scan(_ bytes: [UInt8], _ parts: [Range<Int>], _ layout: MessageLayout)
        throws(SchemaError) -> [(FieldLayout, [[WireField]])]
    {
        var fields: [(FieldLayout, [[WireField]])] = []
        do {
            let scanned = try ScannedMessage(bytes, parts, as: layout, in: definitions.types)
            for (slot, values) in scanned.members {
                let field = layout.fields[slot]
                var rest = RepeatedValues(values, of: field.type, in: bytes)
                var items: [WireField] = []
                while let item = try rest.next() { items.append(item) }
                fields.append((field, field.isRepeated ? items.map { [$0] } : [items]))
            }
        } catch {
            throw SchemaError("the options are malformed: \(error)")
        }
        return fields
    }

    private func scalar(_ field: FieldLayout, _ value: WireField, _ bytes: [UInt8])
        throws(SchemaError) -> OptionValue
    {
        guard field.type.isPackable else { return .string(Array(bytes[value.content])) }
        let name =
            field.type.isNamed ? definitions.types.enums[field.target].name(of: value.bits) : nil
        let text = name ?? field.type.literal(of: value.bits)
        try definitions.symbols.keep(bytes: text.utf8.count)
        return .literal(text)
    }
}
