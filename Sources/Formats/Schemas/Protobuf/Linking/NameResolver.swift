import SchemaCore

/// Declares the names of a file, and finds the types that it uses.
struct NameResolver {
    /// A type's name must not begin with one of these where a field or a method uses it.
    private static let keywords: Set<Substring> = [
        "optional", "required", "repeated", "group", "map", "message", "enum", "oneof", "option",
        "extend", "extensions", "reserved", "stream", "export", "local",
    ]

    private let definitions: Definitions
    private let package: String
    /// The index of the file's first message in the table of types.
    private let firstMessage: Int
    /// The first import that was not found, which may have had a type.
    private let missingImport: String?

    init(_ definitions: Definitions, package: String, missingImport: String?) {
        self.definitions = definitions
        self.package = package
        self.missingImport = missingImport
        firstMessage = definitions.types.messages.count
    }

    func resolve(_ file: inout ProtoFile) throws(SchemaError) {
        var scope = ""
        for name in package.split(separator: ".") {
            scope = try declare(String(name), scope, .package, file.root.location)
        }
        file.root.fullName = package
        try declareMembers(of: &file.root)
        for index in file.services.indices { try resolve(&file.services[index]) }
        try resolveMembers(of: &file.root)
    }

    @discardableResult private func declare(
        _ name: String, _ scope: String, _ kind: SymbolTable.Kind,
        _ location: SchemaError.TextPosition?,
        _ visibility: Visibility = .unset
    ) throws(SchemaError) -> String {
        try definitions.symbols.declare(
            name, in: scope, as: kind, isLocal: visibility == .local, at: location)
    }

    private func declareMembers(of message: inout Message) throws(SchemaError) {
        let scope = message.fullName
        for field in message.fields { try declare(field.name, scope, .member, field.location) }
        for oneof in message.oneofs { try declare(oneof.name, scope, .member, oneof.location) }
        for field in message.extensions {
            try declare(field.name, scope, .extension, field.location)
        }
        for position in message.enums.indices {
            let item = message.enums[position]
            let index = definitions.types.enums.count
            let name = try declare(
                item.name, scope, .enumeration(index), item.location, item.visibility)
            for value in item.values { try declare(value.name, scope, .member, value.location) }
            definitions.types.enums.append(EnumLayout(item, fullName: name))
            message.enums[position].index = index
        }
        for position in message.messages.indices {
            try declare(&message.messages[position], in: scope)
        }
    }

    private func declare(_ message: inout Message, in scope: String) throws(SchemaError) {
        let index = definitions.types.messages.count
        message.index = index
        message.fullName = try declare(
            message.name, scope, .message(index), message.location, message.visibility)
        definitions.types.messages.append(MessageLayout(message, package: package))
        definitions.types.messagesByName[message.fullName] = index
        try declareMembers(of: &message)
        definitions.types.messages[index].nested = message.messages.map(\.index)
        definitions.types.messages[index].oneofs = message.oneofs.map(\.name)
        definitions.types.messages[index].extensionRanges = message.extensionRanges.ascending
    }

    private func resolve(_ service: inout Service) throws(SchemaError) {
        let scope = try declare(service.name, package, .service, service.location)
        for index in service.methods.indices {
            let location = service.methods[index].location
            try declare(service.methods[index].name, scope, .member, location)
            for side in 0...1 {
                try resolve(message: &service.methods[index].messages[side].type, package, location)
            }
        }
    }

    private func resolveMembers(of message: inout Message) throws(SchemaError) {
        let scope = message.fullName
        for index in message.fields.indices { try resolve(&message.fields[index], in: scope) }
        for index in message.extensions.indices {
            try resolve(&message.extensions[index], in: scope)
        }
        for index in message.messages.indices { try resolveMembers(of: &message.messages[index]) }
        let uses = Dictionary(grouping: message.fields.compactMap(\.typeName?.full)) { $0 }
        for entry in message.messages where entry.isMapEntry && uses[entry.fullName]?.count != 1 {
            throw SchemaError("one map must use the entry \(entry.fullName)", at: entry.location)
        }
    }

