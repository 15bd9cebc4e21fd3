import Encoding

/// A member's name, a URI or a pattern.
///
/// Unlike strings, two are equal only if their bytes are.
struct Name: Hashable, Comparable, ExpressibleByStringLiteral, CustomStringConvertible {
    let text: String

    init(_ text: String) { self.text = text }
    init(stringLiteral text: String) { self.text = text }

    static func == (left: Name, right: Name) -> Bool {
        left.text.utf8.elementsEqual(right.text.utf8)
    }

    static func < (left: Name, right: Name) -> Bool {
        left.text.utf8.lexicographicallyPrecedes(right.text.utf8)
    }

    func hash(into hasher: inout Hasher) {
        var text = text
        text.withUTF8 { unsafe hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
    }

    /// The steps that it takes to look the name up.
    var cost: Int { 1 + text.utf8.count / 32 }

    /// For a message: in quotation marks, short, and safe to print.
    var description: String { "\"\(printable)\"" }

    /// For a message: short, and safe to print.
    var printable: String {
        let start = String(text.unicodeScalars.prefix(200))
        let escaped = JSON.string(start).text.unicodeScalars.dropFirst().dropLast()
        return String(escaped) + (start.utf8.count < text.utf8.count ? "..." : "")
    }
}
