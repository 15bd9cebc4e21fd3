package import Syscalls

/// The text of a file that somebody saved.
package enum FileText {
    /// Decodes UTF-8, UTF-16 and Latin-1.
    ///
    /// Without a byte-order mark, a zero among the first two bytes means UTF-16. A line that is not UTF-8 is read
    /// as Latin-1, as Java reads properties files.
    package static func decode(_ bytes: [UInt8]) throws(TextDecoder.Problem) -> String {
        let wide: String? = bytes.prefix(2).firstIndex(of: 0).map { ["UTF-16BE", "UTF-16LE"][$0] }
        let text: [UInt8] = try TextDecoder(encoding: wide ?? TextDecoder.utf8)
            .decode(bytes, isAtEnd: true)
        if let whole = String(validating: text, as: UTF8.self) { return whole }
        let latin: TextDecoder = TextDecoder(encoding: "ISO-8859-1")
        var lines: [String] = []
        for line in text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false) {
            let valid: String? = String(validating: line, as: UTF8.self)
            let decoded: [UInt8] = valid == nil ? try latin.decode(Array(line), isAtEnd: true) : []
            lines.append(valid ?? String(decoding: decoded, as: UTF8.self))
        }
        return lines.joined(separator: "\n")
    }
}
