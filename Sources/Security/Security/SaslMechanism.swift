/// The ways in which clients can log in by SASL.
package enum SaslMechanism: String, CaseIterable, Sendable {
    /// Name and password as they are (RFC 4616).
    case plain = "PLAIN"
    /// A proof that the client knows the password (RFC 5802, RFC 7677).
    case scramSHA256 = "SCRAM-SHA-256"
    case scramSHA512 = "SCRAM-SHA-512"
    /// A token of an identity provider (RFC 7628).
    case oauthBearer = "OAUTHBEARER"
    /// A Kerberos ticket (RFC 4752).
    case gssapi = "GSSAPI"

    /// The class that login configurations name for it.
    package var loginModule: String {
        let package = "org.apache.kafka.common.security"
        return switch self {
        case .plain: "\(package).plain.PlainLoginModule"
        case .scramSHA256, .scramSHA512: "\(package).scram.ScramLoginModule"
        case .oauthBearer: "\(package).oauthbearer.OAuthBearerLoginModule"
        case .gssapi: "com.sun.security.auth.module.Krb5LoginModule"
        }
    }

    /// The hash function and the protocol's number of a SCRAM mechanism; nil for other mechanisms.
    package var scram: (function: HashFunction, number: Int8)? {
        switch self {
        case .scramSHA256: (.sha256, 1)
        case .scramSHA512: (.sha512, 2)
        case .plain, .oauthBearer, .gssapi: nil
        }
    }

    /// The SCRAM mechanism with this number in requests and records.
    package init?(scramNumber: Int8) {
        guard let found = Self.allCases.first(where: { $0.scram?.number == scramNumber }) else {
            return nil
        }
        self = found
    }
}
