import SchemaCore

/// Checks the rules of Protobuf that concern a single declaration.
///
/// The same rules apply to texts and to descriptors.
struct DeclarationRules {
    private let syntax: Syntax

    static func check(_ file: ProtoFile) throws(SchemaError) {
        let names = file.package.split(separator: ".", omittingEmptySubsequences: false)
        guard file.package.isEmpty || names.allSatisfy({ String($0).isIdentifier }) else {
            throw SchemaError("the package has no valid name", at: file.root.location)
        }
        guard !file.root.messages.contains(where: \.isMapEntry) else {
            throw SchemaError("the entry of a map must be inside its message")
        }
        try DeclarationRules(syntax: file.syntax).check(file.root)
    }

    private func check(_ message: Message) throws(SchemaError) {
        try checkMembers(of: message)
        for field in message.fields + message.extensions {
            guard let problem = problem(of: field) else { continue }
            throw SchemaError("the field \(field.name.printable) \(problem)", at: field.location)
        }
        for enumeration in message.enums { try check(enumeration) }
        for nested in message.messages { try check(nested) }
    }

    private func checkMembers(of message: Message) throws(SchemaError) {
        let name = message.name.printable
        try check(message.visibility, at: message.location)
        if let range = message.extensionRanges.first, syntax == .proto3 {
            throw SchemaError("proto3 has no ranges of extensions", at: range.location)
        }
        let taken = Reserved(
            ranges: message.reserved.ranges + message.extensionRanges, names: message.reserved.names
        )
        try check(message.fields.map { ($0.name, $0.number, $0.location) }, taken, Field.numbers)
        let used = Set(message.fields.compactMap(\.oneof))
        for (index, oneof) in message.oneofs.enumerated() where !used.contains(index) {
            throw SchemaError("the oneof \(oneof.name.printable) has no field", at: oneof.location)
        }
        guard message.isMapEntry else { return }
        let others: [Int] = [
            message.messages.count, message.enums.count, message.extensions.count,
            message.oneofs.count, taken.ranges.count, taken.names.count,
            message.options.statements.count, message.visibility.rawValue,
        ]
        guard message.fields.map({ "\($0.name)=\($0.number)" }) == ["key=1", "value=2"],
            message.fields.allSatisfy({ $0.label == syntax.plainLabel && $0.defaultValue == nil }),
            others.allSatisfy({ $0 == 0 })
        else {
            throw SchemaError(
                "the map entry \(name) must have key = 1, value = 2 and nothing else",
                at: message.location)
        }
        guard message.fields[0].type.isMapKey else {
            throw SchemaError(
                "the key of a map must be a whole number, a bool or a string",
                at: message.fields[0].location)
        }
    }

    private func problem(of field: Field) -> String? {
        if !Field.numbers.contains(field.number) { return "has a number out of range" }
        if (19000...19999).contains(field.number) { return "has a number that Protobuf reserves" }
        if field.type == .group, syntax != .proto2 { return "is a group, which needs proto2" }
        if field.defaultValue != nil {
            if syntax == .proto3 { return "has a default, which proto3 does not allow" }
            if field.label == .repeated { return "is repeated, so it has no default" }
        }
        if field.oneof != nil {
            return field.label == .unlabeled ? nil : "is in a oneof, so it has no label"
        }
        switch field.label {
        case .unlabeled where syntax == .proto2: return "must be optional, required or repeated"
        case .optional where syntax.isEdition: return "is optional, which editions say by features"
        case .required where syntax != .proto2: return "is required, which needs proto2"
        case .required where field.extendee != nil: return "is an extension, so it is not required"
        default: return nil
        }
    }

    private func check(_ enumeration: Enumeration) throws(SchemaError) {
        try check(enumeration.visibility, at: enumeration.location)
        guard !enumeration.values.isEmpty else {
            throw SchemaError(
                "the enum \(enumeration.name.printable) has no value", at: enumeration.location)
        }
        let values = enumeration.values.map { ($0.name, $0.number, $0.location) }
        try check(values, enumeration.reserved, Enumeration.numbers)
    }

    private func check(_ visibility: Visibility, at location: SchemaError.TextPosition?)
        throws(SchemaError)
    {
        guard visibility == .unset || syntax == .edition2024 else {
            throw SchemaError("export and local need edition 2024", at: location)
        }
    }

    private func check(
        _ members: [(name: String, number: Int, location: SchemaError.TextPosition?)],
        _ reserved: Reserved,
        _ numbers: ClosedRange<Int>
    ) throws(SchemaError) {
        let ranges = reserved.ranges.ascending
        let names = Set(reserved.names)
        var lowest = numbers.lowerBound
        for range in ranges {
            guard range.first >= lowest, range.first <= range.last, numbers.contains(range.last)
            else {
                throw SchemaError(
                    "the range \(range.first) to \(range.last) is empty, out of bounds, or overlaps another",
                    at: range.location)
            }
            lowest = range.last + 1
        }
        guard !syntax.isEdition || names.allSatisfy(\.isIdentifier) else {
            throw SchemaError("a reserved name is not an identifier")
        }
        for (name, number, location) in members {
            if names.contains(name) {
                throw SchemaError("the name \(name.printable) is reserved", at: location)
            }
            if ranges.covers(number) {
                throw SchemaError(
                    "the number \(number) of \(name.printable) is reserved", at: location)
            }
        }
    }
}
