import Encoding

/// The name in a certificate, as Kafka writes it: `CN=alice,OU=Users,O=Example` (RFC 2253, S-9).
///
/// The text is the one of Java's `X500Principal.getName()`, since access control compares it.
package struct DistinguishedName: Equatable, Sendable, CustomStringConvertible {
    package let description: String

    /// Reads the name in DER (X.501); nil if it is malformed.
    package init?(der: [UInt8]) {
        var all = DERReader(der[...])
        guard var name = all.read(.sequence), all.isAtEnd else { return nil }
        var sets: [String] = []
        while !name.isAtEnd {
            guard var set = name.read(.set), let text = Self.text(ofSet: &set) else { return nil }
            sets.append(text)
        }
        // The most specific part comes first.
        description = sets.reversed().joined(separator: ",")
    }

    private static func text(ofSet set: inout DERReader) -> String? {
        var parts: [String] = []
        while !set.isAtEnd {
            guard var pair = set.read(.sequence), let key = pair.read(.objectIdentifier)?.bytes,
                let value = pair.readAny(), pair.isAtEnd
            else { return nil }
            parts.append(text(of: key, value))
        }
        return parts.isEmpty ? nil : parts.joined(separator: "+")
    }

    /// One pair, such as `CN=alice`.
    ///
    /// A key without a short name is written as a dotted OID. Its value, like any that is not a string, is hexadecimal.
    private static func text(of key: ArraySlice<UInt8>, _ value: DERReader.Element) -> String {
        guard let name = names[Array(key)] else {
            return "\(dotted(key))=#\(value.all.hexadecimal)"
        }
        guard textTags.contains(value.tag) else { return "\(name)=#\(value.all.hexadecimal)" }
        return "\(name)=\(escaped(String(decoding: value.bytes, as: UTF8.self)))"
    }

    /// The keys that have a short name in RFC 2253.
    private static let names: [[UInt8]: String] = [
        [0x55, 4, 3]: "CN", [0x55, 4, 6]: "C", [0x55, 4, 7]: "L", [0x55, 4, 8]: "ST",
        [0x55, 4, 9]: "STREET", [0x55, 4, 10]: "O", [0x55, 4, 11]: "OU",
        [0x09, 0x92, 0x26, 0x89, 0x93, 0xF2, 0x2C, 0x64, 1, 1]: "UID",
        [0x09, 0x92, 0x26, 0x89, 0x93, 0xF2, 0x2C, 0x64, 1, 25]: "DC",
    ]
    /// UTF8, Printable, T61, IA5, General, Universal and BMP strings.
    private static let textTags: Set<UInt8> = [12, 19, 20, 22, 27, 28, 30]

    private static func escaped(_ text: String) -> String {
        var result = ""
        let scalars = Array(text.unicodeScalars)
        let first = scalars.firstIndex { $0 != " " && $0 != "\r" } ?? scalars.count
        let last = scalars.lastIndex { $0 != " " && $0 != "\r" } ?? -1
        for (index, scalar) in scalars.enumerated() {
            if scalar == "\0" {
                result += "\\00"
                continue
            }
            if index < first || index > last || ",=+<>#;\"\\".unicodeScalars.contains(scalar) {
                result += "\\"
            }
            result.unicodeScalars.append(scalar)
        }
        return result
    }

    /// An object identifier with dots, such as `1.2.840.113549.1.9.1`.
    private static func dotted(_ bytes: ArraySlice<UInt8>) -> String {
        var numbers: [UInt64] = []
        var number: UInt64 = 0
        for byte in bytes {
            number = (number & (.max >> 7)) << 7 | UInt64(byte & 0x7F)
            guard byte & 0x80 == 0 else { continue }
            if numbers.isEmpty {
                numbers = [min(number / 40, 2), number - 40 * min(number / 40, 2)]
            } else {
                numbers.append(number)
            }
            number = 0
        }
        return numbers.map(String.init).joined(separator: ".")
    }
}

/// Reads elements of DER one after the other; each length is checked against the bytes that are there.
package struct DERReader {
    /// The bytes that were not read yet.
    package private(set) var bytes: ArraySlice<UInt8>

    /// The kinds of elements.
    package enum Tag: UInt8 {
        case octetString = 0x04
        case objectIdentifier = 0x06
        case sequence = 0x30
        case set = 0x31
    }

    struct Element {
        let tag: UInt8
        /// What the element holds.
        let bytes: ArraySlice<UInt8>
        /// The whole element, with its tag and length.
        let all: ArraySlice<UInt8>
    }

    package init(_ bytes: ArraySlice<UInt8>) { self.bytes = bytes }

    var isAtEnd: Bool { bytes.isEmpty }

    /// Reads an element of this kind; nil for another one.
    package mutating func read(_ tag: Tag) -> DERReader? {
        guard let element = readAny(), element.tag == tag.rawValue else { return nil }
        return DERReader(element.bytes)
    }

    /// Reads the next element; nil if it is malformed.
    mutating func readAny() -> Element? {
        let all = bytes
        guard let tag = bytes.popFirst(), let first = bytes.popFirst() else { return nil }
        var count = Int(first)
        if first >= 0x80 {
            let size = Int(first & 0x7F)
            guard 1...3 ~= size, bytes.count >= size else { return nil }
            count = bytes.prefix(size).reduce(0) { $0 << 8 | Int($1) }
            bytes = bytes.dropFirst(size)
        }
        guard bytes.count >= count else { return nil }
        let content = bytes.prefix(count)
        bytes = bytes.dropFirst(count)
        return Element(tag: tag, bytes: content, all: all[..<content.endIndex])
    }
}
