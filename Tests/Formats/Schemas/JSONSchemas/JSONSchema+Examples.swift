import Encoding
import JSONSchemas
import SchemaCore

/// Tests write JSON with apostrophes in the place of quotation marks.
extension JSONSchema {
    static let draft4: String = "'$schema':'http://json-schema.org/draft-04/schema#'"
    static let draft2019: String = "'$schema':'https://json-schema.org/draft/2019-09/schema'"
    static let draft2020: String = "'$schema':'https://json-schema.org/draft/2020-12/schema'"

    static func quoted(_ text: String) -> String {
        String(decoding: text.utf8.map { $0 == 0x27 ? 0x22 : $0 }, as: UTF8.self)
    }

    /// So many pieces with commas between them.
    static func list(_ count: Int, _ piece: (Int) -> String) -> String {
        (0..<count).map(piece).joined(separator: ",")
    }

    init(_ text: String, _ references: [String: String] = [:]) throws {
        let sources = references.map { SchemaSource(name: $0, text: Self.quoted($1)) }
        try self.init(parsing: Self.quoted(text), references: sources)
    }

    /// Why the text is no schema; empty if it is one.
    static func refusal(of text: String, _ references: [String: String] = [:]) -> String {
        do {
            _ = try JSONSchema(text, references)
            return ""
        } catch {
            return "\(error)"
        }
    }

    /// Why the value does not fit; empty if it does.
    func mismatch(of value: String) throws -> String {
        let json = try JSON.read(Array(Self.quoted(value).utf8), numbers: .exact)
        let codec = try codec(message: [])
        var payload: [UInt8] = []
        do {
            try codec.encode(json, into: &payload)
            return ""
        } catch {
            return "\(error)"
        }
    }

    /// Whether the first value fits and the second does not.
    func separates(_ good: String, from bad: String) throws -> Bool {
        try mismatch(of: good).isEmpty && !mismatch(of: bad).isEmpty
    }
}
