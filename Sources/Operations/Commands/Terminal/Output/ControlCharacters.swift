import Encoding

extension String {
    /// The text with control characters written out, such as `\x1b`, so that a name or a value cannot change
    /// the terminal; line feeds and tabs stay.
    package var printable: String { escaping(\.changesTerminal) }

    /// The text with control characters, line feeds and tabs written out, so that a name cannot look like another line or column.
    package var printableLine: String { escaping(\.isControl) }

    private func escaping(_ isEscaped: (Unicode.Scalar) -> Bool) -> String {
        guard unicodeScalars.contains(where: isEscaped) else { return self }
        var text = ""
        for scalar in unicodeScalars { text.append(scalar, isEscaped: isEscaped(scalar)) }
        return text
    }

    fileprivate mutating func append(_ scalar: Unicode.Scalar, isEscaped: Bool) {
        guard isEscaped else { return unicodeScalars.append(scalar) }
        if scalar.value < 0x100 {
            append(escaped: UInt8(scalar.value))
        } else {
            self += "\\u\(String(scalar.value, radix: 16))"
        }
    }

    fileprivate mutating func append(escaped byte: UInt8) {
        self += "\\x" + [byte].hexadecimal
    }
}

extension Unicode.Scalar {
    fileprivate var changesTerminal: Bool { isControl && self != "\n" && self != "\t" }
}

extension [UInt8] {
    /// The bytes as a terminal may show them: control characters, and bytes that are not UTF-8, are written out.
    package var printable: [UInt8] {
        var text = ""
        var parser = Unicode.UTF8.ForwardParser()
        var iterator = makeIterator()
        var position = 0
        while true {
            switch parser.parseScalar(from: &iterator) {
            case .valid(let encoded):
                let scalar = Unicode.UTF8.decode(encoded)
                text.append(scalar, isEscaped: scalar.changesTerminal)
                position += encoded.count
            case .error(let length):
                for byte in self[position..<position + length] { text.append(escaped: byte) }
                position += length
            case .emptyInput:
                return Array(text.utf8)
            }
        }
    }
}