    private func resolve(_ field: inout Field, in scope: String) throws(SchemaError) {
        if field.jsonName == field.name.camelCased { field.jsonName = nil }
        if var extendee = field.extendee {
            try resolve(message: &extendee, scope, field.location)
            field.extendee = extendee
        }
        if var name = field.typeName {
            let isMessage = try resolve(&name, scope, field.location)
            field.typeName = name
            if !isMessage, field.type == .message { field.type = .enumeration }
            guard isMessage == field.type.isMessage, fitsItsMessage(field, name, in: scope) else {
                throw SchemaError(
                    "the field \(field.name) cannot have the type \(name.full) in this way",
                    at: field.location)
            }
        }
        guard let value = field.defaultValue else { return }
        field.defaultValue = canonical(value, of: field)
        guard field.defaultValue != nil else {
            throw SchemaError(
                "the default of \(field.name) does not fit its type", at: field.location)
        }
    }

    /// Whether a group or a map has the message beside it that its text declares.
    private func fitsItsMessage(_ field: Field, _ type: TypeName, in scope: String) -> Bool {
        guard field.type.isMessage else { return true }
        if definitions.types.messages[type.index].isMapEntry {
            return field.type == .message && field.label == .repeated && field.extendee == nil
                && type.full == scope.qualifying(field.name.mapEntryName)
        }
        guard field.type == .group else { return true }
        let name = type.full.simpleName
        let isBeside = type.full.outerScope == scope && type.index >= firstMessage
        return isBeside && name.utf8.first?.isCapital == true && name.lowercased() == field.name
    }

    private func canonical(_ value: OptionValue, of field: Field) -> OptionValue? {
        switch (value, field.type) {
        case (.string, .string), (.string, .bytes): return value
        case (.literal(let name), .enumeration):
            return field.typeName.flatMap { definitions.types.enums[$0.index].numbers[name] }
                .map { _ in value }
        case (.literal(let text), let type) where type.isPackable:
            return type.bits(ofLiteral: text).map { .literal(type.literal(of: $0)) }
        default: return nil
        }
    }

    private func resolve(
        message name: inout TypeName, _ scope: String, _ location: SchemaError.TextPosition?
    )
        throws(SchemaError)
    {
        guard try resolve(&name, scope, location) else {
            throw SchemaError("\(name.full) is not a message", at: location)
        }
    }

    /// Returns whether the type is a message.
    private func resolve(
        _ name: inout TypeName, _ scope: String, _ location: SchemaError.TextPosition?
    )
        throws(SchemaError) -> Bool
    {
        guard let (full, kind) = try definitions.symbols.find(name.text, from: scope) else {
            let hint = missingImport.map {
                ", and the import \($0.printable) is neither a reference nor built in"
            }
            throw SchemaError(
                "the type \"\(name.text.printable)\" is not defined\(hint ?? "")", at: location)
        }
        try definitions.symbols.keep(bytes: full.utf8.count)
        name = TypeName(text: try spelling(of: full, in: scope), full: full)
        if case .enumeration(let index) = kind { name.index = index }
        guard case .message(let index) = kind else { return false }
        name.index = index
        return true
    }

    /// Returns the first spelling that resolves to the type in this scope.
    ///
    /// It tries the simple name, the name in the package, the full name, and the full name with a leading dot.
    private func spelling(of full: String, in scope: String) throws(SchemaError) -> String {
        let isInPackage = package.isEmpty || full.hasPrefix(package + ".")
        for name in isInPackage ? [full.simpleName, full.relative(to: package), full] : [full] {
            let first = name.prefix { $0 != "." }
            if Self.keywords.contains(first) || FieldType(word: String(first)) != nil { continue }
            if try definitions.symbols.find(name, from: scope)?.full == full { return name }
        }
        return "." + full
    }
}
