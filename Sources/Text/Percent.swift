extension StringProtocol {
    /// The text as a segment or a parameter of a URL: only the unreserved characters of RFC 3986 stay.
    package var percentEncoded: String {
        var text = ""
        for byte in utf8 {
            switch Unicode.Scalar(byte) {
            case "a"..."z", "A"..."Z", "0"..."9", "-", ".", "_", "~":
                text.unicodeScalars.append(Unicode.Scalar(byte))
            default: text += (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
            }
        }
        return text
    }

    /// The text that a part of a URL stands for; a percent sign without two hexadecimal digits stays.
    package var percentDecoded: String {
        var (bytes, rest) = ([UInt8](), Array(utf8)[...])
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
