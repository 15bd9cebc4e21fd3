import Encoding

/// A user and a password for HTTP's Basic scheme (RFC 7617).
package struct BasicCredentials: Equatable, Sendable {
    /// `USER:PASSWORD`.
    private let bytes: [UInt8]

    /// The login of a user, whose name has no colon.
    package init(user: String, password: String) { bytes = Array("\(user):\(password)".utf8) }

    /// Reads `USER:PASSWORD`; nil if one of them is empty.
    package init?(_ text: String) {
        bytes = Array(text.utf8)
        guard let colon = bytes.firstIndex(of: UInt8(ascii: ":")), colon > 0,
            colon < bytes.count - 1
        else { return nil }
    }

    /// Reads the value of an `Authorization` header; nil if it is malformed or of another scheme.
    package init?(header: String) {
        let words = header.split(separator: " ")
        guard words.count == 2, words[0].lowercased() == "basic", let bytes = Base64.bytes(words[1])
        else { return nil }
        self.bytes = bytes
    }

    /// The name before the colon.
    package var user: String {
        String(decoding: bytes.prefix { $0 != UInt8(ascii: ":") }, as: UTF8.self)
    }

    /// What follows the first colon.
    package var password: String {
        String(decoding: bytes.drop { $0 != UInt8(ascii: ":") }.dropFirst(), as: UTF8.self)
    }

    /// The value of an `Authorization` header.
    package var header: String { "Basic \(Base64.text(bytes))" }

    /// Whether it is one of these; an unknown user takes as long as a wrong password.
    package func isAmong(_ known: [BasicCredentials]) -> Bool {
        known.count { isSame(bytes, $0.bytes) } > 0
    }
}
