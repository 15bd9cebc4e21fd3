package import Encoding

/// A token of an identity provider: claims about a user, and a signature (JSON Web Token, RFC 7519).
///
/// Only the header is read at first, so that nobody without a key can make the broker read claims.
package struct BearerToken: Sendable {
    /// The algorithm of the signature, such as `RS256`.
    package let algorithm: String
    /// Which of the provider's keys has signed the token.
    package let keyID: String?
    /// The part that is signed.
    package let message: [UInt8]
    private let payload: Substring
    private let signature: [UInt8]

    /// The name of an algorithm that signs nothing.
    private static let none = "none"
    private static let maxHeaderBytes = 8192

    /// Reads `header.claims.signature`.
    package init(_ text: String) throws(TokenError) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 3, parts[0].utf8.count <= Self.maxHeaderBytes,
            let bytes = Base64.bytes(ofAddress: parts[0]), let header = JSON(reading: bytes),
            let algorithm = header["alg"]?.string,
            let signature = Base64.bytes(ofAddress: parts[2])
        else { throw TokenError("the token is malformed") }
        // `crit` lists extensions that a reader must understand (RFC 7515), and none is supported.
        guard header["crit"] == nil else { throw TokenError("the token has unknown extensions") }
        self.algorithm = algorithm
        self.signature = signature
        keyID = header["kid"]?.string
        payload = parts[1]
        message = Array("\(parts[0]).\(parts[1])".utf8)
    }

    /// Reads the claims, which may be wrong: the signature must be verified first.
    package func claims() throws(TokenError) -> JSON {
        guard let bytes = Base64.bytes(ofAddress: payload), let claims = JSON(reading: bytes),
            case .object = claims
        else { throw TokenError("the claims of the token are malformed") }
        return claims
    }

    /// Whether the token is unsecured: it has no signature, and says so.
    package var isUnsecured: Bool {
        algorithm == Self.none && signature.isEmpty
    }

    /// The signature in the format that OpenSSL expects; nil if an ECDSA signature has the wrong length.
    ///
    /// A token has the two numbers of an ECDSA signature concatenated, and OpenSSL needs them as a DER sequence.
    package func signature(for algorithm: SignatureAlgorithm) -> [UInt8]? {
        guard algorithm.family == .ellipticCurve else { return signature }
        let size = algorithm == .es512 ? 66 : algorithm.hashBits / 8
        guard signature.count == 2 * size else { return nil }
        return DER.sequence(
            DER.integer(signature[..<size]) + DER.integer(signature[size...]))
    }

    /// Creates a token without a signature.
    package static func unsecured(_ claims: JSON) -> String {
        let parts = [JSON.object([("alg", .string(none))]), claims]
        return parts.map { Base64.address(Array($0.text.utf8)) + "." }.joined()
    }
}

/// Why a token is refused, for the broker's log.
package struct TokenError: Error, Equatable, Sendable {
    package let reason: String
    /// The scope that the token lacks.
    package let missingScope: String?

    package init(_ reason: String, missingScope: String? = nil) {
        self.reason = reason
        self.missingScope = missingScope
    }

    /// What the client is told (RFC 7628).
    package var status: String {
        guard let missingScope else { return "{\"status\":\"invalid_token\"}" }
        return "{\"status\":\"insufficient_scope\", \"scope\":\(JSON.string(missingScope).text)}"
    }
}
