extension StringProtocol {
    /// The text as a segment or a parameter of a URL: only the unreserved characters of RFC 3986 stay.
    package var percentEncoded: String { escaped(forForm: false) }

    /// The text as a name or a value in a form (`application/x-www-form-urlencoded`).
    ///
    /// It differs from ``percentEncoded`` in three characters: a space becomes `+`, `*` stays, and `~` is escaped.
    package var formEncoded: String { escaped(forForm: true) }

    private func escaped(forForm isForm: Bool) -> String {
        let keptMark: Unicode.Scalar = isForm ? "*" : "~"
        var text = ""
        for byte in utf8 {
            switch Unicode.Scalar(byte) {
            case "a"..."z", "A"..."Z", "0"..."9", "-", ".", "_", keptMark:
                text.unicodeScalars.append(Unicode.Scalar(byte))
            case " " where isForm: text += "+"
            default: text += "%" + [byte].hexadecimal.uppercased()
            }
        }
        return text
    }

    /// The text that a part of a URL stands for; a percent sign without two hexadecimal digits stays.
    package var percentDecoded: String {
        var bytes: [UInt8] = []
        var rest = Array(utf8)[...]
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "%"), let high = digit(rest.first),
                let low = digit(rest.dropFirst().first)
            else {
                bytes.append(byte)
                continue
            }
            bytes.append(high << 4 | low)
            rest = rest.dropFirst(2)
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}

private func digit(_ byte: UInt8?) -> UInt8? {
    byte.flatMap { UInt8(String(Unicode.Scalar($0)), radix: 16) }
}
