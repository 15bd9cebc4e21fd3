import Encoding

/// A public key of an identity provider (JSON Web Key, RFC 7517).
///
/// As in Kafka, numbers may have more or fewer leading zeros than RFC 7518 allows, in any spelling of base64.
package struct JSONWebKey: Equatable, Sendable {
    package let id: String?
    /// The algorithms with which the key can sign.
    package let algorithms: [SignatureAlgorithm]
    /// The key as OpenSSL reads it (SubjectPublicKeyInfo, RFC 5280).
    package let encoded: [UInt8]

    private typealias Material = (encoded: [UInt8], algorithms: [SignatureAlgorithm])

    /// The accepted sizes of an RSA modulus, in bytes.
    ///
    /// Shorter keys can be broken, and OpenSSL refuses longer ones.
    private static let modulusSizes = 256...2048

    /// The curves: their algorithm, name (OID) and size of a coordinate.
    private static let curves: [String: (SignatureAlgorithm, name: [UInt8], size: Int)] = [
        "P-256": (.es256, [6, 8, 0x2A, 0x86, 0x48, 0xCE, 0x3D, 3, 1, 7], 32),
        "P-384": (.es384, [6, 5, 0x2B, 0x81, 4, 0, 34], 48),
        "P-521": (.es512, [6, 5, 0x2B, 0x81, 4, 0, 35], 66),
        "Ed25519": (.edDSA, [6, 3, 0x2B, 0x65, 0x70], 32),
        "Ed448": (.edDSA, [6, 3, 0x2B, 0x65, 0x71], 57),
    ]

    /// How the names of algorithms for shared secrets and for encryption begin (RFC 7518).
    private static let otherAlgorithms = ["HS", "RSA-OAEP", "RSA1_5", "ECDH-ES"]

    /// Reads a key, or says why it cannot verify a token.
    init(_ key: JSON) throws(TokenError) {
        let material: Material
        switch key["kty"]?.string {
        case "RSA": material = try Self.rsa(key)
        case "EC", "OKP": material = try Self.curve(key)
        default: throw TokenError("its type is not RSA, EC or OKP")
        }
        // Some providers have names of their own here, such as `SHA256withRSA`. Those restrict nothing.
        let own = key["alg"]?.string ?? ""
        let isKnown =
            SignatureAlgorithm(rawValue: own) != nil
            || Self.otherAlgorithms.contains { own.hasPrefix($0) }
        algorithms = material.algorithms.filter { !isKnown || $0.rawValue == own }
        guard !algorithms.isEmpty else { throw TokenError("it cannot sign with \(own.prefix(20))") }
        id = key["kid"]?.string
        encoded = material.encoded
    }

    private static func bytes(_ key: JSON, _ name: String) throws(TokenError) -> [UInt8] {
        let letters = (key[name]?.string ?? "").filter { $0 != "=" && !$0.isWhitespace }
        let text = String(letters.map { $0 == "+" ? "-" : $0 == "/" ? "_" : $0 })
        // The decoder rejects a last group whose unused bits are set, so the group is completed with zero bits.
        let filled = text + String(repeating: "A", count: -text.utf8.count & 3)
        guard let bytes = Base64.bytes(ofAddress: filled)?.prefix(text.utf8.count * 3 / 4),
            !bytes.isEmpty
        else { throw TokenError("its \(name) is missing or no base64") }
        return Array(bytes)
    }

    /// The bytes of a number without leading zeros.
    private static func number(_ key: JSON, _ name: String) throws(TokenError) -> [UInt8] {
        Array(try bytes(key, name).drop { $0 == 0 })
    }

    private static func rsa(_ key: JSON) throws(TokenError) -> Material {
        let modulus = try number(key, "n")
        let exponent = try number(key, "e")
        guard modulusSizes.contains(modulus.count) else {
            throw TokenError("it has \(modulus.count * 8) bits, not 2048 to 16384")
        }
        guard 1...32 ~= exponent.count else { throw TokenError("its e is out of range") }
        let numbers = DER.sequence(DER.integer(modulus) + DER.integer(exponent))
        return (
            DER.sequence(DER.sequence(DER.rsa + [5, 0]) + DER.bits(numbers)),
            SignatureAlgorithm.allCases.filter { $0.family == .rsa || $0.family == .rsaPSS }
        )
    }

    private static func curve(_ key: JSON) throws(TokenError) -> Material {
        guard let (algorithm, name, size) = curves[key["crv"]?.string ?? ""] else {
            throw TokenError("its curve is not P-256, P-384, P-521, Ed25519 or Ed448")
        }
        guard algorithm != .edDSA else {
            let point = try bytes(key, "x")
            guard point.count == size else { throw TokenError("its x has the wrong size") }
            return (DER.sequence(DER.sequence(name) + DER.bits(point)), [algorithm])
        }
        var point: [UInt8] = [4]
        for coordinate in ["x", "y"] {
            let digits = try number(key, coordinate)
            guard digits.count <= size else { throw TokenError("its \(coordinate) is too long") }
            point += [UInt8](repeating: 0, count: size - digits.count) + digits
        }
        return (DER.sequence(DER.sequence(DER.ellipticCurve + name) + DER.bits(point)), [algorithm])
    }
}
