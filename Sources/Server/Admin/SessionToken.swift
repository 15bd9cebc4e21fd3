import Configuration
import Encoding
import KafkaGateway
import Security
import Syscalls

/// A bearer token that a user gets in exchange for their password: `strom.USER.END.SIGNATURE`.
///
/// The signing key is derived from the user's stored credentials, which every broker has. So any broker can verify the token,
/// none has to store it, and it becomes invalid when the password changes.
struct SessionToken {
    /// For how long a new one is valid.
    static let seconds: Int64 = 3_600

    private let user: String
    private let end: Timestamp
    private let cluster: String

    /// All of the text but the signature.
    private var claim: String { "strom.\(Base64.address(Array(user.utf8))).\(end.rawValue)" }
    private var signed: [UInt8] { Array("\(cluster) \(claim)".utf8) }

    init(of user: String, in cluster: String, at now: Timestamp) {
        self.user = user
        self.cluster = cluster
        end = Timestamp(rawValue: now.rawValue + Self.seconds * 1000)
    }

    /// Reads what a token claims; nil for the token of an identity provider.
    init?(_ text: Substring, in cluster: String) {
        let parts = text.split(separator: ".")
        guard parts.count == 4, parts[0] == "strom", let name = Base64.bytes(ofAddress: parts[1]),
            let end = Int64(parts[2])
        else { return nil }
        user = String(decoding: name, as: UTF8.self)
        self.cluster = cluster
        self.end = Timestamp(rawValue: end)
    }

    /// The key for a user of SCRAM.
    func key(_ credential: ScramCredential) -> [UInt8] {
        credential.storedKey + credential.serverKey
    }

    /// The key for a user of PLAIN; guessing the password from a token costs as much as with SCRAM.
    func key(password: String) -> [UInt8] {
        HashFunction.sha256.key(
            of: Array(password.utf8), salt: signed,
            iterations: ScramCredential.iterationRange.lowerBound)
    }

    func text(signedWith key: [UInt8]) -> String {
        "\(claim).\(Base64.address(HashFunction.sha256.code(for: signed, key: key)))"
    }

    /// Verifies the token's expiry and signature against a listener's users; `given` is the token as it was sent.
    func login(
        _ given: Substring, by sasl: SaslConfiguration, at now: Timestamp,
        _ credentials: AuthenticationCache.Credentials
    ) throws(SaslRefusal) -> AuthenticationCache.Login {
        guard now < end else { throw SaslRefusal("the token has expired") }
        var login = AuthenticationCache.Login(
            principal: Principal(name: user), remainingMs: end.rawValue - now.rawValue,
            token: Logouts.Token(signed: signed, endMs: end.rawValue))
        func fits(_ key: [UInt8]) -> Bool { isSame(given.utf8, Array(text(signedWith: key).utf8)) }
        for mechanism in sasl.mechanisms where mechanism.scram != nil {
            guard let credential = credentials(user, mechanism), fits(key(credential)) else {
                continue
            }
            login.scram = (mechanism, credential)
            return login
        }
        // An unknown user takes as long as a wrong signature.
        let password = sasl.passwords.first { ExactName($0.key) == ExactName(user) }?.value
        guard sasl.mechanisms.contains(.plain), fits(key(password: password ?? "")),
            password?.isEmpty == false
        else { throw SaslRefusal("the token is not valid, or its password has changed") }
        return login
    }
}
