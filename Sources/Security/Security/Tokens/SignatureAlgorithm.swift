/// An algorithm that signs tokens with a private key (RFC 7518).
///
/// It has no case for `none`, nor for algorithms with a shared secret: with these, everybody who knows the public key
/// could sign.
package enum SignatureAlgorithm: String, CaseIterable, Sendable {
    case rs256 = "RS256"
    case rs384 = "RS384"
    case rs512 = "RS512"
    case ps256 = "PS256"
    case ps384 = "PS384"
    case ps512 = "PS512"
    case es256 = "ES256"
    case es384 = "ES384"
    case es512 = "ES512"
    /// Ed25519 or Ed448, as the key says (RFC 8037).
    case edDSA = "EdDSA"

    /// The kinds of keys.
    package enum Family: Sendable {
        /// RSA with the padding of PKCS #1 v1.5.
        case rsa
        /// RSA with the padding PSS.
        case rsaPSS
        /// A key on an elliptic curve.
        case ellipticCurve
        /// A key on an Edwards curve.
        case edwardsCurve
    }

    package var family: Family {
        switch self {
        case .rs256, .rs384, .rs512: .rsa
        case .ps256, .ps384, .ps512: .rsaPSS
        case .es256, .es384, .es512: .ellipticCurve
        case .edDSA: .edwardsCurve
        }
    }

    /// The bits of the SHA-2 hash; 0 if the message itself is signed.
    package var hashBits: Int {
        switch self {
        case .rs256, .ps256, .es256: 256
        case .rs384, .ps384, .es384: 384
        case .rs512, .ps512, .es512: 512
        case .edDSA: 0
        }
    }
}
