import SchemaCore

/// Parses the text of a .proto file into a `ProtoFile`.
///
/// The parser keeps the open messages and blocks on explicit stacks, so deep nesting needs no
/// recursion. It checks only the grammar. `DeclarationRules` checks each declaration, and `Linker`
/// resolves the names.
struct ProtoParser {
    /// A pair of braces that can have messages or groups in it.
    private enum Block {
        case message, oneof
        case extend(TypeName)
    }

    private var tokens: TokenStream
    private var file: ProtoFile = ProtoFile()
    /// The file's root, followed by the messages that are still open.
    private var open: [Message] = [Message(name: "")]
    /// The blocks whose end has not been read.
    ///
    /// Recursion would need too much stack for them.
    private var blocks: [Block] = []
    /// Bytes of options that several ranges of extensions share.
    private var copiedBytes: Int = 0

    static func file(_ text: String) throws(SchemaError) -> ProtoFile {
        var parser = ProtoParser(tokens: try TokenStream(Array(text.utf8)))
        try parser.syntax()
        while parser.tokens.token.kind != .end || !parser.blocks.isEmpty { try parser.statement() }
        parser.file.root = parser.current
        return parser.file
    }

    private var current: Message {
        get { open[open.count - 1] }
        _modify { yield &open[open.count - 1] }
    }

    private mutating func syntax() throws(SchemaError) {
        let keyword = tokens.token.text
        guard keyword == "syntax" || keyword == "edition" else { return }
        try tokens.expect(keyword)
        try tokens.expect("=")
        let location = tokens.location
        switch (keyword, String(utf8: try tokens.string())) {
        case ("syntax", "proto2"): file.syntax = .proto2
        case ("syntax", "proto3"): file.syntax = .proto3
        case ("edition", "2023"): file.syntax = .edition2023
        case ("edition", "2024"): file.syntax = .edition2024
        default:
            throw SchemaError(
                "expected syntax proto2 or proto3, or edition 2023 or 2024", at: location)
        }
        try tokens.expect(";")
    }

    private mutating func statement() throws(SchemaError) {
        guard let block = blocks.last else { return try fileStatement() }
        if try tokens.take("}") { return end() }
        if try tokens.take(";") { return }
        switch block {
        case .message: try messageStatement()
        case .extend(let extendee): try field(Field(extendee: extendee))
        case .oneof:
            let oneof = current.oneofs.count - 1
            guard tokens.token.text == "option" else { return try field(Field(oneof: oneof)) }
            try tokens.option(into: &open[open.count - 1].oneofs[oneof].options)
        }
    }

    private mutating func begin(_ block: Block) throws(SchemaError) {
        try tokens.expect("{")
        blocks.append(block)
    }

    private mutating func begin(_ message: Message) throws(SchemaError) {
        guard open.count <= SchemaLimits.depth else { throw .tooDeep(at: message.location) }
        open.append(message)
        try begin(.message)
    }

    private mutating func end() {
        guard case .message = blocks.removeLast() else { return }
        var message = open.removeLast()
        if case .literal("true")? = message.options.take("map_entry") { message.isMapEntry = true }
        current.messages.append(message)
    }

    private mutating func fileStatement() throws(SchemaError) {
        let location = tokens.location
        if try tokens.take("package") {
            guard file.package.isEmpty else {
                throw SchemaError("the file has a package already", at: location)
            }
            file.package = try tokens.dottedName()
            current.location = location
            try tokens.expect(";")
        } else if try tokens.take("import") {
            let kind = ProtoFile.Import.Kind(rawValue: tokens.token.text) ?? .plain
            if kind != .plain { try tokens.expect(kind.rawValue) }
            let path = String(utf8: try tokens.string())
            file.imports.append(.init(path: path, kind: kind))
            file.importLocations[path] = location
            try tokens.expect(";")
        } else if try tokens.take("service") {
            file.services.append(try tokens.service())
        } else if try !sharedStatement() {
            throw tokens.expected("a declaration")
        }
    }

