import Encoding
import Security
import Testing

struct JSONWebKeyTests {
    private static let modulus = Base64.address([UInt8](repeating: 0xFF, count: 256))
    private static let number = Base64.address([UInt8](repeating: 1, count: 32))
    private static let rsa: [String: JSON] = [
        "kty": "RSA", "n": .string(modulus), "e": "AQAB", "kid": "k",
    ]
    private static let curve: [String: JSON] = [
        "kty": "EC", "crv": "P-256", "x": .string(number), "y": .string(number),
    ]

    private func key(_ members: [String: JSON], _ changes: [String: JSON] = [:]) -> JSONWebKey? {
        set([.object(members.merging(changes) { $1 }.map { ($0.key, $0.value) })])?.keys.first
    }

    private func set(_ keys: [JSON]) -> JSONWebKeySet? {
        JSONWebKeySet(Array(JSON.object([("keys", .array(keys))]).text.utf8))
    }

    @Test func `a key has the algorithms of its kind`() {
        #expect(
            key(Self.rsa)?.algorithms == [.rs256, .rs384, .rs512, .ps256, .ps384, .ps512])
        #expect(key(Self.rsa, ["alg": "PS256"])?.algorithms == [.ps256])
        #expect(key(Self.curve)?.algorithms == [.es256])
        #expect((key(Self.rsa)?.id, key(Self.curve)?.id) == ("k", nil))
    }

    @Test func `a key that cannot verify tokens is left out`() {
        let short = Base64.address([UInt8](repeating: 0xFF, count: 128))
        let secret: [String: JSON] = ["kty": "oct", "k": .string(Self.number), "alg": "HS256"]
        #expect(key(secret) == nil)
        for change in [
            ["use": "enc"], ["key_ops": .array(["encrypt"])], ["alg": "HS256"], ["alg": "ES256"],
            ["n": .string(short)], ["n": "+"], ["e": ""], ["n": .null],
        ] as [[String: JSON]] {
            #expect(key(Self.rsa, change) == nil, "\(change)")
        }
        for change in [["crv": "secp256k1"], ["x": .string(Self.modulus)], ["y": .null]]
            as [[String: JSON]]
        {
            #expect(key(Self.curve, change) == nil, "\(change)")
        }
    }

    @Test func `numbers are read in every spelling that Kafka reads`() throws {
        let bytes = [UInt8](repeating: 0xFF, count: 256)
        let usual = try #require(key(Self.rsa))
        let spellings = [
            Self.modulus + "==", Base64.text(bytes), Base64.address([0] + bytes),
            Self.modulus.prefix(76) + "\r\n" + Self.modulus.dropFirst(76),
            Self.modulus.dropLast() + "x",
        ]
        for text in spellings { #expect(key(Self.rsa, ["n": .string(text)]) == usual, "\(text)") }
        for change in [["e": "AAAAAAAAAAAAAQAB"], ["alg": "SHA256withRSA"]] as [[String: JSON]] {
            #expect(key(Self.rsa, change) == usual, "\(change)")
        }
        let points = [0, 1, 2].map { zeros in
            let x = [UInt8](repeating: 0, count: zeros) + [UInt8](repeating: 1, count: 31)
            return key(Self.curve, ["x": .string(Base64.address(x))])
        }
        #expect(points[0] != nil)
        #expect(points[0] == points[1])
        #expect(points[1] == points[2])
    }

    @Test func `a document has a list of keys, and says why it leaves one out`() {
        let usable = JSON.object(Self.rsa.map { ($0.key, $0.value) })
        let found = set(
            Array(repeating: usable, count: 150) + [
                .object([("use", "enc")]), .object([("kty", "RSA"), ("kid", "bare")]),
            ])
        #expect(found?.keys.count == 150)
        #expect(found?.leftOut == [.init(id: "bare", reason: "its n is missing or no base64")])
        #expect(JSONWebKeySet(Array("{}".utf8)) == nil)
        #expect(JSONWebKeySet(Array("<html>".utf8)) == nil)
    }
}
