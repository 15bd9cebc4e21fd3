import Configuration
import Encoding
package import Syscalls

/// A value in a file of JSON or YAML that people write, and the line where it stands.
///
/// Numbers and truth values stay the text that was typed. The reader knows which type it expects, so a topic may be
/// called `no` or `1e3`.
package struct DocumentValue {
    /// What a value is.
    package enum Content {
        /// Nothing stands behind a name in YAML, which is more often a slip than a null.
        case absent
        case null
        case text(String)
        case list([DocumentValue])
        case members([(name: String, value: DocumentValue)])
    }

    /// The file of some values.
    final class File {
        private let name: String
        /// Returns the line of a position; that of JSON is only looked for in a message.
        private let line: (Int32) -> Int
        private var valueCount: Int = 0

        init(_ name: String, line: @escaping (Int32) -> Int) {
            self.name = name
            self.line = line
        }

        func place(of position: Int32) -> String { "\(name): line \(line(position))" }

        /// Counts values before they take memory.
        func add(values count: Int) throws(Failure) {
            valueCount += count
            guard valueCount > JSON.maxValues else { return }
            throw Failure(
                "cannot read \(name): it has more than \(JSON.maxValues) values, the limit for \(InputLimit.cluster.kind)"
            )
        }
    }

    package let content: Content
    private let position: Int32
    private let file: File

    init(_ content: Content, at position: Int32, in file: File) {
        self.content = content
        self.position = position
        self.file = file
    }

    /// The file and the line, for messages.
    package func place() -> String { file.place(of: position) }

    /// Reads a file; unless its name tells the format, it is JSON if it begins with a brace.
    package static func read(_ path: FilePath) throws(Failure) -> DocumentValue {
        let bytes: [UInt8] = try TextFile.bytes(of: path, within: .cluster)
        let name: String = path.name
        let isJSON: Bool =
            name.hasSuffix(".json")
            || bytes.first { $0 > 0x20 } == UInt8(ascii: "{") && !name.hasSuffix(".yaml")
                && !name.hasSuffix(".yml")
        guard isJSON else {
            let reader: YAMLReader = try YAMLReader(consume bytes, of: name)
            return try reader.document()
        }
        return try read(json: bytes, of: name)
    }

    private static func read(json bytes: [UInt8], of name: String) throws(Failure) -> DocumentValue
    {
        let file: File = File(name) { JSON.SyntaxError(at: Int($0), in: bytes).line }
        try file.add(values: unsafe JSON.countValues(in: bytes.span.bytes))
        var scanner: JSONScanner = unsafe JSONScanner(bytes.span.bytes, maxDepth: JSON.maxDepth)
        let value: DocumentValue = DocumentValue(&scanner, in: file)
        if scanner.finish() { return value }
        let error: JSON.SyntaxError = .init(at: scanner.failure?.position ?? 0, in: bytes)
        throw Failure("\(name): line \(error.line), column \(error.column): this is not valid JSON")
    }

    private init(_ scanner: inout JSONScanner, in file: File) {
        let first: Unicode.Scalar = scanner.peek()
        position = Int32(scanner.position)
        self.file = file
        switch first {
        case "{":
            var members: [(name: String, value: DocumentValue)] = []
            if scanner.enter("{") {
                repeat {
                    let name: Range<Int> = scanner.name()
                    members.append((scanner.text(name), DocumentValue(&scanner, in: file)))
                } while scanner.hasMore(before: "}")
            }
            content = .members(members)
        case "[":
            var items: [DocumentValue] = []
            if scanner.enter("[") {
                repeat {
                    items.append(DocumentValue(&scanner, in: file))
                } while scanner.hasMore(before: "]")
            }
            content = .list(items)
        default:
            let json: JSON = scanner.tree(.exact)
            content = json.isNull ? .null : .text(json.string ?? json.text)
        }
    }

    /// A mistake at this value.
    package func failure(_ sentence: String, advice: String? = nil) -> Failure {
        Failure("\(place()): \(sentence)", advice: advice)
    }

    /// The text of a single value; `name` says what it is.
    package func text(_ name: String) throws(Failure) -> String {
        switch content {
        case .text(let text): return text
        case .absent, .null: throw failure("\(name) has no value")
        case .list, .members: throw failure("\(name) must be a single value")
        }
    }

    /// The items of a list.
    package func items(_ name: String) throws(Failure) -> [DocumentValue] {
        guard case .list(let items) = content else {
            throw failure("\(name) must be a list", advice: "[] is an empty one.")
        }
        return items
    }

    /// The members of a mapping, which has each name once, and only the `known` ones unless that is nil.
    package func members(of name: String, known: [String]?) throws(Failure) -> [String:
        DocumentValue]
    {
        guard case .members(let members) = content else {
            throw failure(
                "\(name) must have names with values" + (known.map { ", such as \($0[0])" } ?? ""))
        }
        var found: [String: DocumentValue] = [:]
        for (key, value) in members {
            if let known, !known.contains(key) {
                throw value.failure(
                    "\(name) has no member \(key)",
                    advice: (nearest(to: key, among: known).map { "Did you mean \($0)? " } ?? "")
                        + "It can have \(known.joined(separator: ", ")).")
            }
            guard found.updateValue(value, forKey: key) == nil else {
                throw value.failure("\(key) is given twice")
            }
        }
        return found
    }
}
