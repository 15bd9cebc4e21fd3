import SchemaCore

/// Compiles the fields of a file into the table of types, by its syntax and its features.
struct LayoutBuilder {
    /// The features that change data.
    ///
    /// Each declaration inherits those around it.
    private struct Features {
        var presence: String
        var isClosed: Bool
        var isPacked: Bool
        var verifiesUTF8: Bool
        var isDelimited: Bool = false

        init(_ syntax: Syntax) {
            presence = syntax == .proto3 ? "IMPLICIT" : "EXPLICIT"
            isClosed = syntax == .proto2
            isPacked = syntax != .proto2
            verifiesUTF8 = syntax != .proto2
        }

        func overridden(by options: Options) -> Features {
            guard !options.statements.isEmpty else { return self }
            var new = self
            if let word = options["features", "field_presence"] { new.presence = word }
            if let word = options["features", "enum_type"] { new.isClosed = word == "CLOSED" }
            if let word = options["features", "repeated_field_encoding"] {
                new.isPacked = word == "PACKED"
            }
            if let word = options["features", "utf8_validation"] {
                new.verifiesUTF8 = word == "VERIFY"
            }
            if let word = options["features", "message_encoding"] {
                new.isDelimited = word == "DELIMITED"
            }
            if let word = options["packed"] { new.isPacked = word == "true" }
            return new
        }
    }

    let definitions: Definitions
    let syntax: Syntax
    /// Whether the file's options have been interpreted.
    ///
    /// Interpreting them needs layouts, so an earlier pass builds these and skips the rules that depend on options.
    var knowsOptions: Bool = false

    func build(_ root: Message) throws(SchemaError) {
        try buildEnums(in: root, Features(syntax))
        try buildFields(in: root, Features(syntax))
    }

    private func buildEnums(in message: Message, _ outer: Features) throws(SchemaError) {
        let features = outer.overridden(by: message.options)
        for enumeration in message.enums {
            let isClosed = features.overridden(by: enumeration.options).isClosed
            definitions.types.enums[enumeration.index].isClosed = isClosed
            if knowsOptions { try check(enumeration, definitions.types.enums[enumeration.index]) }
        }
        for nested in message.messages { try buildEnums(in: nested, features) }
    }

    private func check(_ enumeration: Enumeration, _ layout: EnumLayout) throws(SchemaError) {
        guard layout.isClosed || enumeration.values[0].number == 0 else {
            throw SchemaError(
                "the first value of \(layout.fullName) must be 0",
                at: enumeration.values[0].location)
        }
        guard enumeration.options["allow_alias"] != "true" else { return }
        for value in enumeration.values where layout.names[value.number] != value.name {
            throw SchemaError(
                "\(layout.fullName) has the number \(value.number) twice, without allow_alias",
                at: value.location)
        }
    }

    private func buildFields(in message: Message, _ outer: Features) throws(SchemaError) {
        guard message.options["message_set_wire_format"] != "true" else {
            throw SchemaError("message_set_wire_format is not supported", at: message.location)
        }
        let features = outer.overridden(by: message.options)
        let oneofs = message.oneofs.map { features.overridden(by: $0.options) }
        for field in message.fields + message.extensions {
            let around = field.oneof.map { oneofs[$0] } ?? features
            try add(field, of: message, around.overridden(by: field.options))
        }
        if !message.fields.isEmpty {
            let form = WellKnownForm(of: definitions.types.messages[message.index])
            definitions.types.messages[message.index].form = form
        }
        for nested in message.messages { try buildFields(in: nested, features) }
    }

    private func add(_ field: Field, of message: Message, _ features: Features) throws(SchemaError)
    {
        let owner = field.extendee?.index ?? message.index
        let layout = layout(of: field, in: message, features)
        if let problem = problem(of: field, layout, in: definitions.types.messages[owner]) {
            throw SchemaError("the field \(field.name) \(problem)", at: field.location)
        }
        let aliases = field.extendee == nil ? [field.jsonName, field.name.camelCased] : []
        definitions.types.messages[owner].set(layout, aliases: aliases.compactMap { $0 })
    }

    private func layout(of field: Field, in message: Message, _ features: Features) -> FieldLayout {
        let name =
            field.extendee == nil ? field.name : "[\(message.fullName.qualifying(field.name))]"
        var layout = FieldLayout(
            name: name, jsonKey: Array("\"\(name)\":".utf8), number: field.number,
            label: field.label,
            type: field.type, target: field.typeName?.index ?? 0, oneof: field.oneof)
        layout.isMap =
            field.type == .message && definitions.types.messages[layout.target].isMapEntry
        layout.isPacked = layout.isRepeated && field.type.isPackable && features.isPacked
        layout.verifiesUTF8 = features.verifiesUTF8
        if knowsOptions { layout.parameters = field.options.confluentParameters }
        guard !message.isMapEntry, !layout.isMap else { return layout }
        if field.type == .message, features.isDelimited { layout.type = .group }
        let isPlain = field.label == .unlabeled && field.oneof == nil && field.extendee == nil
        layout.omitsZero = isPlain && !field.type.isMessage && features.presence == "IMPLICIT"
        layout.isRequired =
            field.label == .required || isPlain && features.presence == "LEGACY_REQUIRED"
        return layout
    }

    private func problem(of field: Field, _ layout: FieldLayout, in owner: MessageLayout) -> String?
    {
        if let other = owner[number: field.number], other.name != layout.name {
            return "has the number \(field.number), which \(other.name) has already"
        }
        if field.extendee != nil, !owner.extensionRanges.covers(field.number) {
            return "has a number that \(owner.fullName) does not leave to extensions"
        }
        guard knowsOptions else { return nil }
        if field.options["packed"] == "true", !layout.isPacked { return "cannot be packed" }
        if layout.omitsZero, field.defaultValue != nil { return "has a default but no presence" }
        if field.type == .enumeration, definitions.types.enums[layout.target].isClosed,
            layout.omitsZero || syntax == .proto3
        {
            return "has a closed enum, which needs presence and is not for proto3"
        }
        if owner.isMapEntry, field.type == .enumeration,
            definitions.types.enums[layout.target].names[0] == nil
        {
            return "of a map needs an enum that has 0"
        }
        return nil
    }
}
