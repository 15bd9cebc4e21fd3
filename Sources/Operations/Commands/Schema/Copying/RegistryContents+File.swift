import Configuration
import Encoding
import SchemaClient
import Syscalls

extension RegistryContents {
    /// Reads an export, or a saved answer of `GET /schemas`.
    init(file path: FilePath) throws(Failure) {
        let bytes: [UInt8] = try TextFile.bytes(of: path, within: .registry) {
            front throws(Failure) in
            var contents: RegistryContents = RegistryContents()
            try contents.add(front, of: path.name, isFront: true)
        }
        try add(bytes, of: path.name, isFront: false)
    }

    /// Adds one entry after the other, so that a file of another kind is refused before it takes much memory.
    private mutating func add(_ bytes: [UInt8], of name: String, isFront: Bool) throws(Failure) {
        var scanner: JSONScanner = unsafe JSONScanner(bytes.span.bytes, maxDepth: JSON.maxDepth)
        let advice: String = "`strom schema export` writes a file that can be imported."
        let foreign: Failure = Failure(
            "\(name) is not an export of a schema registry in format 1", advice: advice)
        var (hasFormat, hasSchemas): (Bool, Bool) = (false, false)
        let first: Unicode.Scalar = scanner.peek()
        if first == "[" {
            (hasFormat, hasSchemas) = (true, true)
            try addEntries(areSchemas: true, from: &scanner, of: name)
        } else if scanner.enter("{") {
            repeat {
                let range: Range<Int> = scanner.name()
                let member: String = scanner.text(range)
                if member == "format" {
                    hasFormat = scanner.tree(maxBytes: 100)?.wholeNumber == 1
                    guard hasFormat || scanner.failure != nil else { throw foreign }
                } else if member != "schemas" && member != "settings" {
                    _ = scanner.countValues()
                } else if scanner.peek() == "[" {
                    if member == "schemas" { hasSchemas = true }
                    try addEntries(areSchemas: member == "schemas", from: &scanner, of: name)
                } else if scanner.tree(maxBytes: 100)?.tidied != nil {
                    throw foreign
                }
            } while scanner.hasMore(before: "}")
        } else if first != "{" {
            _ = scanner.countValues()
        }
        _ = scanner.finish()
        // A front is cut off within its last escape or word.
        if let position = scanner.failure?.position, !isFront || position + 16 < bytes.count {
            guard !bytes.contains(0) else {
                throw Failure(
                    "\(name) has zero bytes",
                    advice: "Save the file as UTF-8, or as UTF-16 with a byte-order mark.")
            }
            let error: JSON.SyntaxError = .init(at: position, in: bytes)
            throw Failure(
                "\(name) is not JSON, or is cut off, at line \(error.line), column \(error.column)",
                advice: advice)
        }
        guard isFront ? !scopeNames.isEmpty || !versions.isEmpty : hasFormat && hasSchemas else {
            throw foreign
        }
    }

    /// Adds the schemas or the settings of the array that comes next.
    private mutating func addEntries(
        areSchemas: Bool, from scanner: inout JSONScanner, of name: String
    ) throws(Failure) {
        guard scanner.enter("[") else { return }
        var number: Int = 0
        repeat {
            number += 1
            let item: JSON? = scanner.tree(maxValues: JSON.maxValues)
            guard scanner.failure == nil else { return }
            do throws(Failure) {
                guard let item else { throw Failure("it has more than \(JSON.maxValues) values") }
                if areSchemas {
                    versions.append(try Version(item))
                } else if let item = item.tidied {
                    let subject: String = try item.member("subject", "a string", \.string) ?? ""
                    self[scope: Self.name(of: subject)] = try Scope(item)
                }
            } catch {
                throw Failure(
                    "\(name): \(areSchemas ? "schema" : "setting") \(number): \(error.sentence)")
            }
        } while scanner.hasMore(before: "]")
    }

