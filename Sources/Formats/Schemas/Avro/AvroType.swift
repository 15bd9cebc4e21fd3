package import Encoding

/// One type of a schema.
///
/// Types refer to each other by their index in the schema's table.
package struct AvroType: Sendable {
    /// The types of the specification, by their names.
    package enum Kind: String, CaseIterable, Sendable {
        case null, boolean, int, long, float, double, bytes, string
        case record, `enum`, fixed, array, map, union

        /// Every table begins with these, in this order.
        static var primitives: ArraySlice<Kind> { allCases.prefix(8) }
    }

    /// A field of a record.
    package struct Field: Sendable {
        package let name: String
        package let type: Int
        var doc: String?
        var defaultValue: JSON?
        /// `descending` or `ignore`; nil stands for `ascending`.
        var order: String?
        package var aliases: [String] = []
        var properties: [(String, JSON)] = []
    }

    package let kind: Kind
    package var name: AvroName?
    var doc: String?
    package var aliases: [AvroName] = []
    package var properties: [(String, JSON)] = []
    package var logical: LogicalType?
    /// The branches of a union, or the one type inside an array or a map.
    package var parts: [Int] = []
    package var fields: [Field] = []
    package var symbols: [String] = []
    /// The position of each field, symbol or branch, by its name.
    package var positions: [String: Int] = [:]
    /// How many fields have no default.
    var requiredCount: Int = 0
    var defaultSymbol: String?
    /// The bytes of a `fixed`.
    package var size: Int = 0
    /// Whether this record was declared as an `error`.
    var isError: Bool = false
    /// Whether one of the schema's references defines it.
    var isReferenced: Bool = false

    /// Its name as a branch of a union.
    package var label: String { name?.full ?? kind.rawValue }

    /// The type's name in error messages.
    var title: String { name.map { "\(kind.rawValue) \($0.full.quoted)" } ?? kind.rawValue }
}

/// The name of a record, an enum or a fixed.
package struct AvroName: Hashable, Sendable {
    /// The maximum size of a name, which bounds the memory that a schema's names take.
    static let maxBytes: Int = 1_000
    /// The maximum size of a namespace, which is lower because each branch of a union holds a copy.
    static let maxNamespaceBytes: Int = 255

    /// Empty for the null namespace.
    let namespace: String
    package let simple: String

    /// Splits a full name; one without a dot lies in `namespace`.
    init(_ text: String, in namespace: String) {
        guard let dot = text.utf8.lastIndex(of: UInt8(ascii: ".")) else {
            self.namespace = namespace
            simple = text
            return
        }
        self.namespace = String(decoding: text.utf8[..<dot], as: UTF8.self)
        simple = String(decoding: text.utf8[dot...].dropFirst(), as: UTF8.self)
    }

    package var full: String { namespace.isEmpty ? simple : "\(namespace).\(simple)" }

    /// Whether a type, a field or a symbol may have this name.
    ///
    /// As in Java, it need not be ASCII.
    static func isValid(_ text: String) -> Bool {
        guard let first = text.unicodeScalars.first, !("0"..."9" ~= first) else { return false }
        return text.unicodeScalars.allSatisfy { scalar in
            switch scalar {
            case "a"..."z", "A"..."Z", "0"..."9", "_": true
            default: !scalar.isASCII && !scalar.isControl
            }
        }
    }
}

extension String {
    /// The text in quotation marks, safe to print and short enough for an error message.
    var quoted: String {
        let start = String(String.UnicodeScalarView(unicodeScalars.prefix(100)))
        return JSON.string(start.utf8.count < utf8.count ? start + "..." : start).text
    }
}

extension JSON {
    /// A short description of the value for error messages.
    var title: String {
        switch self {
        case .string(let text): text.quoted
        case .array: "an array"
        case .object: "an object"
        case .decimal(let digits) where digits.utf8.count > 100: "a number of that length"
        default: text
        }
    }
}