    /// Reads what both a file and a message can have, if that is next.
    private mutating func sharedStatement() throws(SchemaError) -> Bool {
        var visibility = Visibility.unset
        if ["export", "local"].contains(tokens.token.text),
            ["message", "enum"].contains(tokens.peek()), tokens.peek(2) != "="
        {
            visibility = try tokens.word() == "local" ? .local : .export
        }
        if tokens.token.text == "option" {
            try tokens.option(into: &open[open.count - 1].options)
        } else if try tokens.take("message") {
            let location = tokens.location
            try begin(Message(name: try tokens.word(), location: location, visibility: visibility))
        } else if try tokens.take("enum") {
            var enumeration = try tokens.enumeration(in: file.syntax)
            enumeration.visibility = visibility
            current.enums.append(enumeration)
        } else if try tokens.take("extend") {
            try begin(.extend(TypeName(text: try tokens.dottedName())))
        } else {
            return try tokens.take(";")
        }
        return true
    }

    private mutating func messageStatement() throws(SchemaError) {
        if try tokens.take("oneof") {
            let location = tokens.location
            let name = try tokens.word()
            current.oneofs.append(Oneof(name: name, location: location))
            try begin(.oneof)
        } else if try tokens.take("extensions") {
            try extensionRanges()
        } else if try tokens.take("reserved") {
            try tokens.reserved(Field.numbers, file.syntax, into: &open[open.count - 1].reserved)
        } else if try !sharedStatement() {
            try field(Field())
        }
    }

    private mutating func extensionRanges() throws(SchemaError) {
        let ranges = try tokens.ranges(Field.numbers)
        let start = tokens.offset
        let options = try tokens.bracketedOptions()
        copiedBytes += (ranges.count - 1) * (tokens.offset - start)
        guard copiedBytes <= SchemaLimits.size else {
            throw SchemaError("too many ranges share their options", at: tokens.location)
        }
        for var range in ranges {
            range.options = options
            current.extensionRanges.append(range)
        }
        try tokens.expect(";")
    }

    /// Reads a field; `start` has the properties that follow from the enclosing block.
    private mutating func field(_ start: Field) throws(SchemaError) {
        var field = start
        var body: Message?
        field.location = tokens.location
        for label in [Field.Label.optional, .required, .repeated] where field.label == .unlabeled {
            if try tokens.take(label.word) { field.label = label }
        }
        if tokens.token.text == "map", tokens.peek() == "<" {
            try map(&field)
        } else if try tokens.take("group") {
            try tokens.nameAndNumber(of: &field)
            let name = field.name
            field.name = name.lowercased()
            field.type = .group
            field.typeName = .init(text: name)
            body = Message(name: name, location: field.location)
        } else {
            try tokens.type(of: &field)
            try tokens.nameAndNumber(of: &field)
            try tokens.expect(";")
        }
        if field.extendee == nil {
            current.fields.append(field)
        } else {
            current.extensions.append(field)
        }
        if let body { try begin(body) }
    }

    private mutating func map(_ field: inout Field) throws(SchemaError) {
        guard field.label == .unlabeled, field.oneof == nil, field.extendee == nil else {
            throw SchemaError(
                "a map has no label, and is neither in a oneof nor an extension", at: field.location
            )
        }
        var entry = Message(name: "", location: field.location, isMapEntry: true, isImplied: true)
        try tokens.expect("map")
        for (opening, name) in [("<", "key"), (",", "value")] {
            try tokens.expect(opening)
            var part = Field(name: name, location: tokens.location, number: entry.fields.count + 1)
            part.label = file.syntax.plainLabel
            try tokens.type(of: &part)
            entry.fields.append(part)
        }
        try tokens.expect(">")
        try tokens.nameAndNumber(of: &field)
        try tokens.expect(";")
        let features = field.options.statements.filter { $0.path[0] == "features" }
        for index in 0...1 { entry.fields[index].options.statements = features }
        entry.name = field.name.mapEntryName
        field.label = .repeated
        field.typeName = TypeName(text: entry.name)
        guard open.count <= SchemaLimits.depth else { throw .tooDeep(at: field.location) }
        current.messages.append(entry)
    }
}

extension SchemaError {
    static func tooDeep(at location: TextPosition?) -> SchemaError {
        SchemaError("messages nest deeper than \(SchemaLimits.depth) levels", at: location)
    }
}
