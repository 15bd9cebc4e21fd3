import Encoding

/// The client's side of a login by SCRAM (RFC 5802), without channel binding.
package struct ScramClient: Sendable {
    private let function: HashFunction
    private let password: String
    private let nonce: String
    private let first: String
    private var signature: [UInt8] = []

    /// A broker that wants more iterations would only keep the client busy.
    private static let maxIterations = 100_000

    /// Why the client rejects the broker's side of the exchange.
    package struct ServerProofError: Error, Equatable, Sendable {
        package let reason: String
    }

    /// A login with a password.
    ///
    /// `random` are bytes that were never used before.
    package init(user: String, password: String, random: [UInt8], _ function: HashFunction) {
        self.function = function
        self.password = password
        nonce = Base64.text(random)
        first = "n=\(ScramField.escaped(user)),r=\(nonce)"
    }

    /// The first message.
    package var firstMessage: [UInt8] { Array("n,,\(first)".utf8) }

    /// The second message: proves that the client knows the password.
    package mutating func prove(to serverFirst: [UInt8]) throws(ServerProofError) -> [UInt8] {
        let text = String(decoding: serverFirst, as: UTF8.self)
        let fields = ScramField.all(in: text)
        guard fields.count >= 3, fields[0].name == "r", fields[1].name == "s",
            fields[2].name == "i", let salt = Base64.bytes(fields[1].value), !salt.isEmpty,
            let iterations = Int(fields[2].value)
        else { throw ServerProofError(reason: "its SCRAM message is malformed") }
        guard fields[0].value.hasPrefix(nonce), fields[0].value.count > nonce.count else {
            throw ServerProofError(reason: "its SCRAM message answers another one")
        }
        guard ScramCredential.iterationRange.lowerBound...Self.maxIterations ~= iterations else {
            throw ServerProofError(reason: "it wants \(iterations) iterations")
        }
        let salted = function.key(of: Array(password.utf8), salt: salt, iterations: iterations)
        let keys = ScramKeys(saltedPassword: salted, function)
        let last = "c=biws,r=\(fields[0].value)"
        let message = Array("\(first),\(text),\(last)".utf8)
        let code = function.code(for: message, key: function.hash(keys.client))
        signature = function.code(for: message, key: keys.server)
        return Array("\(last),p=\(Base64.text(zip(keys.client, code).map { $0 ^ $1 }))".utf8)
    }

    /// Checks the broker's last message: proves that the broker knows the user.
    package func check(_ serverLast: [UInt8]) throws(ServerProofError) {
        let field = ScramField.all(in: String(decoding: serverLast, as: UTF8.self)).first
        guard let field, field.name == "v", !signature.isEmpty,
            let given = Base64.bytes(field.value), isSame(given, signature)
        else { throw ServerProofError(reason: "it does not know the user's password") }
    }
}
