import Encoding

/// Keys and certificates as text (RFC 7468).
enum PEMText {
    /// Encodes DER; `label` is `CERTIFICATE`, for example.
    static func block(_ label: String, _ bytes: [UInt8]) -> [UInt8] {
        let body = lines(Base64.text(bytes)[...])
        return Array("-----BEGIN \(label)-----\n\(body)-----END \(label)-----\n".utf8)
    }

    /// The blocks of a text that OpenSSL has written.
    static func blocks(_ text: String) -> [String] {
        var blocks: [String] = []
        for line in text.utf8.split(separator: UInt8(ascii: "\n")) {
            if blocks.isEmpty || line.starts(with: "-----BEGIN ".utf8) { blocks.append("") }
            blocks[blocks.count - 1] += String(decoding: line, as: UTF8.self) + "\n"
        }
        return blocks
    }

    /// Restores the lines of PEM that a setting has lost.
    ///
    /// In a properties file or a variable the lines are often joined by blanks or by the letters `\n`.
    static func withLines(_ text: String) -> String {
        let text = text.replacing("\\n", with: "\n")
        guard !text.contains("\n") else { return text }
        var result = ""
        var rest = text[...]
        while let begin = rest.firstRange(of: "-----BEGIN "),
            let headEnd = rest[begin.upperBound...].firstRange(of: "-----"),
            let end = rest[headEnd.upperBound...].firstRange(of: "-----END "),
            !rest[headEnd.upperBound..<end.lowerBound].contains("-----"),
            let tailEnd = rest[end.upperBound...].firstRange(of: "-----")
        {
            result += remains(rest[..<begin.lowerBound])
            result += rest[begin.lowerBound..<headEnd.upperBound] + "\n"
            result += lines(rest[headEnd.upperBound..<end.lowerBound])
            result += rest[end.lowerBound..<tailEnd.upperBound] + "\n"
            rest = rest[tailEnd.upperBound...]
        }
        return result.isEmpty ? text : result + remains(rest)
    }

    /// Keeps the text between blocks only if it is part of a damaged block, so that the parser sees the damage.
    private static func remains(_ text: Substring) -> String {
        text.contains("-----") ? text + "\n" : ""
    }

    /// Base64 in lines of 64 letters, which is all that OpenSSL reads.
    private static func lines(_ body: Substring) -> String {
        var result = ""
        for (index, letter) in body.filter({ !$0.isWhitespace }).enumerated() {
            if index > 0, index % 64 == 0 { result.append("\n") }
            result.append(letter)
        }
        return result + "\n"
    }
}
