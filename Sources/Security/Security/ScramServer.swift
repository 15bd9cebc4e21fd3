import Encoding

/// The broker's side of a login by SCRAM (RFC 5802), without channel binding.
///
/// A login has two round trips. The client sends its name and a nonce, and the broker answers with the salt, the
/// iterations and a longer nonce. The client then sends a proof, which is computed from the password and these
/// messages. The broker checks it against the stored key and answers with its own signature. The password is never
/// sent.
package struct ScramServer: Sendable {
    /// The name of the user, or the id of a delegation token.
    package let user: String
    /// Whether the client logs in with a delegation token (KIP-48).
    package let usesToken: Bool
    private let function: HashFunction
    /// The GS2 header of the client's first message, such as `n,,`.
    private let header: String
    private let clientFirst: String
    private let clientNonce: String
    private var serverFirst = ""
    private var nonce = ""
    private var credential: ScramCredential?

    /// Reads the client's first message: `n,,n=user,r=nonce`.
    package init(_ token: [UInt8], _ function: HashFunction) throws(SaslRefusal) {
        guard let text = String(validating: token, as: UTF8.self), text.hasPrefix("n,"),
            let end = text.dropFirst(2).firstIndex(of: ",")
        else { throw .malformedScram }
        header = String(text[...end])
        clientFirst = String(text[text.index(after: end)...])
        let fields = ScramField.all(in: clientFirst)
        guard fields.count >= 2, fields[0].name == "n", fields[1].name == "r",
            let user = ScramField.name(fields[0].value), !user.isEmpty, !fields[1].value.isEmpty
        else { throw .malformedScram }
        let other = text[text.index(text.startIndex, offsetBy: 2)..<end]
        guard other.isEmpty || other.hasPrefix("a=") && ScramField.name(other.dropFirst(2)) == user
        else {
            throw SaslRefusal(
                "Authentication failed: Client requested an authorization id that is different "
                    + "from username")
        }
        self.user = user
        clientNonce = String(fields[1].value)
        usesToken = fields.dropFirst(2).contains {
            $0.name == "tokenauth" && $0.value.lowercased() == "true"
        }
        self.function = function
    }

    /// The broker's first message, with the salt of the user's password.
    ///
    /// `random` are bytes that were never used before.
    package mutating func challenge(_ credential: ScramCredential, random: [UInt8]) -> [UInt8] {
        self.credential = credential
        nonce = clientNonce + Base64.text(random)
        serverFirst = "r=\(nonce),s=\(Base64.text(credential.salt)),i=\(credential.iterations)"
        return Array(serverFirst.utf8)
    }

    /// Checks the client's proof: `c=header,r=nonce,p=proof`.
    ///
    /// librdkafka before 2.3 repeats the client nonce before the combined nonce, and Kafka accepts that.
    ///
    /// - Returns: the broker's last message, which proves that it knows the user too.
    package func finish(_ token: [UInt8]) throws(SaslRefusal) -> [UInt8] {
        guard let credential, let text = String(validating: token, as: UTF8.self),
            let last = text.lastIndex(of: ",")
        else { throw .malformedScram }
        let fields = ScramField.all(in: text)
        guard fields.count >= 3, fields[0].name == "c", fields[1].name == "r",
            let final = fields.last, final.name == "p", let proof = Base64.bytes(final.value),
            Base64.bytes(fields[0].value) == Array(header.utf8), fields[1].value.hasSuffix(nonce)
        else { throw .malformedScram }
        let message = Array("\(clientFirst),\(serverFirst),\(text[..<last])".utf8)
        let signature = function.code(for: message, key: credential.storedKey)
        guard proof.count == signature.count else { throw .wrongProof }
        let clientKey = zip(proof, signature).map { $0 ^ $1 }
        guard isSame(function.hash(clientKey), credential.storedKey) else { throw .wrongProof }
        let answer = function.code(for: message, key: credential.serverKey)
        return Array("v=\(Base64.text(answer))".utf8)
    }
}

extension SaslRefusal {
    fileprivate static let malformedScram = SaslRefusal(
        "Authentication failed: Invalid SCRAM message")
    /// The error for both a wrong proof and an unknown user, so that it does not reveal which users exist.
    package static let wrongProof = SaslRefusal(
        "Authentication failed during authentication due to invalid credentials with SCRAM")
}

/// A part of a SCRAM message: `name=value`.
struct ScramField {
    let name: Substring
    let value: Substring

    /// Splits a message into its fields; a field without `=` gets an empty name.
    static func all(in message: String) -> [ScramField] {
        message.split(separator: ",", omittingEmptySubsequences: false).map { field in
            guard let equals = field.firstIndex(of: "=") else {
                return .init(name: "", value: field)
            }
            return .init(name: field[..<equals], value: field[field.index(after: equals)...])
        }
    }

    /// A user's name, in which `=2C` and `=3D` stand for a comma and an equals sign; nil if it has another `=`.
    static func name(_ value: Substring) -> String? {
        var name = ""
        var rest = value
        while let next = rest.popFirst() {
            guard next == "=" else {
                name.append(next)
                continue
            }
            switch rest.prefix(2).uppercased() {
            case "2C": name.append(",")
            case "3D": name.append("=")
            default: return nil
            }
            rest = rest.dropFirst(2)
        }
        return name
    }

    /// A user's name as messages have it.
    static func escaped(_ name: String) -> String {
        name.map { $0 == "," ? "=2C" : $0 == "=" ? "=3D" : String($0) }.joined()
    }
}
