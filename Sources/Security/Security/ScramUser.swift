import Encoding

/// A user of a new cluster, as `kafka-storage format --add-scram` takes it:
/// `SCRAM-SHA-512=[name=alice,password=secret]`.
package struct ScramUser: Equatable, Sendable {
    package let name: String
    package let mechanism: SaslMechanism
    private let function: HashFunction
    private let secret: Secret
    private let salt: [UInt8]?
    private let iterations: Int

    private enum Secret: Equatable {
        case password(String)
        case salted([UInt8])
    }

    /// Why a text is not a valid user; the reason contains no secret.
    package struct ParseError: Error, Equatable, Sendable {
        package let reason: String
    }

    /// Reads users that stand one after the other, with commas, semicolons or blanks between them.
    package static func list(_ text: String) throws(ParseError) -> [ScramUser] {
        var users: [ScramUser] = []
        var rest = text[...]
        while let start = rest.firstIndex(where: { !$0.isWhitespace && !",;".contains($0) }) {
            rest = rest[start...]
            // A password may contain brackets, so an entry ends only at a `]` that precedes the next mechanism name.
            let next = rest.dropFirst().ranges(of: "SCRAM-SHA-").first { range in
                let before = rest[..<range.lowerBound].last {
                    !$0.isWhitespace && !",;".contains($0)
                }
                return before == "]"
            }
            let end = next?.lowerBound ?? rest.endIndex
            users.append(try ScramUser(rest[..<end]))
            rest = rest[end...]
        }
        return users
    }

    private init(_ text: Substring) throws(ParseError) {
        let reversed = text.reversed().drop { $0.isWhitespace || ",;".contains($0) }
        let text = String(reversed.reversed())
        guard let equals = text.firstIndex(of: "="), text[equals...].hasPrefix("=["),
            text.hasSuffix("]"), text[equals...].count > 2
        else { throw ParseError(reason: "a user must be MECHANISM=[name=NAME,password=PASSWORD]") }
        guard let mechanism = SaslMechanism(rawValue: String(text[..<equals])),
            let function = mechanism.scram?.function
        else { throw ParseError(reason: "\(text[..<equals]) is no SCRAM mechanism") }
        let parts = try Self.parts(text[text.index(equals, offsetBy: 2)...].dropLast())
        guard let name = parts["name"], !name.isEmpty else {
            throw ParseError(reason: "a user has no name")
        }
        self.name = name
        self.mechanism = mechanism
        self.function = function
        iterations =
            parts["iterations"].map { Int($0) ?? 0 } ?? ScramCredential.iterationRange.lowerBound
        salt = parts["salt"].flatMap { Base64.bytes($0) }
        if let password = parts["password"] {
            secret = .password(password)
        } else {
            let salted = parts["saltedpassword"].flatMap { Base64.bytes($0) } ?? []
            guard salted.count == function.byteCount, parts["salt"] != nil else {
                throw ParseError(
                    reason: "\(name) needs a password, or a salted password and its salt")
            }
            secret = .salted(salted)
        }
        guard (salt == nil) == (parts["salt"] == nil), salt.map({ 1...255 ~= $0.count }) ?? true
        else {
            throw ParseError(reason: "the salt of \(name) is not in Base64")
        }
        guard ScramCredential.iterationRange.contains(iterations) else {
            throw ParseError(reason: "the iterations of \(name) must be from 4096 to 16384")
        }
    }

    /// The values by name; each can have quotes.
    private static func parts(_ text: Substring) throws(ParseError) -> [String: String] {
        let known = ["name", "password", "saltedpassword", "salt", "iterations"]
        var parts: [String: String] = [:]
        for part in text.split(separator: ",") {
            let pair = part.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            guard pair.count == 2, known.contains(String(pair[0])) else {
                throw ParseError(reason: "a user has only \(known.joined(separator: ", "))")
            }
            let hasQuotes = pair[1].count > 1 && pair[1].hasPrefix("\"") && pair[1].hasSuffix("\"")
            parts[String(pair[0])] = String(hasQuotes ? pair[1].dropFirst().dropLast() : pair[1])
        }
        return parts
    }

    /// What brokers keep of the password; `random` are bytes for the salt if the user has none.
    package func credential(random: [UInt8]) -> ScramCredential {
        let salt = salt ?? random
        return switch secret {
        case .password(let password):
            ScramCredential(password: password, salt: salt, iterations: iterations, function)
        case .salted(let password):
            ScramCredential(saltedPassword: password, salt: salt, iterations: iterations, function)
        }
    }
}