    /// One JSON object with a line for each entry, in ASCII, which no shell or editor recodes.
    var lines: [String] {
        func lines(of entries: [[(String, JSON)]]) -> [String] {
            entries.enumerated().map { index, members in
                var line = ""
                for unit in JSON.object(members).text.utf16 {
                    line +=
                        unit < 0x80
                        ? String(Unicode.Scalar(UInt8(unit)))
                        : "\\u" + String(0x10000 + Int(unit), radix: 16).dropFirst()
                }
                return index < entries.count - 1 ? line + "," : line
            }
        }
        let settings: [[(String, JSON)]] = scopeNames.compactMap { name in
            let members = self[scope: name].members
            return members.isEmpty ? nil : [("subject", .string(name))] + members
        }
        let sections: [[String]] = [
            [#"{"format":1,"settings":["#], lines(of: settings), [#"],"schemas":["#],
            lines(of: versions.map(\.members)), ["]}"],
        ]
        return Array(sections.joined())
    }
}

extension RegistryContents.Version {
    /// Reads an entry of an export, or an answer of a registry, which may leave the context out of `subject`.
    init(_ json: JSON, of subject: String? = nil) throws(Failure) {
        guard let named = try json.member("subject", "a string", \.string), !named.isEmpty,
            let number = try json.member("version", "a whole number", \.wholeNumber), number > 0,
            let id = try json.member("id", "a whole number", \.wholeNumber), id >= 0,
            let text = try json.member("schema", "a string", \.string), !text.isEmpty
        else {
            throw Failure("it needs a subject, a version from 1 on, an id from 0 on and a schema")
        }
        let subject = RegistryContents.name(of: subject ?? named)
        var definition: [(String, JSON)] = []
        if let type = try json.member("schemaType", "a string", \.string), type != "AVRO" {
            definition.append(("schemaType", .string(type)))
        }
        let listed = try json.member("references", "a list", \.items) ?? []
        let references = listed.compactMap { item -> SchemaReference? in
            guard let name = item["name"]?.string, let subject = item["subject"]?.string,
                let number = item["version"]?.wholeNumber
            else { return nil }
            return SchemaReference(name: name, subject: subject, version: number)
        }
        guard references.count == listed.count else {
            throw Failure(
                "a reference needs a name, a subject, and a version that is a whole number")
        }
        if !references.isEmpty { definition.append(("references", .array(references.map(\.json)))) }
        for name in ["metadata", "ruleSet"] {
            guard let members = try json.member(name, "an object", \.members) else { continue }
            // Even an empty one counts for the GUID.
            definition.append((name, JSON.object(members).tidied ?? .object([])))
        }
        self.init(
            key: .init(subject: subject, number: number),
            id: .init(context: RegistryContents.context(of: subject), number: id),
            guid: json["guid"]?.string,
            definition: definition + [("schema", .string(text))],
            references: references.map {
                .init(
                    subject: RegistryContents.name(of: $0.seen(from: subject).subject),
                    number: $0.version)
            },
            isDeleted: try json.member("deleted", "true or false", \.boolean) ?? false)
    }

    /// The body of the request that imports it.
    var request: [(String, JSON)] {
        [("version", JSON(key.number)), ("id", JSON(id.number))] + definition
    }

    fileprivate var members: [(String, JSON)] {
        var members = [("subject", JSON.string(key.subject))] + request
        if let guid { members.append(("guid", .string(guid))) }
        if isDeleted { members.append(("deleted", .bool(true))) }
        return members
    }
}

extension RegistryContents.Scope {
    fileprivate init(_ json: JSON) throws(Failure) {
        guard json.members != nil else { throw Failure("it must be an object") }
        config =
            JSON.object(try json.member("config", "an object", \.members) ?? []).tidied?.members
            ?? []
        let modes = ["READWRITE", "READONLY", "READONLY_OVERRIDE", "IMPORT"]
        mode = try json.member("mode", "one of \(modes.joined(separator: ", "))") { given in
            modes.first { $0 == given.string?.uppercased() }
        }
        maxID = try json.member("maxId", "a whole number", \.wholeNumber)
    }

    fileprivate var members: [(String, JSON)] {
        JSON.object([
            ("config", .object(config)), ("maxId", maxID.map { JSON($0) } ?? .null),
            ("mode", JSON(mode)),
        ]).tidied?.members ?? []
    }
}

extension JSON {
    /// The value with sorted members and without empty ones, in which registries differ; nil if nothing is left.
    var tidied: JSON? {
        switch self {
        case .null: return nil
        case .array(let items): return items.isEmpty ? nil : .array(items.compactMap(\.tidied))
        case .object(let members):
            let kept = members.compactMap { name, value in value.tidied.map { (name, $0) } }
            return kept.isEmpty ? nil : .object(kept.sorted { $0.0 < $1.0 })
        default: return self
        }
    }

    /// An id or a version, which a tool may have saved as `"7"` or `7.0`.
    var wholeNumber: Int? {
        Double(string ?? text).flatMap { Int32(exactly: $0) }.map { Int($0) }
    }

    /// Reads a member; nil if it is missing or null.
    fileprivate func member<Value>(_ name: String, _ form: String, _ read: (JSON) -> Value?)
        throws(Failure) -> Value?
    {
        guard let json = self[name], json != .null else { return nil }
        guard let value = read(json) else {
            throw Failure("\(name) must be \(form), not \(json.text.prefix(40))")
        }
        return value
    }
}
