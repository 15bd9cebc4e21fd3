/// The few parts of Amazon's XML that a client needs: no attributes, and no element inside one of the same name.
package struct XmlText {
    private let text: Substring

    package init(_ text: some StringProtocol) {
        self.text = Substring(text)
    }

    package init(_ bytes: [UInt8]) {
        self.init(String(decoding: bytes, as: UTF8.self))
    }

    /// The name of the outermost element; nil unless the text has both its beginning and its end.
    package var root: String? {
        let tags = text.utf8.split(separator: UInt8(ascii: "<"), maxSplits: 4)
        let names = tags.map { $0.prefix { $0 > 0x20 && $0 != UInt8(ascii: ">") } }
        // Before it there may be blanks, `<?xml ...?>` and comments.
        let letters = UInt8(ascii: "A")...UInt8(ascii: "z")
        guard let name = names.first(where: { letters ~= $0.first ?? 0 }) else { return nil }
        let root = String(decoding: name, as: UTF8.self)
        let end = text.utf8.reversed().drop { $0 <= 0x20 }
        return end.starts(with: "</\(root)>".utf8.reversed()) ? root : nil
    }

    /// The content of the first element with this name.
    package subscript(_ name: String) -> String? {
        elements(name).first { _ in true }.map { Self.decoded($0.text) }
    }

    /// All elements with this name, in their order.
    package func elements(_ name: String) -> some Sequence<XmlText> {
        sequence(state: text.utf8[...]) { rest in
            guard let start = Self.find("<\(name)>", in: rest) else { return nil }
            let inside = rest[start.upperBound...]
            guard let end = Self.find("</\(name)>", in: inside) else { return nil }
            rest = inside[end.upperBound...]
            return XmlText(Substring(inside[..<end.lowerBound]))
        }
    }

    private static func find(
        _ tag: String, in text: Substring.UTF8View
    ) -> Range<String.Index>? {
        var rest = text
        while let start = rest.firstIndex(of: UInt8(ascii: "<")) {
            rest = rest[start...]
            if rest.starts(with: tag.utf8) {
                return start..<rest.index(start, offsetBy: tag.utf8.count)
            }
            rest = rest.dropFirst()
        }
        return nil
    }

    /// Returns text as the content of an element.
    package static func encoded(_ text: String) -> String {
        text.unicodeScalars.map {
            "&<>".unicodeScalars.contains($0) ? "&#\($0.value);" : String($0)
        }.joined()
    }

    /// Replaces entities such as `&amp;` and `&#43;`.
    private static func decoded(_ text: Substring) -> String {
        guard text.utf8.contains(UInt8(ascii: "&")) else { return String(text) }
        let pieces = text.split(separator: "&", omittingEmptySubsequences: false)
        return pieces.dropFirst().reduce(into: String(pieces[0])) { result, piece in
            guard let end = piece.firstIndex(of: ";"), let character = character(piece[..<end])
            else { return result += "&" + piece }
            result.append(character)
            result += piece[piece.index(after: end)...]
        }
    }

    private static func character(_ name: Substring) -> Character? {
        switch name {
        case "amp": return "&"
        case "lt": return "<"
        case "gt": return ">"
        case "quot": return "\""
        case "apos": return "'"
        default:
            guard name.first == "#" else { return nil }
            let digits = name.dropFirst()
            let number =
                digits.first == "x" ? UInt32(digits.dropFirst(), radix: 16) : UInt32(digits)
            return number.flatMap(Unicode.Scalar.init).map(Character.init)
        }
    }
}
