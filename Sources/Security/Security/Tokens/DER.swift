/// The binary form in which libraries read keys and signatures (X.690).
enum DER {
    /// The encoded object identifiers of RSA keys and of elliptic curve keys.
    static let rsa: [UInt8] = [6, 9, 0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 1, 1]
    static let ellipticCurve: [UInt8] = [6, 7, 0x2A, 0x86, 0x48, 0xCE, 0x3D, 2, 1]

    static func sequence(_ contents: [UInt8]) -> [UInt8] { element(0x30, contents) }

    static func bits(_ bytes: [UInt8]) -> [UInt8] { element(3, [0] + bytes) }

    /// A positive number from its bytes, the most significant first.
    static func integer(_ bytes: some Collection<UInt8>) -> [UInt8] {
        let digits = Array(bytes.drop { $0 == 0 })
        return element(2, (digits.first ?? 0x80) >= 0x80 ? [0] + digits : digits)
    }

    private static func element(_ kind: UInt8, _ contents: [UInt8]) -> [UInt8] {
        guard contents.count >= 0x80 else { return [kind, UInt8(contents.count)] + contents }
        var size: [UInt8] = []
        var rest = contents.count
        while rest > 0 {
            size.insert(UInt8(truncatingIfNeeded: rest), at: 0)
            rest >>= 8
        }
        return [kind, 0x80 | UInt8(size.count)] + size + contents
    }
}
