import Configuration
import Encoding
package import Syscalls

/// A value in a file of JSON or YAML that people write, and the line where it stands.
///
/// Numbers and truth values stay the text that was typed. The reader knows which type it expects, so a topic may be
/// called `no` or `1e3`.
package final class DocumentValue {
    /// What a value is.
    package enum Content {
        /// Nothing stands behind a name in YAML, which is more often a slip than a null.
        case absent
        case null
        case text(String)
        case list([DocumentValue])
        case members([(name: String, value: DocumentValue)])
    }

    package let content: Content
    /// The file and the line, for messages; the line of JSON is only looked for then.
    package let place: () -> String

    init(_ content: Content, at place: @escaping () -> String) {
        self.content = content
        self.place = place
    }

    /// Reads a file; unless its name tells the format, it is JSON if it begins with a brace.
    package static func read(_ path: FilePath) throws(Failure) -> DocumentValue {
        let bytes: [UInt8] = try TextFile.bytes(of: path, within: .cluster)
        let name: String = path.name
        let isJSON: Bool =
            name.hasSuffix(".json")
            || bytes.first { $0 > 0x20 } == UInt8(ascii: "{") && !name.hasSuffix(".yaml")
                && !name.hasSuffix(".yml")
        guard isJSON else { return try YAMLReader(bytes, of: name).document() }
        do throws(JSON.SyntaxError) {
            return DocumentValue(try JSON.read(bytes, numbers: .exact), at: []) {
                "\(name): line \(JSON.SyntaxError(atPath: $0, in: bytes).line)"
            }
        } catch {
            throw Failure(
                "\(name): line \(error.line), column \(error.column): this is not valid JSON")
        }
    }

    private convenience init(_ json: JSON, at path: [Int], _ locate: @escaping ([Int]) -> String) {
        let content: Content =
            switch json {
            case .null: .null
            case .string(let text): .text(text)
            case .array(let items):
                .list(items.enumerated().map { DocumentValue($1, at: path + [$0], locate) })
            case .object(let members):
                .members(
                    members.enumerated().map {
                        ($1.0, DocumentValue($1.1, at: path + [$0], locate))
                    })
            default: .text(json.text)
            }
        self.init(content) { locate(path) }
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
