/// What a client sends to log in by OAUTHBEARER: `n,,^Aauth=Bearer TOKEN^A^A` (RFC 7628).
package struct BearerMessage: Equatable, Sendable {
    package let token: String
    /// The authorization id; if it is empty, the token names the user.
    package let user: String
    /// Other pairs of the message (KIP-342).
    package let extensions: [String: String]

    private static let separator: UInt8 = 1
    private static let key = "auth"

    /// Creates the login of a client.
    package init(token: String, extensions: [String: String] = [:]) {
        self.token = token
        self.extensions = extensions
        user = ""
    }

    /// Reads the client's first message.
    package init(_ message: [UInt8]) throws(SaslRefusal) {
        let parts = message.split(separator: Self.separator, omittingEmptySubsequences: false)
        // The header, the pairs, and two separators at the end.
        guard parts.count >= 4, parts.suffix(2).allSatisfy(\.isEmpty),
            let header = String(validating: parts[0], as: UTF8.self),
            let user = Self.user(header)
        else { throw .malformedBearer }
        var extensions: [String: String] = [:]
        for part in parts[1..<parts.count - 2] {
            guard let pair = Self.pair(part) else { throw .malformedBearer }
            extensions[pair.key] = pair.value
        }
        let scheme = "bearer "
        guard let login = extensions.removeValue(forKey: Self.key),
            login.lowercased().hasPrefix(scheme)
        else { throw .malformedBearer }
        token = String(login.dropFirst(scheme.count).drop { $0 == " " })
        guard !token.isEmpty else { throw .malformedBearer }
        self.user = user
        self.extensions = extensions
    }

    /// The message that ``init(_:)`` reads.
    package var message: [UInt8] {
        let pairs = [(Self.key, "Bearer \(token)")] + extensions.sorted { $0.key < $1.key }
        let texts = ["n,,"] + pairs.map { "\($0.0)=\($0.1)" } + ["", ""]
        return Array(texts.map { Array($0.utf8) }.joined(separator: [Self.separator]))
    }

    /// Whether a client can send the pair.
    package static func isExtension(_ key: String, _ value: String) -> Bool {
        key != Self.key && pair(Array("\(key)=\(value)".utf8)[...])?.key == key
    }

    /// Reads `n,a=user,`; the user may be left out.
    private static func user(_ header: String) -> String? {
        let parts = header.split(separator: ",", omittingEmptySubsequences: false)
        guard parts.count == 3, parts[0] == "n", parts[2].isEmpty else { return nil }
        guard !parts[1].isEmpty else { return "" }
        guard parts[1].hasPrefix("a=") else { return nil }
        return ScramField.name(parts[1].dropFirst(2))
    }

    /// Reads `key=value`: letters, and visible characters or blanks.
    private static func pair(_ text: ArraySlice<UInt8>) -> (key: String, value: String)? {
        guard let equals = text.firstIndex(of: UInt8(ascii: "=")) else { return nil }
        let key = text[..<equals]
        let value = text[(equals + 1)...]
        let isKey = key.allSatisfy { 0x41...0x5A ~= $0 || 0x61...0x7A ~= $0 }
        let isValue = value.allSatisfy { 0x20...0x7E ~= $0 || [9, 10, 13].contains($0) }
        guard isKey, isValue, !key.isEmpty, !value.isEmpty else { return nil }
        return (String(decoding: key, as: UTF8.self), String(decoding: value, as: UTF8.self))
    }
}

extension SaslRefusal {
    /// The error for a malformed first message; as in Kafka, the client is not told what is wrong.
    package static let malformedBearer = SaslRefusal(
        "Authentication failed during authentication due to invalid credentials with SASL mechanism "
            + "OAUTHBEARER",
        reason: "the first message of OAUTHBEARER is malformed")
}
