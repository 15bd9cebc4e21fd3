import SchemaCore

/// The tokens of a .proto file, read as names, numbers, strings and options.
struct TokenStream {
    private var lexer: ProtoLexer
    private(set) var token: ProtoLexer.Token

    init(_ text: [UInt8]) throws(SchemaError) {
        lexer = ProtoLexer(text)
        token = try lexer.next()
    }

    var location: SchemaError.TextPosition { token.location }

    /// The number of bytes read.
    var offset: Int { lexer.position }

    /// The text of a later token; empty if there is none.
    func peek(_ distance: Int = 1) -> String {
        var lexer = lexer
        for _ in 1..<distance { _ = try? lexer.next() }
        return (try? lexer.next())?.text ?? ""
    }

    func expected(_ what: String) -> SchemaError {
        let found = token.kind == .string ? "a string" : "\"\(token.text.prefix(40))\""
        return SchemaError(
            "expected \(what), found \(token.kind == .end ? "the end" : found)", at: location)
    }

    /// Consumes the next token if it is this word or symbol.
    mutating func take(_ text: String) throws(SchemaError) -> Bool {
        guard token.text == text else { return false }
        try advance()
        return true
    }

    mutating func expect(_ text: String) throws(SchemaError) {
        guard try take(text) else { throw expected("\"\(text)\"") }
    }

    mutating func word() throws(SchemaError) -> String {
        guard token.kind == .word else { throw expected("a name") }
        return try advance()
    }

    /// Words with dots between them, and perhaps one before them.
    mutating func dottedName() throws(SchemaError) -> String {
        var name = try take(".") ? "." : ""
        name += try word()
        while try take(".") { name += "." + (try word()) }
        return name
    }

    /// Reads a string, and concatenates adjacent string literals.
    mutating func string() throws(SchemaError) -> [UInt8] {
        guard token.kind == .string else { throw expected("a string") }
        var bytes: [UInt8] = []
        while token.kind == .string {
            bytes += token.bytes
            try advance()
        }
        return bytes
    }

    mutating func integer(in range: ClosedRange<Int>) throws(SchemaError) -> Int {
        let sign = try take("-") ? "-" : ""
        guard
            let number = FieldType.integer(literal: sign + token.text).flatMap(Int.init(exactly:)),
            range.contains(number)
        else { throw expected("a number from \(range.lowerBound) to \(range.upperBound)") }
        try advance()
        return number
    }

    /// Reads `option name = value;`.
    mutating func option(into options: inout Options) throws(SchemaError) {
        try expect("option")
        options.statements.append(try statement())
        try expect(";")
    }

    /// `[name = value, …]`, or nothing.
    mutating func bracketedOptions() throws(SchemaError) -> Options {
        var options = Options()
        guard try take("[") else { return options }
        repeat { options.statements.append(try statement()) } while try take(",")
        try expect("]")
        return options
    }

    @discardableResult private mutating func advance() throws(SchemaError) -> String {
        let text = token.text
        token = try lexer.next()
        return text
    }

    private mutating func statement() throws(SchemaError) -> Options.Statement {
        let start = location
        var path: [String] = []
        repeat {
            if try take("(") {
                path.append("[\(try dottedName())]")
                try expect(")")
            } else {
                path.append(try word())
            }
        } while try take(".")
        try expect("=")
        return Options.Statement(path: path, value: try value(depth: path.count), location: start)
    }

    private mutating func value(depth: Int) throws(SchemaError) -> OptionValue {
        guard depth <= SchemaLimits.depth else {
            throw SchemaError(
                "the option nests deeper than \(SchemaLimits.depth) levels", at: location)
        }
        if token.kind == .string { return .string(try string()) }
        if try take("{") { return try members(until: "}", depth: depth) }
        if try take("<") { return try members(until: ">", depth: depth) }
        if try take("[") {
            var items: [OptionValue] = []
            while try !take("]") {
                if !items.isEmpty { try expect(",") }
                items.append(try value(depth: depth + 1))
            }
            return .list(items)
        }
        let sign = try take("-") ? "-" : ""
        if sign.isEmpty { _ = try take("+") }
        guard token.kind == .word || token.kind == .number else { throw expected("a value") }
        return .literal(sign + (try advance()))
    }

    private mutating func members(until end: String, depth: Int) throws(SchemaError) -> OptionValue
    {
        var members: [(name: String, value: OptionValue)] = []
        while try !take(end) {
            var name: String
            if try take("[") {
                name = "[" + (try dottedName())
                while try take("/") { name += "/" + (try dottedName()) }
                try expect("]")
                name += "]"
            } else {
                name = try word()
            }
            _ = try take(":")
            members.append((name, try value(depth: depth + 1)))
            if try !take(",") { _ = try take(";") }
        }
        return .message(members)
    }
}
