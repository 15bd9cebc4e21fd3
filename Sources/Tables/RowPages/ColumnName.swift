/// A column name in a request: a path of field names separated by dots, each of which leads into a struct.
///
/// A step in double quotes may have any character, and a doubled quote there stands for itself. Names are read as
/// bytes, because as characters a comma or a dot would merge with an accent behind it.
package struct ColumnName: Hashable, CustomStringConvertible {
    private let steps: [String]
    /// Whether it is a star without quotes, which stands for all columns of the value.
    package private(set) var isStar: Bool = false

    private static let quote: UInt8 = UInt8(ascii: "\"")
    private static let dot: UInt8 = UInt8(ascii: ".")

    /// Creates a name from the field names of its path.
    package init(steps: [String]) { self.steps = steps }

    /// Reads one name, in which a comma needs no quotes.
    package init(_ text: String) {
        var rest: ArraySlice<UInt8> = Array(text.utf8)[...]
        self.init(atFrontOf: &rest, before: nil)
    }

    /// Compares names by their bytes, because `String` treats composed and decomposed accents as equal.
    package static func == (one: Self, other: Self) -> Bool {
        one.isStar == other.isStar
            && one.steps.elementsEqual(other.steps) { $0.utf8.elementsEqual($1.utf8) }
    }

    /// Reads names with commas between them; blanks around a name do not count.
    package static func list(_ text: String) -> [ColumnName] {
        var rest: ArraySlice<UInt8> = Array(text.utf8).drop { $0 <= 0x20 }
        guard !rest.isEmpty else { return [] }
        var names: [ColumnName] = []
        repeat {
            names.append(ColumnName(atFrontOf: &rest, before: UInt8(ascii: ",")))
        } while rest.popFirst() != nil
        return names
    }

    private init(atFrontOf rest: inout ArraySlice<UInt8>, before end: UInt8?) {
        rest = rest.drop { $0 <= 0x20 }
        let isPlain: Bool = rest.first != Self.quote
        var steps: [String] = []
        while true {
            let quoted: [UInt8] = Self.quoted(atFrontOf: &rest)
            var plain: ArraySlice<UInt8> = rest.prefix { $0 != Self.dot && $0 != end }
            rest.removeFirst(plain.count)
            while rest.first != Self.dot, let last = plain.last, last <= 0x20 { plain.removeLast() }
            steps.append(String(decoding: quoted + plain, as: UTF8.self))
            guard rest.first == Self.dot else { break }
            rest.removeFirst()
        }
        self.steps = steps
        isStar = isPlain && steps == ["*"]
    }

    /// Consumes a quoted text and returns its content; consumes nothing if the opening or the closing quote is missing.
    private static func quoted(atFrontOf text: inout ArraySlice<UInt8>) -> [UInt8] {
        var rest: ArraySlice<UInt8> = text
        guard rest.popFirst() == quote else { return [] }
        var found: [UInt8] = []
        while let byte = rest.popFirst() {
            if byte == quote, rest.first != quote {
                text = rest
                return found
            }
            if byte == quote { rest.removeFirst() }
            found.append(byte)
        }
        return []
    }

    /// The name without quotes, which its column has in an answer.
    package var description: String { steps.joined(separator: ".") }

    /// The paths that the name may mean, the likeliest first: a dot can lead into a struct, or be part of a field's name.
    package var readings: [[String]] {
        let pieces: [String] = description.utf8.split(
            separator: Self.dot, omittingEmptySubsequences: false
        ).map { String(decoding: $0, as: UTF8.self) }
        return pieces.count == 1 ? [steps] : [steps, pieces, [description]]
    }
}
